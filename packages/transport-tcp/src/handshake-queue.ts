import type { Socket } from 'node:net'
import type { Context } from '@copycat/utils'

/** Answering the hello of a TLS handshake takes about a millisecond of processor time. */
export const handshakesPerTurn = 16

/** The most handshakes that have started, but whose hello is still unanswered. */
export const maxUnanswered = 64

/** The answer to a hello is longer, because it has a certificate. A request to repeat the hello is shorter. */
const minAnswerBytes = 300

/**
 * Spreads a burst of TLS handshakes over several turns of the event loop, so that heartbeats and the application run in between.
 * The limit on pending handshakes bounds the queue.
 */
export class HandshakeQueue {
  private readonly context: Pick<Context, 'nextTurn'>
  private readonly start: (socket: Socket) => void
  private readonly waiting = new Set<Socket>()
  /** The latest handshakes that have started and not ended, oldest first. */
  private readonly running = new Set<Socket>()
  private startedInTurn = 0

  constructor(context: Pick<Context, 'nextTurn'>, start: (socket: Socket) => void) {
    this.context = context
    this.start = start
  }

  /** Starts the socket's handshake now or in a later turn. */
  add(socket: Socket): void {
    this.waiting.add(socket)
    socket.once('close', () => this.remove(socket))
    this.startWaiting()
  }

  /** Call this when the socket's handshake is complete. */
  remove(socket: Socket): void {
    this.waiting.delete(socket)
    this.running.delete(socket)
  }

  private startWaiting(): void {
    for (const socket of this.waiting) {
      if (this.startedInTurn === handshakesPerTurn) return
      if (this.startedInTurn === 0) this.context.nextTurn(() => this.beginTurn())
      this.startedInTurn += 1

      this.makeRoom()
      this.waiting.delete(socket)
      this.running.add(socket)
      this.start(socket)
    }
  }

  /**
   * A handshake cannot be paused once it has started. So without this limit, a peer could hold back the end of a thousand hellos
   * and then complete them all in one turn.
   */
  private makeRoom(): void {
    const [oldest] = this.running
    if (oldest === undefined || this.running.size < maxUnanswered) return

    this.running.delete(oldest)
    // Bun and Deno do not count what TLS writes to a socket, so every hello would seem unanswered there.
    const isCounted = !('bun' in process.versions || 'deno' in process.versions)
    if (isCounted && oldest.bytesWritten < minAnswerBytes) oldest.destroy()
  }

  private beginTurn(): void {
    this.startedInTurn = 0
    this.startWaiting()
  }
}
