import type { AddedJob, Job } from './job-types.ts'

/**
 * Name of the diagnostics channel on which job queues publish `JobsEvent`s, for tracing and metrics. Subscribers are called at
 * once, in the async context of the caller. While nobody subscribes, no event is made.
 */
export const jobsChannel = 'copycat:jobs'

/** A message on `jobsChannel`. */
export type JobsEvent = JobsAddEvent | JobSendEvent | DefinedCommandEvent | JobProcessEvent | JobStepEvent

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

/** A message is about to be sent to a job, by `send` or a transaction. */
export interface JobSendEvent {
  readonly type: 'send'
  /** The path of the queue. */
  readonly queue: string
  /** The name of the message. */
  readonly name: string
  /** A subscriber may set this. From revision 4 on, it is stored with the message, unless it is longer than 512 bytes. */
  traceContext: string | undefined
  /** Calls `callback` when the call has settled. In a transaction it is called at once, without `recipient` or `error`. */
  onEnd(callback: (end: { readonly recipient?: AddedJob; readonly error?: unknown }) => void): void
}

/** A command is about to be sent to a definition that `uses` a job queue. */
export interface DefinedCommandEvent {
  readonly type: 'command'
  /** A subscriber may set this, for the jobs and messages of the command's handler. */
  traceContext: string | undefined
}

/** The function of a step is about to be called, or the cluster is asked whether a wait is over. A replay has no events. */
export interface JobStepEvent {
  readonly type: 'step'
  /** The path of the queue. */
  readonly queue: string
  /** The same object as in the attempt's {@link JobProcessEvent}. */
  readonly job: Job<unknown>
  readonly step: string
  /** Undefined for an ordinary step. */
  readonly wait: TracedWait | undefined
  /** As in {@link JobProcessEvent}. */
  wrap(wrapper: (run: () => unknown) => unknown): void
  /** Calls `callback` when the function has ended, and at the latest when its attempt does. */
  onEnd(callback: (end: JobStepEnd) => void): void
}

/** How the function of a step has ended. `waiting`: a later attempt asks again. */
export interface JobStepEnd {
  readonly outcome: 'completed' | 'failed' | 'waiting' | 'timedOut' | 'snoozed' | 'stopped' | 'abandoned'
  readonly error?: unknown
  /** The message that a wait has read. */
  readonly message?: { readonly name: string; readonly traceContext: string | undefined } | undefined
}

/** A sleep or a wait. */
export interface TracedWait {
  readonly kind: 'sleep' | 'message' | 'children'
  readonly step: string
  /** The names of the messages that end it. */
  readonly names?: readonly string[]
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
  /** The step whose error has failed the attempt. */
  readonly failedStep?: string | undefined
  /** What has suspended a job that is `snoozed`. */
  readonly wait?: TracedWait | undefined
  /** Milliseconds since the handler was called. */
  readonly duration: number
}
