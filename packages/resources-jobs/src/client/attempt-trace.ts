import type { Job } from '../job-types.ts'
import type { JobProcessEnd, JobProcessEvent, JobStepEnd, JobStepEvent, TracedWait } from '../jobs-channel.ts'
import type { StepKind } from '../workflow-types.ts'
import { isAttemptTimeout } from './stop-reasons.ts'
import type { TracedCall, Tracing } from './tracing.ts'
import { StillWaiting } from './unsettled.ts'

/** What a trace reads of its attempt. */
interface TracedAttempt {
  readonly interruption: Error | undefined
  readonly isPaused: boolean
  readonly departure: { readonly kind: string } | undefined
}

type InContext = (fn: () => void) => void

/** The others only store something, and new children have an `add` event. */
const tracedKinds: readonly StepKind[] = ['step', 'message', 'children']

/** Publishes the events of one attempt. It exists only if somebody subscribes, and decides nothing. */
export class AttemptTrace {
  /** Calls a function in the async context in which the handler began, so that a log line belongs to its span. */
  inContext: InContext = (fn) => fn()
  private readonly attempt: TracedAttempt
  private readonly tracing: Tracing
  private readonly job: Job<unknown>
  private readonly handler: TracedCall<JobProcessEnd>
  private readonly openSteps = new Set<TracedCall<JobStepEnd>>()
  /** The latest sleep or wait that the handler has called. */
  private wait: TracedWait | undefined
  private waitEnd: JobStepEnd | undefined

  constructor(attempt: TracedAttempt, tracing: Tracing, job: Job<unknown>, handle: () => unknown) {
    this.attempt = attempt
    this.tracing = tracing
    this.job = job
    this.handler = tracing.call<JobProcessEvent>({ type: 'process', job }, () => {
      this.inContext = captureContext() ?? this.inContext
      return handle()
    })
  }

  runHandler(): unknown {
    return this.handler.run()
  }

  onWait(wait: TracedWait): void {
    this.wait = wait
    this.waitEnd = undefined
  }

  /** Called inside the step of a wait, if there is more to say than that it is over. */
  onWaitEnd(end: JobStepEnd): void {
    this.waitEnd = end
  }

  /** Calls `fn` at once, and only watches its promise, so that traced steps settle in the same order as others. */
  runStep<V>(step: string, kind: StepKind, fn: () => Promise<V>): Promise<V> {
    if (!tracedKinds.includes(kind)) return fn()

    const wait = kind !== 'step' && this.wait?.step === step ? this.wait : undefined
    const call = this.tracing.call<JobStepEvent>({ type: 'step', job: this.job, step, wait }, fn)
    const end = (how: JobStepEnd): void => {
      this.openSteps.delete(call)
      call.end(how)
    }

    this.openSteps.add(call)
    const result = call.run() as Promise<V>
    result.then(
      () => end((wait && this.waitEnd) ?? { outcome: 'completed' }),
      (error: unknown) => end(this.stepEndOf(error)),
    )
    return result
  }

  end(end: JobProcessEnd): void {
    // The function of an abandoned step may never settle.
    for (const call of this.openSteps) call.end({ outcome: 'abandoned', error: this.attempt.interruption })
    this.openSteps.clear()

    const isSuspended = end.outcome === 'snoozed' && this.attempt.departure?.kind === 'wait'
    this.handler.end(isSuspended ? { ...end, wait: this.wait } : end)
  }

  private stepEndOf(error: unknown): JobStepEnd {
    const { interruption, isPaused } = this.attempt
    if (error instanceof StillWaiting) return { outcome: 'waiting' }
    if (isPaused) return { outcome: 'snoozed' }
    if (interruption === undefined) return { outcome: 'failed', error }

    return { outcome: isAttemptTimeout(interruption) ? 'failed' : 'stopped', error: interruption }
  }
}

/** Undefined in a browser, which has no async context. */
function captureContext(): InContext | undefined {
  const hooks = globalThis.process?.getBuiltinModule?.('node:async_hooks') as
    | { AsyncLocalStorage: { snapshot?(): InContext } }
    | undefined
  return hooks?.AsyncLocalStorage.snapshot?.()
}
