// The channel of `@copycat/resources-jobs`, as far as we need it. Importing it would make everybody who wants metrics
// install the job queue with all its dependencies. A test checks that the two sides agree.

/** The diagnostics channel on which job queues publish a {@link JobsEvent}. */
export const jobsChannel = 'copycat:jobs'

export type JobsEvent = JobsAddEvent | JobProcessEvent

/** Jobs are about to be added. */
export interface JobsAddEvent {
  readonly type: 'add'
  readonly queue: string
  readonly names: readonly (string | undefined)[]
  traceContext: string | undefined
  onEnd(callback: (end: { readonly added?: readonly { readonly id: number }[]; readonly error?: unknown }) => void): void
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
  onEnd(callback: (end: { readonly outcome: string; readonly error?: unknown; readonly duration: number }) => void): void
}
