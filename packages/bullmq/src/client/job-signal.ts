import { ready, readyTopic } from '../formats/queries.ts'
import { Presence } from './presence.ts'
import type { QueueConnection } from './queue-connection.ts'
import { Waits } from './waits.ts'

/**
 * Tells an idle worker when to ask for a job. It stores a state, the time from which the queue has a job (`readyAt`), instead of
 * counting notifications. So no interleaving of calls and events can lose a wake-up.
 */
export class JobSignal {
  readonly presence: Presence<number>
  private readonly connection: QueueConnection
  private readonly waits: Waits
  private readyAt = 0
  /** Number of updates of `readyAt`. `expectAnswer` uses it to detect an update that came during an operation. */
  private changes = 0
  private interruptions = 0

  constructor(connection: QueueConnection, name: string) {
    this.connection = connection
    this.waits = new Waits(connection.environment.context)
    this.presence = new Presence(connection, name, {
      type: ready,
      topic: readyTopic(connection.queue),
      onEvent: (readyAt) => this.change(readyAt),
      onGap: () => this.change(0),
    })
  }

  /**
   * Call this before an operation whose response contains `readyAt`. An event that arrives first is at least as new, so it wins.
   * @returns the function to call with the `readyAt` of the response.
   */
  expectAnswer(): (readyAt: number) => void {
    const { changes } = this
    return (readyAt) => {
      if (changes === this.changes) this.change(readyAt)
    }
  }

  /** @param isStopped whether the worker must get no jobs, even if the queue has some, as while the client drains. */
  async wait(timeout: number, isStopped: () => boolean): Promise<'ready' | 'timeout' | 'interrupted'> {
    const { context, now } = this.connection.environment
    const { interruptions } = this
    const deadline = context.monotonic() + timeout

    // Errors are ignored: without a subscription, the worker still polls for a job after each timeout.
    this.presence.begin().catch(() => undefined)

    while (interruptions === this.interruptions) {
      const untilReady = isStopped() ? Infinity : this.readyAt - now()
      if (untilReady <= 0) return 'ready'

      const untilDeadline = deadline - context.monotonic()
      if (untilDeadline <= 0) return 'timeout'

      await this.waits.sleep(Math.min(untilReady, untilDeadline))
    }

    return 'interrupted'
  }

  interrupt(): void {
    this.interruptions += 1
    this.waits.wakeAll()
  }

  private change(readyAt: number): void {
    this.readyAt = readyAt
    this.changes += 1
    this.waits.wakeAll()
  }
}
