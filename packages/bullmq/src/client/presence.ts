import type { EventType } from '@copycat/core'
import { type Listener, withoutAsyncContext } from '@copycat/utils'
import { Connect, Disconnect } from '../formats/commands.ts'
import type { QueueConnection } from './queue-connection.ts'

/** The events that a `Worker` or `QueueEvents` subscribes to, and its callbacks. */
export interface Interest<T> {
  readonly type: EventType<T>
  readonly topic: string
  readonly onEvent: (value: T) => void
  /** Called when events may have been missed, and once when the subscription has begun. */
  readonly onGap: () => void
}

/** An event subscription, plus an entry in the queue's client list (for `getWorkers`). Both are renewed in each new session. */
export class Presence<T> {
  /** Identifies the entry within its session. 0 until the subscription begins. */
  request = 0
  private readonly connection: QueueConnection
  private readonly name: string
  private readonly interest: Interest<T>
  private beginning: Promise<void> | undefined
  private subscription: Listener | undefined
  private hasEnded = false

  constructor(connection: QueueConnection, name: string, interest: Interest<T>) {
    this.connection = connection
    this.name = name
    this.interest = interest
  }

  /** Resolves when the cluster has the subscription. After a failure, the next call tries again. */
  begin(): Promise<void> {
    this.beginning ??= withoutAsyncContext(() => this.subscribe()).catch((error: unknown) => {
      this.beginning = undefined
      throw error
    })
    return this.beginning
  }

  /** Ends the subscription and removes the client list entry. Never rejects: the end of the session cleans up anyway. */
  async end(): Promise<void> {
    if (this.hasEnded) return

    this.hasEnded = true
    this.subscription?.close()

    if (this.request === 0) return
    const { connection, request } = this
    const port = (await connection.open())['~port']
    await port.submitRelease(new Disconnect({ queue: connection.queue, now: 0, request })).catch(() => undefined)
  }

  private async subscribe(): Promise<void> {
    const { type, topic, onEvent, onGap } = this.interest
    const port = (await this.connection.open())['~port']
    if (this.hasEnded) return

    this.request ||= port.nextRequest()
    const renew = (): void => {
      void this.connect()
      onGap()
    }

    const [subscription] = await Promise.all([port.subscribe(type, topic, onEvent, renew), this.connect()])
    this.subscription = subscription
    if (this.hasEnded) subscription.close()
    else onGap()
  }

  /** Adds the client list entry. Errors (read-only client, over quota) are ignored, because only `getWorkers` needs the entry. */
  private async connect(): Promise<void> {
    if (!this.hasEnded) await this.connection.send(Connect, { request: this.request, name: this.name }).catch(() => undefined)
  }
}
