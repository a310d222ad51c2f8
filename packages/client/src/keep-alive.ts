import {
  decodeKeepAliveResponse,
  decodeResponse,
  encodeKeepAliveRequest,
  type KeepAliveRequest,
  type KeepAliveResponse,
  MessageType,
} from '@copycat/protocol/wire'
import type { Connection } from '@copycat/transport'
import { type Context, type Listener, listenerOf, type Timer } from '@copycat/utils'
import { buggify, cover } from '@copycat/utils/instruments'
import { type ClockReading, readClocks } from './clock-reading.ts'

/** An acknowledged keep-alive. */
export interface Renewal {
  readonly answer: KeepAliveResponse
  /** When the request was sent. The session is renewed from this moment, not from the arrival of the answer. */
  readonly sentAt: ClockReading
}

/**
 * Sends one keep-alive.
 * @throws (rejects) the error of the server, or {TransportError}.
 */
export async function renewSession(
  connection: Connection,
  request: KeepAliveRequest,
  timeout: number,
  context: Context,
): Promise<Renewal> {
  const sentAt = readClocks(context)
  const response = await connection.request(MessageType.keepAlive, [encodeKeepAliveRequest(request)], { timeout })
  return { answer: decodeKeepAliveResponse(decodeResponse(response)), sentAt }
}

/** Milliseconds between two keep-alives of a client that holds nothing. Two may be lost before the session is in danger. */
export function keepAliveIntervalOf(sessionTimeout: number): number {
  return sessionTimeout / 3
}

/** What a {@link KeepAlive} asks of the session's owner. */
export interface KeepAlivePorts {
  /** Milliseconds since the last acknowledged message was sent. Acknowledged commands renew the session too. */
  age(): number
  /** Whether there are events to acknowledge, even if the session needs no renewal yet. */
  hasUnacknowledged(): boolean
  /** Sends a keep-alive if a server is connected. Resolves when it was answered or has failed; never rejects. */
  send(): Promise<void>
}

/**
 * Schedules the keep-alives of a session: sends one when nothing else has renewed the session for an interval, and never two at
 * once.
 */
export class KeepAlive {
  private readonly context: Context
  private readonly sessionTimeout: number
  private readonly ports: KeepAlivePorts
  private timer: Timer | undefined
  private timerAt = Infinity
  private holds = 0
  private isSending = false
  private isStopped = false

  /** @param sessionTimeout in milliseconds. */
  constructor(context: Context, sessionTimeout: number, ports: KeepAlivePorts) {
    this.context = context
    this.sessionTimeout = sessionTimeout
    this.ports = ports
  }

  private get interval(): number {
    return this.holds > 0 ? this.sessionTimeout / 10 : keepAliveIntervalOf(this.sessionTimeout)
  }

  /** The monotonic time at which to check whether a keep-alive is needed. */
  private get dueAt(): number {
    const wait = Math.max(this.interval - this.ports.age(), this.interval / 10)
    return this.context.monotonic() + wait
  }

  /** Renews more often until the result is closed, because a stall can only use up what is left of the lease. */
  addHold(): Listener {
    this.holds += 1
    if (this.holds === 1 && this.dueAt < this.timerAt) this.start()

    return listenerOf(() => {
      this.holds -= 1
    })
  }

  start(): void {
    this.timer?.cancel()
    // The next keep-alive is scheduled when this one is answered.
    if (this.isStopped || this.isSending) return

    this.timerAt = this.dueAt
    this.timer = this.context.timer(this.timerAt, () => {
      if (this.ports.age() >= this.interval || this.ports.hasUnacknowledged() || buggify('keep-alive.early')) this.sendNow()
      this.start()
    })
  }

  /** Sends a keep-alive now, unless one is in flight. */
  sendNow(): void {
    if (this.isStopped || this.isSending) return

    cover('keep-alive.sent')
    this.isSending = true
    void this.ports.send().then(() => {
      this.isSending = false
      this.start()
    })
  }

  stop(): void {
    this.isStopped = true
    this.timer?.cancel()
  }
}
