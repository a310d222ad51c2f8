import type { StateMachineRuntime } from '@copycat/state-machine/runtime'
import type { SimClock } from '../../env/index.ts'
import type { StateMachine } from '@copycat/state-machine'
import type { MemberId, SessionId } from '@copycat/utils'
import type { ClientWorld } from '../cluster/sim-client.ts'
import type { Invariant } from '../invariants.ts'

/** The periods of a run in which the cluster had no leader, so far. */
export interface Outages {
  readonly count: number
  readonly millis: number
}

/** What a workload reports to the run. */
export interface WorkloadPorts {
  /** Reports a violated invariant and ends the run. */
  fail(invariant: Invariant, text: string): void
  /** Reports that a client was told that the entry at `index` took effect. */
  acknowledged(index: number, what: string): void
  /** Reports a failed operation that started at `startedAt`, in milliseconds of the run. */
  missed(startedAt: number, what: string): void
  /**
   * Charges `micros` microseconds of virtual CPU time to a server. Without this call, a state machine's work takes no virtual
   * time.
   */
  worked(id: MemberId, micros: number): void
  /** The clocks of the servers. */
  clocks(): readonly SimClock[]
  /**
   * The revision of Copycat's own types, including `copycat`. A call that begins while this is 2 runs at revision 2, and one
   * that has been answered while it is still 1 has run at revision 1. Any other call may have run at either.
   */
  revision(): number
  /** The periods without a leader so far, the present one included. */
  outages(): Outages
  /** Whether the log has an entry by which an operator ended this session. Such an end needs no timeout. */
  wasEndedByOperator(session: SessionId): boolean
}

/** What the clients of a run do, and the state machine of its servers. */
export interface Workload {
  readonly counts: {
    readonly acknowledged: number
    readonly failed: number
    readonly unknown: number
    /**
     * Number of operations started, so that the checks can tell idle clients from stuck ones. Undefined if clients are never
     * idle.
     */
    readonly submitted?: number
  }
  /**
   * Creates the state machine each time a server starts.
   * @param id the server; undefined for a replay.
   * @param release the code release that the server runs. A replay uses the newest.
   */
  machine(label: string, id?: MemberId, release?: 1 | 2): StateMachine | StateMachineRuntime
  /** The code that a client runs each time its process starts. */
  program(world: ClientWorld): Promise<void>
  /** Called after a run without a violation, for the final checks. */
  end(): void
}
