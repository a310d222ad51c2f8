import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { cpus, type } from 'node:os'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { mutants } from '@copycat-tooling/sim/mutants'
import { faults } from './faults.ts'
import { historyOf, readCalls } from './history.ts'
import { workloads } from './journal.ts'
import { buildChecker } from './porcupine.ts'
import { type Plan, run } from './run.ts'
import { type Finding, tableOf, verdictOf } from './verdict.ts'

const usage = `pnpm evidence [options]
  --times NUMBER   how often each fault happens (default 1); a fault takes about 5 seconds
  --faults NAMES   only these, separated by commas: ${Object.keys(faults).join(', ')}
  --mutant NAME    put a bug of tooling/sim/mutants into members and clients, for example follower-reads-locally
The exit code is 0 if the run has passed, 1 if it has not, and 2 if there is no verdict.`

/** @throws {Error} with a message for the user, if the arguments are wrong. */
function parseOptions(args: string[]): Omit<Plan, 'journals'> {
  const { values } = parseArgs({
    args: args.filter((arg) => arg !== '--'),
    options: { times: { type: 'string', default: '1' }, faults: { type: 'string' }, mutant: { type: 'string' } },
  })
  const { mutant } = values
  const times = Number(values.times)
  const names = values.faults?.split(',') ?? Object.keys(faults)
  if (!Number.isInteger(times) || times < 1) throw new Error(`--times must be a positive integer, not '${values.times}'`)

  for (const name of names) if (!Object.hasOwn(faults, name)) throw new Error(`there is no fault '${name}'`)
  if (mutant !== undefined && !mutants.some(({ name }) => name === mutant)) throw new Error(`there is no mutant '${mutant}'`)

  const rounds = Array.from({ length: times }, () => names)
    .flat()
    .map((name) => ({ name, place: Math.random() }))
    .sort((a, b) => a.place - b.place)
    .map(({ name }) => name)
  return { rounds, mutant }
}

async function main({ rounds, mutant }: Omit<Plan, 'journals'>): Promise<number> {
  const reports = path.resolve(import.meta.dirname, '../../../.reports')
  mkdirSync(reports, { recursive: true })

  const folder = mkdtempSync(path.join(reports, 'evidence-'))
  const journals = path.join(folder, 'journals')
  const check = buildChecker(folder)
  if (check === undefined) console.log('Go is missing, or could not build the checker. This run only writes the histories.')
  if (mutant !== undefined) console.log(`Mutant ${mutant}: ${mutants.find(({ name }) => name === mutant)!.bug}`)

  const start = performance.now()
  const trouble = await run({ rounds, mutant, journals }, console.log).then(() => undefined, String)
  const seconds = Math.round((performance.now() - start) / 1_000)

  const all = readCalls(journals)
  const findings = workloads.map((workload): Finding => {
    const file = path.join(folder, `${workload}.jsonl`)
    const lines = historyOf(all, workload).map((operation) => `${JSON.stringify(operation)}\n`)
    writeFileSync(file, lines.join(''))
    return { workload, calls: all.filter((call) => call.workload === workload), judgement: check?.(workload, file) }
  })

  const extent = trouble === undefined ? `${rounds.length} faults in` : 'ended early, after'
  const machine = `Node.js ${process.version} on ${type()}, ${cpus().length} × ${cpus()[0]?.model}`
  console.log(`\n${new Date().toISOString().slice(0, 10)}, ${machine}: ${extent} ${seconds} seconds\n`)
  console.log(`${tableOf(findings)}\n\nThe histories are in ${path.relative('', folder)}`)

  for (const { judgement } of findings)
    if (judgement?.Illegal[0] !== undefined)
      console.log(`Porcupine's picture of ${judgement.Illegal[0]} is in ${path.relative('', judgement.Picture)}`)

  const { text, exitCode } = verdictOf(findings, trouble)
  console.log(text)
  return exitCode
}

let options: Omit<Plan, 'journals'> | undefined
try {
  options = parseOptions(process.argv.slice(2))
} catch (error) {
  console.error(`${(error as Error).message}\n\n${usage}`)
}
process.exitCode = options === undefined ? 2 : await main(options)
