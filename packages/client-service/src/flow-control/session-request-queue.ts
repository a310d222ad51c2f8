import type { Context } from '@copycat/utils'

/**
 * Queues the requests of one client that register, renew or end sessions. They cost the cluster much more than they cost the
 * client, and an overloaded cluster does not refuse them. So a server serves only some of each client at a time, and the others
 * wait.
 */
export class SessionRequestQueue {
  private readonly context: Pick<Context, 'nextTurn'>
  private readonly maxInFlight: number
  private readonly waiting = new Set<() => void>()
  private inFlight = 0
  private isScheduled = false

  /** @param maxInFlight how many requests a server serves, or forwards to the leader, at a time. */
  constructor(context: Pick<Context, 'nextTurn'>, maxInFlight: number) {
    this.context = context
    this.maxInFlight = maxInFlight
  }

  /** Whether a request can be served at once: then the caller calls {@link begin}, otherwise {@link wait}. */
  get hasRoom(): boolean {
    return this.inFlight < this.maxInFlight && this.waiting.size === 0
  }

  /** A request is served now. The caller must call {@link end} when it is answered. */
  begin(): void {
    this.inFlight += 1
  }

  /** Queues a request. `serve` is called when its turn comes, and must call {@link begin} unless the connection has closed. */
  wait(serve: () => void): void {
    this.waiting.add(serve)
  }

  /** Frees the places of `count` requests that were answered, or whose connection has closed. */
  end(count: number): void {
    this.inFlight -= count
    this.serveLater()
  }

  /** Serves waiting requests in the next turn. Thousands may wait and be answered at once, which would block this turn. */
  private serveLater(): void {
    if (this.isScheduled || this.waiting.size === 0 || this.inFlight >= this.maxInFlight) return

    this.isScheduled = true
    this.context.nextTurn(() => {
      this.isScheduled = false

      let room = this.maxInFlight - this.inFlight
      for (const serve of this.waiting) {
        if (room === 0) break
        room -= 1
        this.waiting.delete(serve)
        serve()
      }

      this.serveLater()
    })
  }
}
