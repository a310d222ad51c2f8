// The channel of `@copycat/resources-jobs`, as far as we need it. Importing it would make everybody who wants metrics
// install the job queue with all its dependencies. A test checks that the two sides agree.

/** The diagnostics channel on which job queues publish a {@link JobsEvent}. */
export const jobsChannel = 'copycat:jobs'

export type JobsEvent = JobsAddEvent | JobSendEvent | DefinedCommandEvent | JobProcessEvent | JobStepEvent

/** Jobs are about to be added. */
export interface JobsAddEvent {
  readonly type: 'add'
  readonly queue: string
  readonly names: readonly (string | undefined)[]
  traceContext: string | undefined
  onEnd(callback: (end: { readonly added?: readonly { readonly id: number }[]; readonly error?: unknown }) => void): void
}

/** A message is about to be sent to a job. */
export interface JobSendEvent {
  readonly type: 'send'
  readonly queue: string
  readonly name: string
  traceContext: string | undefined
  onEnd(callback: (end: { readonly recipient?: { readonly id: number }; readonly error?: unknown }) => void): void
}

/** A command is about to be sent to a definition that uses a job queue. */
export interface DefinedCommandEvent {
  readonly type: 'command'
  traceContext: string | undefined
}

/** A handler is about to be called. */
export interface JobProcessEvent {
  readonly type: 'process'
  readonly queue: string
  readonly job: {
    readonly id: number
    readonly name: string | undefined
    readonly attempt: number
    readonly traceContext: string | undefined
  }
  wrap(wrapper: (run: () => unknown) => unknown): void
  onEnd(callback: (end: JobProcessEnd) => void): void
}

/** The function of a step is about to be called, or the cluster is asked whether a wait is over. */
export interface JobStepEvent extends Pick<JobProcessEvent, 'queue' | 'job' | 'wrap'> {
  readonly type: 'step'
  readonly step: string
  readonly wait: TracedWait | undefined
  onEnd(callback: (end: JobStepEnd) => void): void
}

export interface TracedWait {
  readonly kind: string
  readonly step: string
  readonly names?: readonly string[]
}

interface JobProcessEnd {
  readonly outcome: string
  readonly error?: unknown
  readonly duration: number
  readonly failedStep?: string | undefined
  readonly wait?: TracedWait | undefined
}

interface JobStepEnd {
  readonly outcome: string
  readonly error?: unknown
  readonly message?: { readonly name: string; readonly traceContext: string | undefined } | undefined
}
