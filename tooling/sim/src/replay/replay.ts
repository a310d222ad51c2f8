import path from 'node:path'
import { drawOptions, drawPlan, type RunResult } from '../simulator/index.ts'
import { mutants } from '../../mutants/index.ts'
import { importBundle } from '../pool/bundle.ts'
import type * as running from '../pool/run-job.ts'
import { runWithResult } from '../pool/run-job.ts'
import { mutantOptions } from '../mutation/mutant-options.ts'
import type { Choice } from '../options.ts'
import { writeCase } from '../shrink/case-file.ts'
import type { Case } from '../shrink/shrink-case.ts'
import { formatResult } from './report.ts'

/** The run of a seed; with a mutant, the run of this seed in the search for the mutant. */
export function caseOf({ seed, profile, mutant: name }: Omit<Choice, 'json'>): Case {
  const mutant = mutants.find((candidate) => candidate.name === name)
  const options = mutant === undefined ? drawOptions(seed, profile) : mutantOptions(seed, mutant.profile ?? [])
  return { options, plan: drawPlan(options), ...(mutant === undefined ? {} : { mutant: mutant.name }) }
}

/** Repeats a run on this thread, with a chart of its messages. */
export async function repeat(repeated: Case): Promise<RunResult> {
  const { mutant } = repeated
  const entry = path.join(import.meta.dirname, '../pool/run-job.ts')
  const run = mutant === undefined ? runWithResult : (await importBundle<typeof running>(entry, { mutant })).runWithResult
  return run(repeated, { hasChart: true })
}

/** Repeats a run and prints all about it. @returns whether it was clean. */
export async function replay(repeated: Case, json: string | undefined, print: (line: string) => void): Promise<boolean> {
  const result = await repeat(repeated)
  for (const line of formatResult(result)) print(line)
  if (json !== undefined) writeCase(json, repeated, plain(result))
  return result.violation === undefined
}

function plain({ violation, faults, coverage, ...rest }: RunResult): Record<string, unknown> {
  return {
    ...rest,
    ...(violation === undefined
      ? {}
      : { failure: { invariant: violation.invariant, text: violation.message, at: violation.at } }),
    faults: Object.fromEntries(faults),
    coverage: Object.fromEntries(coverage),
  }
}
