import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { jobsChannel, type JobsEvent } from './job-events.ts'
import type { Attributes } from './server-metrics.ts'

/** Queues that get series of their own. An application may create a queue for each customer, and a series never goes away. */
const maxQueues = 100

/** Stands for all further queues. It cannot be a path, which starts with a slash. */
const otherQueues = '(other queues)'

/** Subscribes to the attempts that the job workers of this process run. */
export class JobMetrics {
  private readonly record: (seconds: number, attributes: Attributes) => void
  private readonly queues = new Set<string>()
  private readonly listener = (event: unknown): void => this.measure(event as JobsEvent)

  /** @param record called once for each attempt, when it has ended. */
  constructor(record: (seconds: number, attributes: Attributes) => void) {
    this.record = record
    subscribe(jobsChannel, this.listener)
  }

  close(): void {
    unsubscribe(jobsChannel, this.listener)
  }

  private measure(event: JobsEvent): void {
    if (event.type !== 'process') return

    if (this.queues.size < maxQueues) this.queues.add(event.queue)
    const queue = this.queues.has(event.queue) ? event.queue : otherQueues

    event.onEnd(({ outcome, duration }) => {
      this.record(duration / 1_000, { 'copycat.resource.path': queue, 'copycat.job.outcome': outcome })
    })
  }
}
