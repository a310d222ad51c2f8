import type { Violation } from './checks/violation.ts'
import type { FaultClass, PlannedFault } from './faults/fault-classes.ts'
import type { RunOptions } from './faults/run-options.ts'
import type { RunInstruments } from './marked-places.ts'
import type { Workload, WorkloadPorts } from './workload/workload.ts'

/** The callbacks and switches of a simulation run, in addition to its `RunOptions`. */
export interface RunHooks {
  /** Creates the workload: what clients do, and the state machine of the servers. */
  readonly workload: (ports: WorkloadPorts) => Workload
  /** The faults of the run. By default they are drawn from the seed. */
  readonly plan?: readonly PlannedFault[]
  /**
   * Connects the `buggify` (fault injection) and `cover` (coverage) calls in product code to `run`, for the duration of the run.
   * @returns a function that disconnects them.
   */
  readonly instrument?: (run: RunInstruments) => () => void
  /** Records the last messages for the report, which costs time. @default false */
  readonly hasChart?: boolean
  /** Leaves the real clock and randomness of the process in place, so that their use is not detected. @default false */
  readonly allowsAmbientCalls?: boolean
}

/** The result of a run. */
export interface RunResult {
  readonly options: RunOptions
  readonly plan: readonly PlannedFault[]
  readonly violation: Violation | undefined
  /** A hash of all events of the run. Equal for two identical runs. */
  readonly hash: string
  readonly events: number
  /** Duration of the run in virtual milliseconds. */
  readonly millis: number
  readonly acknowledged: number
  readonly failed: number
  readonly unknown: number
  readonly leaderChanges: number
  /** How often each class of faults really happened. */
  readonly faults: ReadonlyMap<FaultClass, number>
  /** How often each `cover` call in product code was reached, by its name. */
  readonly coverage: ReadonlyMap<string, number>
  readonly committed: number
  /** The last log lines and messages. */
  readonly lines: readonly string[]
  /** The state of each server, one line each. */
  readonly states: readonly string[]
}
