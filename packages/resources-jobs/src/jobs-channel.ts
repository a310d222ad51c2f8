import type { AddedJob, Job } from './job-types.ts'

/**
 * Name of the diagnostics channel on which job queues publish `JobsEvent`s, for tracing and metrics. Subscribers are called at
 * once, in the async context of the caller. While nobody subscribes, no event is made.
 */
export const jobsChannel = 'copycat:jobs'

/** A message on `jobsChannel`. */
export type JobsEvent = JobsAddEvent | JobProcessEvent

/** Jobs are about to be added, by `add`, `addBulk` or a transaction. Their options are valid. */
export interface JobsAddEvent {
  readonly type: 'add'
  /** The path of the queue. */
  readonly queue: string
  /** The name of each job. */
  readonly names: readonly (string | undefined)[]
  /** A subscriber may set this. It is stored with the jobs that have no `traceContext`, unless it is longer than 512 bytes. */
  traceContext: string | undefined
  /** Calls `callback` when the call has settled. In a transaction it is called at once, without `added` or `error`. */
  onEnd(callback: (end: { readonly added?: readonly AddedJob[]; readonly error?: unknown }) => void): void
}

/** A handler is about to be called. */
export interface JobProcessEvent {
  readonly type: 'process'
  /** The path of the queue. */
  readonly queue: string
  /** Its `data` has not been decoded yet. */
  readonly job: Job<unknown>
  /** Lets `wrapper` set the async context of the handler. It must call `run` once, at once, and return what that returns. */
  wrap(wrapper: (run: () => unknown) => unknown): void
  /** Calls `callback` when the handler has ended or is abandoned. `error` is what it threw, or the reason of its signal. */
  onEnd(callback: (end: JobProcessEnd) => void): void
}

/** How a handler has ended. */
export interface JobProcessEnd {
  readonly outcome: 'completed' | 'failed' | 'snoozed' | 'stopped' | 'abandoned'
  readonly error?: unknown
  /** Milliseconds since the handler was called. */
  readonly duration: number
}
