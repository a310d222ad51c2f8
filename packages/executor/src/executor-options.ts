import type { Serializer } from '@copycat/serializer'
import type { StateMachine } from '@copycat/state-machine'
import type { StateMachineHost } from '@copycat/state-machine/runtime'
import type { SessionTable } from './session-table.ts'
import type { LogIndex, OptionRules } from '@copycat/utils'
import type { DeterminismGuard } from './determinism-guard.ts'
import type { TimerQueue } from './timers/timer-queue.ts'
import type { TypeRevisions } from './type-revisions.ts'

/** Options of `StateMachineExecutor`. */
export interface StateMachineExecutorOptions {
  /**
   * For operations, results and events without a codec of their own.
   * @default `new Serializer()`
   */
  readonly serializer?: Serializer
  /**
   * A queue that several state machines share. Their timers then fire in one order, and in slices if too many are due at once.
   * @default a queue of its own, whose timers are never late
   */
  readonly timers?: TimerQueue
  /**
   * The sessions, if several state machines share them. The caller then registers and ends each session in this table before it
   * notifies the executors.
   * @default a table of its own, which `sessionRegistered` and `sessionEnded` update
   */
  readonly sessions?: SessionTable
  /**
   * The code revisions of the machine's type, if several state machines share them.
   * @default those that its class declares
   */
  readonly revisions?: TypeRevisions
  /** Called when the state machine is upgraded to a newer code revision. */
  readonly onUpgraded?: (revision: number) => void
  /**
   * Takes the events, as if by `StateMachineRuntime.attach`.
   * @default the events are dropped
   */
  readonly host?: StateMachineHost
  /**
   * Turns an encoded event, with one character per byte, into the bytes that the host gets. They may go to many sessions.
   * @default the host gets the bytes as they are
   */
  readonly wrapEvent?: (event: string) => Uint8Array
  /**
   * Fails handlers that use clocks, random numbers and the like. For development and tests.
   * @default none
   */
  readonly determinismGuard?: DeterminismGuard
  /**
   * Makes another instance of the state machine. With a `determinismGuard`, some commands then also run on a copy that was
   * restored from a snapshot, and a difference is reported to the host.
   * @default commands run only once
   */
  readonly createCopy?: () => StateMachine
  /**
   * Called before each timer fires, while state and timers are still those of the entry before.
   * @default nothing is called
   */
  readonly beforeTimer?: () => void
  /**
   * Takes the errors of timers and session hooks, which have no caller.
   * @default they are dropped
   */
  readonly onTimerError?: (error: unknown) => void
  /** Called with the index of each entry that a handler has cleaned, once the handler has ended. For tests. */
  readonly onReleased?: (index: LogIndex) => void
  /**
   * Called when a commit is cleaned or released a second time. What it throws reaches the handler. For tests.
   * @default the executor only counts it, in `releasedTwice`
   */
  readonly onReleasedTwice?: (index: LogIndex) => void
}

export const executorOptionRules: OptionRules<StateMachineExecutorOptions> = {
  serializer: true,
  timers: true,
  sessions: true,
  revisions: true,
  onUpgraded: true,
  host: true,
  wrapEvent: true,
  determinismGuard: true,
  createCopy: true,
  beforeTimer: true,
  onTimerError: true,
  onReleased: true,
  onReleasedTwice: true,
}
