import {
  decodeKeepAliveResponse,
  decodeResponse,
  encodeKeepAliveRequest,
  type KeepAliveRequest,
  type KeepAliveResponse,
  MessageType,
} from '@copycat/protocol/wire'
import type { Connection } from '@copycat/transport'
import type { Context, Timer } from '@copycat/utils'
import { buggify, cover } from '@copycat/utils/instruments'
import { type ClockReading, instantOf } from './clock-reading.ts'

/** An acknowledged keep-alive. */
export interface Renewal {
  readonly answer: KeepAliveResponse
  /** When the request was sent. The session is renewed from this moment, not from the arrival of the answer. */
  readonly sentAt: ClockReading
}

/** Sends one keep-alive. @throws (rejects) the error of the server, or {TransportError}. */
export async function renewSession(
  connection: Connection,
  request: KeepAliveRequest,
  timeout: number,
  context: Context,
): Promise<Renewal> {
  const sentAt = instantOf(context)
  const response = await connection.request(MessageType.keepAlive, [encodeKeepAliveRequest(request)], { timeout })
  return { answer: decodeKeepAliveResponse(decodeResponse(response)), sentAt }
}

/** Milliseconds between two keep-alives. Two may be lost before the session is in danger. */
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
  private readonly interval: number
  private readonly ports: KeepAlivePorts
  private timer: Timer | undefined
  private isSending = false
  private isStopped = false

  /** @param interval milliseconds, from {@link keepAliveIntervalOf}. */
  constructor(context: Context, interval: number, ports: KeepAlivePorts) {
    this.context = context
    this.interval = interval
    this.ports = ports
  }

  start(): void {
    this.timer?.cancel()
    // The next keep-alive is scheduled when this one is answered.
    if (this.isStopped || this.isSending) return
    const wait = Math.max(this.interval - this.ports.age(), this.interval / 10)
    this.timer = this.context.timer(this.context.monotonic() + wait, () => {
      if (this.ports.age() >= this.interval || this.ports.hasUnacknowledged() || buggify('keep-alive.early')) this.now()
      this.start()
    })
  }

  /** Sends a keep-alive now, unless one is in flight. */
  now(): void {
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
