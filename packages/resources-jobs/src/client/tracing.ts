import type { ResourceContext } from '@copycat/core'
import type { Channel } from '@copycat/utils'
import { limits } from '../formats/fields.ts'
import type { JobInput } from '../formats/job-records.ts'
import type { Job } from '../job-types.ts'
import { type JobProcessEnd, type JobProcessEvent, type JobsAddEvent, jobsChannel } from '../jobs-channel.ts'
import { isText } from './job-options.ts'
import { optionalText } from './job-values.ts'

type AddEnd = Parameters<Parameters<JobsAddEvent['onEnd']>[0]>[0]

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

    const traceContext = isText(event.traceContext, limits.traceContextBytes) ? event.traceContext : ''
    return {
      inputs: inputs.map((input) =>
        input.spec.traceContext === '' ? { ...input, spec: { ...input.spec, traceContext } } : input,
      ),
      end: (end) => this.notify(callbacks, end),
    }
  }

  /**
   * Publishes a `process` event.
   * @returns `run`, which calls `handler` inside the subscribers' wrappers, and `end`, to call after.
   */
  process(
    job: Job<unknown>,
    handler: () => unknown,
  ): { readonly run: () => unknown; readonly end: (end: JobProcessEnd) => void } {
    const callbacks: ((end: JobProcessEnd) => void)[] = []
    let run = handler

    this.channel.publish({
      type: 'process',
      queue: this.context.path,
      job,
      wrap: (wrapper) => {
        const inner = run
        run = () => wrapper(inner)
      },
      onEnd: (callback) => void callbacks.push(callback),
    } satisfies JobProcessEvent)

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
