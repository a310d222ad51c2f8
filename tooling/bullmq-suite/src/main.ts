// Runs BullMQ's own tests against Copycat or Redis, and lists each test that fails or is left out.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { cleanedByRedis, files, knownCauses } from './files.ts'
import { type Server, startCopycat, startRedis } from './servers.ts'

const usage = `BULLMQ_SOURCE=FOLDER pnpm -F bullmq-suite start [options] [FILE...]
  FOLDER         a checkout of https://github.com/taskforcesh/bullmq, after \`yarn install\` and \`yarn build\`
  FILE           such as flow or job_scheduler; by default all that are not about Redis itself
  --redis        against Redis instead of Copycat; redis-server must be installed
  --name TEXT    only the tests whose name matches
  --retry N      tries a test that fails N more times: many wait for real time, which a busy machine does not keep`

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
  })

  await once(vitest, 'exit')
  const report = existsSync(output) ? (JSON.parse(await readFile(output, 'utf8')) as { testResults: FileResult[] }) : undefined
  return report?.testResults[0] ?? { status: 'failed', message: 'vitest has written no report', assertionResults: [] }
}

/** Prints the result of a file. @returns its counts. */
function print(file: string, result: FileResult, { copycat }: Run, isFiltered: boolean): number[] {
  const tests = result.assertionResults.filter(({ status }) => !isFiltered || status === 'passed' || status === 'failed')
  const others = tests.filter(({ status }) => status !== 'passed')
  const causeOf = ({ fullName }: TestResult): string | undefined =>
    copycat && knownCauses.find(([inFile, name]) => inFile === file && fullName.includes(name))?.[2]
  const failed = others.filter(({ status }) => status === 'failed')

  const isBroken = result.status === 'failed' && failed.length === 0
  const unexpected = failed.filter((test) => causeOf(test) === undefined).length + Number(isBroken)
  const counts = [tests.length, tests.length - others.length, others.length - failed.length, failed.length, unexpected]
  console.log(lineOf(file, counts))
  if (isBroken) console.log(`  the file has failed: ${result.message}`)

  for (const test of others) {
    const message = test.failureMessages[0]
      ?.replace(/.*STACK_TRACE_ERROR.*/s, 'it has timed out')
      .split('\n', 2)
      .join(' ')
      .slice(0, 300)
    const cause = causeOf(test) ?? (test.status === 'failed' ? `UNEXPECTED: ${message}` : 'BullMQ skips it')
    console.log(`  ${test.status}: ${test.fullName}\n    ${cause}`)
  }

  return counts
}

function lineOf(title: string, [tests, passed, skipped, failed, unexpected]: readonly number[]): string {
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
  let totals = [0, 0, 0, 0, 0]
  for (const file of chosen) {
    if (file === cleanedByRedis && redis === undefined) console.log(`${file}: left out, because redis-server is not installed`)
    else totals = print(file, await runFile(run, file), run, values.name !== undefined).map((count, at) => count + totals[at]!)
  }

  console.log(lineOf(`all, against ${copycat ? 'Copycat' : 'Redis'}`, totals))
  process.exitCode = totals.at(-1) === 0 ? 0 : 1
} finally {
  await Promise.all([redis?.stop(), copycat?.stop(), rm(directory, { recursive: true })])
}
