// Measures the CPU time and the longest stall of every operation, at two sizes, and beside Redis or BullMQ if Redis is installed.
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { Redis } from 'ioredis'
import { findProgram } from '../systems/programs.ts'
import { startRedis } from '../systems/redis-system.ts'
import { loadProduct } from './product.ts'
import { fieldsOf, formatReport, type Measurement } from './report.ts'
import { type Run, runSuite } from './run-suite.ts'
import { adapterSuites } from './suites/adapters.ts'
import { collectionSuites } from './suites/collections.ts'
import { coordinationSuites } from './suites/coordination.ts'
import { frameworkSuites } from './suites/framework.ts'
import { jobSuites } from './suites/jobs.ts'
import { mapSuites } from './suites/maps.ts'
import { toolSuites } from './suites/tools.ts'

const usage = `pnpm --filter benchmarks breadth [options]
  --rows TEXT      only the rows whose name contains TEXT (or one of several texts, separated by commas)
  --size N         items at the large size, at least 50000 (default: 100000); the small size is a tenth
  --checkout DIR   measure another built checkout, relative to the repository's root, and skip the rows that it lacks`

const suites = [
  ...mapSuites,
  ...collectionSuites,
  ...coordinationSuites,
  ...frameworkSuites,
  ...jobSuites,
  ...adapterSuites,
  ...toolSuites,
]

interface Options {
  readonly rows: readonly string[]
  readonly size: number
  readonly checkout: string | undefined
}

async function openRedis(cleanup: AsyncDisposableStack): Promise<Redis | undefined> {
  const program = findProgram('redis-server')
  if (program === undefined) {
    console.error('Redis is not measured, because it is not installed: apt-get install redis-server')
    return undefined
  }

  const directory = cleanup.use(await mkdtempDisposable(path.join(tmpdir(), 'copycat-breadth-')))
  const server = cleanup.use(
    await startRedis(program, directory.path, { title: 'in memory', size: 1, persistence: { save: '' } }),
  )
  const { host, port } = await server.address('leader')
  console.log(`The peer is ${server.name}.`)

  return cleanup.adopt(new Redis({ host, port }), (redis) => redis.disconnect())
}

async function main({ rows, size, checkout }: Options): Promise<void> {
  await using cleanup = new AsyncDisposableStack()
  const measurements: Measurement[] = []
  const failures: string[] = []

  const run: Run = {
    product: await loadProduct(path.resolve(import.meta.dirname, '../../../..', checkout ?? '.')),
    redis: await openRedis(cleanup),
    size,
    isChosen: (name) => rows.some((text) => name.includes(text)),
    onMeasured(measurement) {
      measurements.push(measurement)
      console.error(fieldsOf(measurement).join('  '))
    },
    onFailed: (name, error) => failures.push(`${name}: ${String(error).split('\n', 1)[0]}`),
  }

  // This pass only lets the compiler see the paths that all calls share.
  await runSuite(suites[0]!, {
    ...run,
    size: 10_000,
    isChosen: (name) => /: (get|has|set|delete)/.test(name),
    onMeasured() {},
    onFailed() {},
  })

  for (const suite of suites) {
    await runSuite(suite, run)
  }

  console.log(formatReport(measurements).join('\n'))
  if (failures.length > 0) console.log(`\n${checkout === undefined ? 'Failed' : 'Skipped'}:\n${failures.join('\n')}`)
  if (measurements.length === 0 || (failures.length > 0 && checkout === undefined)) process.exitCode = 1
}

let options: Options | undefined
try {
  const { values } = parseArgs({
    args: process.argv.slice(2).filter((arg) => arg !== '--'),
    options: { rows: { type: 'string', default: '' }, size: { type: 'string', default: '100000' }, checkout: { type: 'string' } },
  })

  const size = Number(values.size)
  if (!(size >= 50_000 && size % 1_000 === 0)) throw new Error('--size must be a multiple of 1000, and at least 50000')
  options = { rows: values.rows.split(','), size, checkout: values.checkout }
} catch (error) {
  console.error(`${(error as Error).message}\n\n${usage}`)
  process.exitCode = 2
}
if (options !== undefined) await main(options)
