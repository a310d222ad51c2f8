import type { RunOptions, PlannedFault } from '../simulator/index.ts'

/** A simulated run to make: plain data, for another process. */
export interface Job {
  readonly options: RunOptions
  /** The faults, instead of those that the seed draws. */
  readonly plan?: readonly PlannedFault[]
  /** Name of the mutant whose edits the sources have. */
  readonly mutant?: string
  /** How many times the same process makes the run. @default 1 */
  readonly repeat?: number
  /** Clients take their think time from `Math.random()`, and no trap reports it. */
  readonly hasPlantedRandomness?: boolean
}

/** Why a run counts as failed: a {@link Failure.invariant} of the simulator, or one of {@link harnessFailures}. */
export interface Failure {
  readonly invariant: string
  readonly text: string
  /** Virtual milliseconds since the start of the run; absent when the virtual time is unknown. */
  readonly at?: number
}

/** Failures without an invariant: the process died, or the run took too long in real time. */
export const harnessFailures: { readonly crash: string; readonly noEnd: string } = Object.freeze({
  crash: 'crash',
  noEnd: 'no-end',
})

/** Summary of a run: small plain data, because a process sends thousands of them. */
export interface RunSummary {
  /** Trace hash of each repetition. */
  readonly hashes: readonly string[]
  readonly events: number
  /** Virtual milliseconds. */
  readonly millis: number
  /** CPU time of all repetitions, in microseconds. */
  readonly cpuMicros: number
  readonly acknowledged: number
  readonly failed: number
  readonly unknown: number
  readonly leaderChanges: number
  /** How often each class of faults happened. */
  readonly faults: Readonly<Record<string, number>>
  /** Branches that were reached. */
  readonly coverage: readonly string[]
}

/** Result of a job. */
export interface Outcome {
  readonly job: Job
  /** Absent when the process died. */
  readonly summary?: RunSummary
  readonly failure?: Failure
}
