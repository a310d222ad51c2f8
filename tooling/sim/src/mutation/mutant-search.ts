import type { Job, Outcome } from '../pool/job.ts'
import type { FaultHint, Mutant } from '../../mutants/mutant.ts'
import { hintsKey, mutantOptions } from './mutant-options.ts'

/** Result of the search for one mutant. */
export interface Hunt {
  readonly mutant: Mutant
  /** How many seeds were run. */
  readonly seeds: number
  /** The invariant that named the mutant; undefined: none did. */
  readonly invariant: string | undefined
  /** Failures that do not name the bug, with their number. */
  readonly otherwise: ReadonlyMap<string, number>
  readonly millis: number
}

/** Result of the search for several mutants. */
export interface MutantsResult {
  readonly hunts: readonly Hunt[]
  /** Runs without a bug. */
  readonly clean: readonly Outcome[]
  readonly millis: number
}

type RunJob = (job: Job) => Promise<Outcome>

/** Runs seeds 1, 2, … with the mutant until one breaks an invariant that names it. */
export async function hunt(mutant: Mutant, maxSeeds: number, run: RunJob): Promise<Hunt> {
  const started = Date.now()
  const otherwise = new Map<string, number>()
  for (let seed = 1; seed <= maxSeeds; seed++) {
    const { failure } = await run({ options: mutantOptions(seed, mutant.profile ?? []), mutant: mutant.name })
    if (failure === undefined) continue
    if (names(mutant, failure.invariant))
      return { mutant, seeds: seed, invariant: failure.invariant, otherwise, millis: Date.now() - started }

    otherwise.set(failure.invariant, (otherwise.get(failure.invariant) ?? 0) + 1)
  }

  return { mutant, seeds: maxSeeds, invariant: undefined, otherwise, millis: Date.now() - started }
}

function names({ caughtBy }: Mutant, invariant: string): boolean {
  return caughtBy.some((candidate) => candidate === invariant)
}

/** Runs of seeds 1 to {@link seeds} with these hints, in which nothing may fail. */
export interface CleanRuns {
  readonly hints: readonly FaultHint[]
  readonly seeds: number
}

/**
 * The runs that were made with mutants, once for all mutants with the same hints; and at least `seedsLeast` seeds without
 * hints.
 */
export function cleanRunsOf(hunts: readonly Hunt[], seedsLeast: number): CleanRuns[] {
  const byKey = new Map<string, CleanRuns>([[hintsKey(), { hints: [], seeds: seedsLeast }]])
  for (const {
    mutant: { profile: hints = [] },
    seeds,
  } of hunts) {
    const key = hintsKey(hints)
    byKey.set(key, { hints, seeds: Math.max(seeds, byKey.get(key)?.seeds ?? 0) })
  }

  return [...byKey.values()].filter(({ seeds }) => seeds > 0)
}

/** The same runs with the control, a mutant that changes nothing. */
export function cleanJobs(runs: readonly CleanRuns[], control: string): Job[] {
  return runs.flatMap(({ hints, seeds }) =>
    Array.from({ length: seeds }, (_, at) => ({ options: mutantOptions(at + 1, hints), mutant: control })),
  )
}
