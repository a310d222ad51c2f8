// Measures Copycat beside etcd, ZooKeeper and Redis, as far as they are installed, and prints the tables of the manual.
import { existsSync, readFileSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { cpus, tmpdir, totalmem, type } from 'node:os'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { measureDisk } from '../calibration/disk.ts'
import { measureLatency } from '../latency/measure-latency.ts'
import { latencyPlot, latencyTable } from '../latency/report.ts'
import { SlowSyncs } from '../latency/slow-syncs.ts'
import { LoadClient } from '../load/load-client.ts'
import type { ValueSize } from '../load/messages.ts'
import { CopycatSystem } from '../systems/copycat-system.ts'
import { largeQuota, startEtcd } from '../systems/etcd-system.ts'
import { findProgram } from '../systems/programs.ts'
import { redisSetups, startRedis, syncedRedis } from '../systems/redis-system.ts'
import type { System } from '../systems/system.ts'
import { startZooKeeper, zooKeeperJar } from '../systems/zookeeper-system.ts'
import { whole } from '../table.ts'
import { warmUp } from '../warm-up.ts'
import { type Contender, keys, largeValueLines, type Line, lines, type SlowDiskLine, slowDiskLines } from './lines.ts'
import type { Probe } from './probe.ts'
import { settings } from './settings.ts'
import { type Result, tableOf } from './table.ts'

const usage = `pnpm compare [options]
  --lines TEXT   only the lines of the table whose title contains TEXT (or several texts, separated by commas);
                 'latency' selects the table of latencies, 'syncs' the one for slow disks, and '10 kB' the one for large values
  --plot FILE    also write a plot of the latencies as SVG; FILE is relative to the repository's root
  --quick        one figure of each instead of the median of several, a short warm-up, and few jobs`

/** Starts the systems that are installed, one after the other. With slow syncs, only those that the delay affects. */
async function* startSystems(directory: string, { hasSlowSyncs = false, hasLargeValues = false } = {}): AsyncGenerator<System> {
  const missing = (name: string): void => console.error(`not measured, because it is not installed: apt-get install ${name}`)
  yield CopycatSystem.start(path.join(directory, 'copycat'))

  const [etcd, java, redis] = ['etcd', 'java', 'redis-server'].map(findProgram)
  if (etcd === undefined) missing('etcd-server')
  else if (!hasSlowSyncs) yield startEtcd(etcd, directory, hasLargeValues ? [largeQuota] : [])
  if (java === undefined || !existsSync(zooKeeperJar)) missing('zookeeper')
  else yield startZooKeeper(java, directory)
  if (redis === undefined) missing('redis-server')
  else for (const setup of hasSlowSyncs ? [syncedRedis] : redisSetups) yield startRedis(redis, directory, setup)
}

/** Fills the store, and lets Java and Node.js compile their code. */
async function prepare({ system, client }: Contender, size: ValueSize, duration: number): Promise<void> {
  // The two halves differ only for Redis, whose client is measured in both ways.
  for (const enableAutoPipelining of [false, true]) {
    await client.open({ ...(await system.address('leader')), enableAutoPipelining })
    await client.fill(keys, size)
    await client.run({ operation: 'write', inFlight: 64, keys, size, duration: duration / 2 })
    await client.close()
  }
}

/** The contenders take turns, so that a change in the speed of the machine hits them all. */
async function measure(line: Line, contenders: readonly Contender[], isQuick: boolean): Promise<Result> {
  const probes: (Probe | undefined)[] = []
  for (const contender of contenders) {
    const isLeftOut = line.without?.includes(contender.kind)
    probes.push(isLeftOut ? undefined : await line.open(contender, isQuick))
  }

  if (line.needsWarmUp === true) {
    for (const probe of probes) if (probe !== undefined) await warmUp(() => probe.take(), isQuick)
  }

  const figures = contenders.map((): number[] => [])
  for (let turn = 0; turn < (isQuick ? 1 : line.figures); turn++) {
    for (const [at, probe] of probes.entries()) if (probe !== undefined) figures[at]!.push(await probe.take())
  }

  for (const [at, probe] of probes.entries()) {
    if (probe === undefined) continue

    await probe.close?.()
    const setting = probe.isPipelined === undefined ? '' : `, enableAutoPipelining ${probe.isPipelined ? 'on' : 'off'}`
    console.error(`${line.title}; ${contenders[at]!.system.name}${setting}: ${figures[at]!.map(whole).join(' ')}`)
  }

  return { ...line, figures }
}

/** The version in a `package.json`. @param folder relative to that of the benchmarks. */
function versionIn(folder: string): string {
  const file = path.resolve(import.meta.dirname, '../..', folder, 'package.json')
  return (JSON.parse(readFileSync(file, 'utf8')) as { readonly version: string }).version
}

async function describeRun(directory: string): Promise<string> {
  const clients = ['etcd3', 'node-zookeeper-client', 'ioredis', 'bullmq'].map(
    (name) => `${name} ${versionIn(`node_modules/${name}`)}`,
  )
  return [
    `Measured on ${new Date().toISOString().slice(0, 10)} with Node.js ${process.version} on ${type()}.`,
    `The machine has ${cpus().length} × ${cpus()[0]?.model} and ${Math.round(totalmem() / 2 ** 30)} GiB of memory.`,
    `Its disk syncs 4 KiB in ${(await measureDisk(directory, 1_000)).toFixed(2)} ms.`,
    `The clients are ${clients.join(', ')}.`,
  ].join('\n')
}

/** What the command line asks for. */
interface Options {
  readonly chosen: readonly Line[]
  readonly chosenOnSlowDisk: readonly SlowDiskLine[]
  readonly chosenWithLargeValues: readonly Line[]
  readonly hasLatency: boolean
  readonly plot: string | undefined
  readonly isQuick: boolean
}

async function reportLatency(directory: string, { plot, isQuick }: Options): Promise<void> {
  const latencies = await measureLatency(directory, isQuick)
  if (latencies.length === 0) return

  console.log(`\n${latencyTable(latencies)}`)
  if (plot !== undefined) await writeFile(path.resolve(import.meta.dirname, '../../../..', plot), latencyPlot(latencies))
}

interface TableOptions<Chosen extends Line> {
  readonly isQuick: boolean
  /** The size of the values with which the stores are filled. */
  readonly size?: ValueSize
  readonly beforeLine?: (line: Chosen) => void
}

/** Starts the systems, prints a table of the lines, and stops the systems again. */
async function reportLines<Chosen extends Line>(
  starting: AsyncIterable<System>,
  chosen: readonly Chosen[],
  { isQuick, size = 'small', beforeLine }: TableOptions<Chosen>,
): Promise<void> {
  const systems: System[] = []
  const contenders: Contender[] = []

  try {
    for await (const system of starting) {
      systems.push(system)
      const { kind } = await system.address('leader')
      contenders.push({ system, kind, client: new LoadClient() })
    }
    for (const contender of contenders) await prepare(contender, size, isQuick ? 500 : 6_000)

    const results: Result[] = []
    for (const line of chosen) {
      beforeLine?.(line)
      results.push(await measure(line, contenders, isQuick))
    }

    const names = contenders.map(({ system, kind }) =>
      kind === 'copycat' ? `Copycat ${versionIn('node_modules/@copycat/core')}` : system.name,
    )
    console.log(`\n${tableOf(names, results)}`)
  } finally {
    await Promise.all([...contenders.map(({ client }) => client.stop()), ...systems.map((system) => system.stop())])
  }
}

async function reportSlowDisk(parent: string, { chosenOnSlowDisk, isQuick }: Options): Promise<void> {
  const directory = await mkdtemp(path.join(parent, 'slow-disk-'))
  const syncs = SlowSyncs.compile(directory)
  if (syncs === undefined) return

  const systems = startSystems(directory, { hasSlowSyncs: true })
  const beforeLine = ({ syncMillis }: SlowDiskLine): void => syncs.setDelay(syncMillis)
  await syncs.applyTo(() => reportLines(systems, chosenOnSlowDisk, { isQuick, beforeLine }))
}

async function reportLargeValues(parent: string, { chosenWithLargeValues, isQuick }: Options): Promise<void> {
  const directory = await mkdtemp(path.join(parent, 'large-values-'))
  const systems = startSystems(directory, { hasLargeValues: true })

  await reportLines(systems, chosenWithLargeValues, { isQuick, size: 'large' })
}

async function main(options: Options): Promise<void> {
  const { chosen, chosenOnSlowDisk, chosenWithLargeValues, hasLatency, isQuick } = options
  const directory = await mkdtemp(path.join(tmpdir(), 'copycat-compare-'))

  try {
    const description = await describeRun(directory)

    if (hasLatency) await reportLatency(directory, options)
    if (chosenOnSlowDisk.length > 0) await reportSlowDisk(directory, options)
    if (chosen.length > 0) await reportLines(startSystems(directory), chosen, { isQuick })
    if (chosenWithLargeValues.length > 0) await reportLargeValues(directory, options)

    console.log(`\n${description}\n\n${settings}`)
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

let parsed: Options | undefined
try {
  const { values } = parseArgs({
    args: process.argv.slice(2).filter((arg) => arg !== '--'),
    options: { lines: { type: 'string', default: '' }, plot: { type: 'string' }, quick: { type: 'boolean', default: false } },
  })
  const isChosen = (title: string): boolean => values.lines.split(',').some((part) => title.includes(part))
  const chosen = lines.filter(({ title }) => isChosen(title))
  const chosenOnSlowDisk = slowDiskLines.filter(({ title }) => isChosen(title))
  const chosenWithLargeValues = largeValueLines.filter(({ title }) => isChosen(title))
  const hasLatency = isChosen('latency')
  if (chosen.length + chosenOnSlowDisk.length + chosenWithLargeValues.length === 0 && !hasLatency)
    throw new Error(`no line of the table contains '${values.lines}'`)
  parsed = { chosen, chosenOnSlowDisk, chosenWithLargeValues, hasLatency, plot: values.plot, isQuick: values.quick }
} catch (error) {
  console.error(`${(error as Error).message}\n\n${usage}`)
  process.exitCode = 2
}
if (parsed !== undefined) await main(parsed)
