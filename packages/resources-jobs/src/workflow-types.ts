import type { CallOptions } from '@copycat/core'
import type { Duration } from '@copycat/utils'
import type { JobError } from './job-error.ts'

/**
 * The delays between the attempts of a job. Each actual delay is jittered to 50 to 100 % of the computed value.
 * @inline
 */
export interface BackoffOptions {
  /**
   * Milliseconds after the first failed attempt.
   * @default 1000
   */
  readonly delay?: Duration | undefined
  /**
   * Each delay is so many times as long as the one before: 1 to 1000.
   * @default 2
   */
  readonly factor?: number | undefined
  /**
   * Milliseconds that no delay exceeds. Required with a `factor` above 1 if `delay` is an hour or more.
   * @default an hour, or `delay` if that is longer
   */
  readonly maxDelay?: Duration | undefined
}

/**
 * Options of a step that has attempts of its own.
 * @experimental
 */
export interface StepOptions {
  /**
   * The step's error is final after this many failures, which use none of the job's attempts. `Infinity`: never.
   * @default as many as the job has
   */
  readonly attempts?: number | undefined
  /** @default the job's */
  readonly backoff?: BackoffOptions | undefined
  /**
   * Milliseconds after which the function's signal fires with a `TimeoutError`. Nothing follows until the function has stopped,
   * and if it returns after all, the step has succeeded.
   * @default none
   */
  readonly timeout?: Duration | undefined
}

/**
 * Which method of a job has stored a step. `message` and `children` are the waits for them.
 * @inline
 */
export type StepKind = 'step' | 'sleep' | 'message' | 'addChildren' | 'children' | 'addCleanup' | 'withdrawCleanup'

/**
 * A stored step. Dates are milliseconds since 1970, by the cluster's clock. A step that was stored before revision 4, or by a
 * worker of an earlier release, has no kind, dates or attempts.
 * @experimental
 */
export interface StepInfo {
  readonly name: string
  readonly value: unknown
  /** Present if its error is final. */
  readonly error?: JobError
  /** Only a wait has `timedOut`, and only a sleep, or the wait in which the job was cancelled, is `unfinished`. */
  readonly outcome: 'completed' | 'failed' | 'timedOut' | 'unfinished'
  readonly kind?: StepKind
  /** When its first attempt began. */
  readonly startedAt?: number
  readonly endedAt?: number | undefined
  /** How many attempts have failed in it, and the one that has succeeded. */
  readonly attempts?: number
}

/**
 * An error with which Copycat stops a handler, and the reason of its `signal`. Only a `cancel` is sure to end the job.
 * @experimental
 */
export interface JobStop extends Error {
  readonly stopReason: 'snooze' | 'cancel' | 'requeue' | 'timeout' | 'drain'
}

/**
 * The names of the messages `M`. A queue that declares none takes any name.
 * @inline
 */
export type MessageName<M> = unknown extends M ? string : keyof M & string

/**
 * The value of the message with this name.
 * @inline
 */
export type MessageValue<M, Name extends string> = (M & Record<string, unknown>)[Name]

/**
 * A message that a job has received. `M` maps each name to the type of its value.
 * @experimental
 */
export type JobMessage<M = unknown, Name extends string = MessageName<M>> = {
  [Each in Name]: { readonly name: Each; readonly value: MessageValue<M, Each> }
}[Name]

/**
 * Options for a message.
 * @inline
 */
export interface MessageOptions {
  /**
   * Deduplicates: a job takes only one message with this key, so sending it again is safe. At most 1,024 bytes. A job
   * that restarts may forget all but its latest 1,000 keys.
   * @default none
   */
  readonly key?: string | undefined
  /**
   * The name of the only wait that may take the message, which need not have begun yet. If that wait is over or already has its
   * answer, the call rejects with `COPYCAT_WAIT_OVER`. A restart forgets which waits are over. It needs revision 4.
   * @default any wait
   */
  readonly step?: string | undefined
}

/**
 * Options for `send`.
 * @inline
 */
export interface SendOptions extends MessageOptions, CallOptions {}

/**
 * The last arguments of `send`. The value may be left out if its type allows `undefined`.
 * @inline
 */
export type MessageArguments<Value, Options> = undefined extends Value
  ? [value?: Value, options?: Options]
  : [value: Value, options?: Options]

/**
 * Options for `waitForMessage`.
 * @inline
 */
export interface MessageWaitOptions {
  /**
   * Milliseconds after which the wait returns `undefined`, from when the job first reached it. 0 only takes a message that has
   * already arrived.
   * @default Infinity
   */
  readonly timeout?: Duration | undefined
}

/**
 * How many children have ended in each way.
 * @inline
 */
export interface ChildOutcomes {
  readonly completed: number
  readonly failed: number
  /** Also those that another job has replaced by their key. */
  readonly cancelled: number
  /** These were never added, because another job had their key. The parent doesn't wait for that job. */
  readonly duplicate: number
}

/**
 * How one child has ended.
 * @experimental
 */
export interface FinishedChild<R> {
  /** Its position among the children of this wait, from 0, in the order in which they were added. */
  readonly index: number
  /** For a duplicate, the job that had the key. */
  readonly id: number
  readonly key: string | undefined
  readonly state: keyof ChildOutcomes
  /** Reading it throws a `JobNotFoundError` if the child has completed, but its result was not kept. */
  readonly result: R | undefined
  /** The error of its last failed attempt. For a completed child: why its result was not kept. */
  readonly error: JobError | undefined
}

/**
 * What `waitForChildren` returns. Iterating fetches the children in pages, and rejects once the job's signal has fired.
 * @experimental
 */
export interface FinishedChildren<R> extends ChildOutcomes, AsyncIterable<FinishedChild<R>> {
  readonly total: number
}

/**
 * Options for `waitForChildren`.
 * @inline
 */
export interface ChildWaitOptions {
  /**
   * Milliseconds after which the wait ends although children are unfinished, from when the job first reached it.
   * @default Infinity
   */
  readonly timeout?: Duration | undefined
}

/**
 * A child that had not finished when a wait timed out.
 * @inline
 */
export interface UnfinishedChild extends Omit<FinishedChild<undefined>, 'state'> {
  readonly state: 'unfinished'
}

/**
 * What `waitForChildren` returns with a timeout: the children as they were when the wait ended, also in a replay.
 * @inline
 */
export interface ChildrenSoFar<R> extends ChildProgress, AsyncIterable<FinishedChild<R> | UnfinishedChild> {}

/**
 * What a delayed job waits for.
 * @inline
 */
export interface JobWait {
  readonly kind: 'message' | 'children'
  /** The name of the step that waits. */
  readonly step: string
  /** The names of the messages that end the wait. */
  readonly names: readonly string[]
  /** Milliseconds since 1970, by the cluster's clock. */
  readonly since: number
}

/**
 * How far the children of a job have got.
 * @inline
 */
export interface ChildProgress extends ChildOutcomes {
  readonly total: number
  readonly unfinished: number
}
