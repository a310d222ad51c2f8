import type { OperationClient, ResourceContext } from '@copycat/core'
import type { Channel } from '@copycat/utils'
import { limits } from '../formats/fields.ts'
import type { JobInput } from '../formats/job-records.ts'
import {
  type DefinedCommandEvent,
  type JobProcessEvent,
  type JobsAddEvent,
  jobsChannel,
  type JobSendEvent,
  type JobStepEvent,
} from '../jobs-channel.ts'
import { isText } from './job-options.ts'
import { optionalText } from './job-values.ts'

type EndOf<Event extends { onEnd(callback: never): void }> = Parameters<Parameters<Event['onEnd']>[0]>[0]

type AddEnd = EndOf<JobsAddEvent>

/** A function inside the subscribers' wrappers. Call `end` after it. Only the first such call counts. */
export interface TracedCall<End> {
  readonly run: () => unknown
  readonly end: (end: End) => void
}

/** The trace context for a command of a definition that uses a queue. */
export function commandTraceContext(client: OperationClient): string | undefined {
  const channel = client.channel(jobsChannel)
  if (!channel.hasSubscribers) return undefined

  const event: DefinedCommandEvent = { type: 'command', traceContext: undefined }
  channel.publish(event)
  return storable(event.traceContext)
}

/** Gives a trace context to the jobs that have none. */
export function withTraceContext(inputs: readonly JobInput[], given: string | undefined): readonly JobInput[] {
  const traceContext = storable(given)
  if (traceContext === undefined) return inputs

  return inputs.map((input) => (input.spec.traceContext === '' ? { ...input, spec: { ...input.spec, traceContext } } : input))
}

/** Undefined if the context is empty, too long or no text, because tracing must never fail a call. */
export function storable(traceContext: string | undefined): string | undefined {
  return isText(traceContext, limits.traceContextBytes) ? optionalText(traceContext) : undefined
}

/** Publishes the events of one queue on `jobsChannel`. Call its methods only while it {@link isEnabled}. */
export class Tracing {
  private readonly context: ResourceContext
  private readonly channel: Channel

  constructor(context: ResourceContext) {
    this.context = context
    this.channel = context.client.channel(jobsChannel)
  }

  get isEnabled(): boolean {
    return this.channel.hasSubscribers
  }

  /**
   * Publishes an `add` event.
   * @returns the jobs with their trace context, and `end`, to call when the `add` call has settled.
   */
  add(inputs: readonly JobInput[]): { readonly inputs: readonly JobInput[]; readonly end: (end: AddEnd) => void } {
    const callbacks: ((end: AddEnd) => void)[] = []
    const event: JobsAddEvent = {
      type: 'add',
      queue: this.context.path,
      names: inputs.map(({ spec }) => optionalText(spec.name)),
      traceContext: undefined,
      onEnd: (callback) => void callbacks.push(callback),
    }
    this.channel.publish(event)

    return { inputs: withTraceContext(inputs, event.traceContext), end: (end) => this.notify(callbacks, end) }
  }

  /**
   * Publishes a `send` event.
   * @returns the message's trace context, and `end`, to call when the `send` call has settled.
   */
  send(name: string): { readonly traceContext: string | undefined; readonly end: (end: EndOf<JobSendEvent>) => void } {
    const callbacks: ((end: EndOf<JobSendEvent>) => void)[] = []
    const event: JobSendEvent = {
      type: 'send',
      queue: this.context.path,
      name,
      traceContext: undefined,
      onEnd: (callback) => void callbacks.push(callback),
    }
    this.channel.publish(event)

    return { traceContext: event.traceContext, end: (end) => this.notify(callbacks, end) }
  }

  /** Publishes the event of a handler or a step, whose function is `fn`. */
  call<Event extends JobProcessEvent | JobStepEvent>(
    fields: Omit<Event, 'queue' | 'wrap' | 'onEnd'>,
    fn: () => unknown,
  ): TracedCall<EndOf<Event>> {
    const callbacks: ((end: EndOf<Event>) => void)[] = []
    let run = fn

    this.channel.publish({
      ...fields,
      queue: this.context.path,
      wrap: (wrapper: (run: () => unknown) => unknown) => {
        const inner = run
        run = () => wrapper(inner)
      },
      onEnd: (callback: (end: EndOf<Event>) => void) => void callbacks.push(callback),
    })

    return { run, end: (end) => this.notify(callbacks, end) }
  }

  /** Calls each callback once. Errors are only logged, because a bug in a tracing subscriber must not affect the job. */
  private notify<End>(callbacks: ((end: End) => void)[], end: End): void {
    for (const callback of callbacks.splice(0)) {
      try {
        callback(end)
      } catch (error) {
        this.context.logger.error(`a subscriber to the channel '${jobsChannel}' threw an error`, error)
      }
    }
  }
}
