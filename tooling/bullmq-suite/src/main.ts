// Runs BullMQ's own tests against Copycat or Redis, and lists each test that fails or is left out.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { cleanedByRedis, files, knownCauses, startupRace } from './files.ts'
import { type Server, startCopycat, startRedis } from './servers.ts'

const usage = `BULLMQ_SOURCE=FOLDER pnpm -F bullmq-suite start [options] [FILE...]
  FOLDER         a checkout of https://github.com/taskforcesh/bullmq, after \`yarn install\` and \`yarn build\`
  FILE           such as flow or job_scheduler; by default all that are not about Redis itself
  --redis        against Redis instead of Copycat; redis-server must be installed
  --name TEXT    only the tests whose name matches
  --retry N      tries a test that fails N more times: many wait for real time, which a busy machine does not keep`

const countKinds = ['passed', 'skipped', 'failed', 'unexpected'] as const
type Counts = Record<(typeof countKinds)[number], number>

interface Run {
  readonly checkout: string
  readonly directory: string
  readonly copycat: Server | undefined
  readonly vitestArguments: readonly string[]
}

interface TestResult {
  readonly fullName: string
  readonly status: string
  readonly failureMessages: readonly string[]
}

interface FileResult {
  readonly status: string
  readonly message: string
  readonly assertionResults: readonly TestResult[]
}

/** BullMQ's own settings, and for Copycat our setup in place of theirs. */
function configOf({ checkout, copycat }: Run, file: string): object {
  const conditions = ['@copycat/source', 'node']
  const setup = copycat ? path.join(import.meta.dirname, 'setup.ts') : 'vitest.setup.ts'
  return {
    root: checkout,
    resolve: { alias: { bullmq: path.join(checkout, 'src/index.ts') } },
    ssr: { resolve: { conditions } },
    test: { include: [`tests/${file}.test.ts`], setupFiles: [setup], testTimeout: 10_000, hookTimeout: 10_000 },
  }
}

async function runFile(run: Run, file: string): Promise<FileResult> {
  const config = path.join(run.directory, `${file}.config.mjs`)
  const output = path.join(run.directory, `${file}.json`)
  await writeFile(config, `export default ${JSON.stringify(configOf(run, file))}`)

  const options = ['run', '--config', config, '--reporter', 'json', '--outputFile', output, ...run.vitestArguments]
  const env = { ...process.env, REDIS_HOST: '127.0.0.1', COPYCAT_SUITE_PORT: String(run.copycat?.port) }
  const vitest = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', ...options], {
    cwd: run.checkout,
    env,
    stdio: 'ignore',
    detached: true,
  })

  // A failed test can leave a child behind that spins for ever. So vitest has its own process group, which Ctrl+C doesn't reach.
  const interrupt = (): void => {
    killGroup(vitest.pid!)
    process.exit(130)
  }
  process.once('SIGINT', interrupt)
  await once(vitest, 'exit')
  process.off('SIGINT', interrupt)
  killGroup(vitest.pid!)

  const report = existsSync(output) ? (JSON.parse(await readFile(output, 'utf8')) as { testResults: FileResult[] }) : undefined
  return report?.testResults[0] ?? { status: 'failed', message: 'vitest has written no report', assertionResults: [] }
}

function killGroup(leader: number): void {
  try {
    process.kill(-leader, 'SIGKILL')
  } catch {
    // No process of the group is left.
  }
}

/** Why a test is expected to fail or to be skipped, if it is. */
function findKnownCause(file: string, { fullName, failureMessages }: TestResult, { copycat }: Run): string | undefined {
  const lostRace = fullName.includes(startupRace.name) && failureMessages.some((message) => message.includes(startupRace.error))
  if (lostRace) return startupRace.cause
  if (copycat === undefined) return undefined

  return knownCauses.find((known) => known.file === file && fullName.includes(known.name))?.cause
}

function describeOutcome({ status, failureMessages: [message = ''] }: TestResult): string {
  if (status !== 'failed') return 'BullMQ skips it'
  if (message.includes('STACK_TRACE_ERROR')) return 'UNEXPECTED: it has timed out'

  return `UNEXPECTED: ${message.split('\n', 2).join(' ').slice(0, 300)}`
}

/** Prints the result of a file. */
function print(file: string, result: FileResult, run: Run, isFiltered: boolean): Counts {
  const tests = result.assertionResults.filter(({ status }) => !isFiltered || status === 'passed' || status === 'failed')
  const notPassed = tests.filter(({ status }) => status !== 'passed')
  const failed = tests.filter(({ status }) => status === 'failed')
  const unexpected = failed.filter((test) => findKnownCause(file, test, run) === undefined)
  const isBroken = result.status === 'failed' && failed.length === 0

  const counts = {
    passed: tests.length - notPassed.length,
    skipped: notPassed.length - failed.length,
    failed: failed.length,
    unexpected: isBroken ? 1 : unexpected.length,
  }

  console.log(formatCounts(file, counts))
  if (isBroken) console.log(`  the file has failed: ${result.message}`)
  for (const test of notPassed) {
    console.log(`  ${test.status}: ${test.fullName}\n    ${findKnownCause(file, test, run) ?? describeOutcome(test)}`)
  }

  return counts
}

function formatCounts(title: string, { passed, skipped, failed, unexpected }: Counts): string {
  const tests = passed + skipped + failed
  return `${title}: ${tests} tests, ${passed} passed, ${skipped} skipped, ${failed} failed, of these ${unexpected} unexpectedly`
}

const { values, positionals } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== '--'),
  options: { redis: { type: 'boolean' }, name: { type: 'string' }, retry: { type: 'string', default: '0' } },
  allowPositionals: true,
})
const checkout = path.resolve(process.env['INIT_CWD'] ?? '', process.env['BULLMQ_SOURCE'] ?? '')
const chosen = positionals.length === 0 ? files : positionals
if (!existsSync(path.join(checkout, 'src/scripts')) || !chosen.every((file) => files.includes(file))) {
  console.error(usage)
  process.exit(2)
}

const directory = await mkdtemp(path.join(tmpdir(), 'copycat-bullmq-'))
const redis = values.redis || chosen.includes(cleanedByRedis) ? await startRedis() : undefined
const copycat = values.redis ? undefined : await startCopycat()
try {
  if (values.redis && redis === undefined) throw new Error('redis-server is not installed')

  const vitestArguments = ['--retry', values.retry, ...(values.name === undefined ? [] : ['-t', values.name])]
  const run = { checkout, directory, copycat, vitestArguments }
  const totals: Counts = { passed: 0, skipped: 0, failed: 0, unexpected: 0 }

  for (const file of chosen) {
    if (file === cleanedByRedis && redis === undefined) {
      console.log(`${file}: left out, because redis-server is not installed`)
      continue
    }

    const counts = print(file, await runFile(run, file), run, values.name !== undefined)
    for (const kind of countKinds) totals[kind] += counts[kind]
  }

  console.log(formatCounts(`all, against ${copycat ? 'Copycat' : 'Redis'}`, totals))
  process.exitCode = totals.unexpected === 0 ? 0 : 1
} finally {
  await Promise.all([redis?.stop(), copycat?.stop(), rm(directory, { recursive: true })])
}
