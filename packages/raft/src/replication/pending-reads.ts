import type { Input } from '@copycat/consensus'
import type { Context, CopycatError } from '@copycat/utils'

/** Passes inputs to the consensus core, in order. */
interface InputQueue {
  step(input: Input): void
}

/** A read that waits until leadership is confirmed, and all entries committed before the read are applied. */
export interface PendingRead {
  ready(): void
  failed(error: CopycatError): void
}

/**
 * Reads that wait on the leader until it has confirmed its leadership (dissertation §6.4). The reads of one turn share one
 * request to the core, and the core serves all requests that arrive during a round with the next round.
 */
export class PendingReads {
  private readonly context: Context
  private readonly driver: InputQueue
  private waiting: { readonly request: number; readonly read: PendingRead }[] = []
  private lastRequest = 0
  private scheduled = false
  /** Whether a read of this event loop turn needs an immediate heartbeat round, instead of the next periodic one. */
  private isUrgent = false

  /** @param driver passes the `readRequest` to the core, which confirms leadership with a round of heartbeats. */
  constructor(context: Context, driver: InputQueue) {
    this.context = context
    this.driver = driver
  }

  /** @param mayWait whether the read can wait for the next heartbeat, which confirms leadership without extra messages. */
  add(read: PendingRead, mayWait: boolean = false): void {
    if (!mayWait) this.isUrgent = true

    if (!this.scheduled) {
      this.scheduled = true
      this.lastRequest += 1
      this.context.nextTurn(() => {
        const mayWait = !this.isUrgent
        this.scheduled = false
        this.isUrgent = false
        if (this.waiting.length > 0) this.driver.step({ type: 'readRequest', request: this.lastRequest, mayWait })
      })
    }

    this.waiting.push({ request: this.lastRequest, read })
  }

  /** Serves the reads whose request number is at most `through`. */
  serveThrough(through: number): void {
    let count = 0
    while (count < this.waiting.length && this.waiting[count]!.request <= through) count += 1

    const served = this.waiting.slice(0, count)
    this.waiting = this.waiting.slice(count)
    for (const { read } of served) read.ready()
  }

  failAll(error: CopycatError): void {
    const failed = this.waiting
    this.waiting = []
    for (const { read } of failed) read.failed(error)
  }
}
