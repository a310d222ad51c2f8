import type { Context } from '@copycat/utils'
import { FairQueue, TimeSlice } from '@copycat/utils/flow'

/** Milliseconds for which the connections of clients may handle frames in one turn of the event loop. */
const maxTurnMillis = 20

/** Milliseconds for which a connection may handle frames before it yields to other waiting connections. */
const maxSliceMillis = 5

/**
 * Shares the event loop among the clients of a server. When frames have used up the time of one turn, the remaining connections
 * wait for the next. They are then served round robin by client, so that a client with many connections or expensive requests
 * delays the others only a little.
 */
export class ConnectionScheduler {
  private readonly context: Pick<Context, 'monotonic' | 'nextTurn'>
  private readonly waiting = new FairQueue<string, () => void>()
  private readonly turn: TimeSlice
  /** Milliseconds of this event-loop turn that other connections used before the current connection began to handle frames. */
  private usedBefore = 0
  private isScheduled = false

  constructor(context: Pick<Context, 'monotonic' | 'nextTurn'>) {
    this.context = context
    this.turn = new TimeSlice(context, maxTurnMillis)
  }

  /**
   * Call this before a connection handles frames.
   * @returns false if it must {@link wait} for the next turn of the event loop.
   */
  begin(): boolean {
    this.schedule()
    if (this.turn.isOver) return false

    this.turn.resume()
    this.usedBefore = this.turn.usedMillis
    return true
  }

  /**
   * Call this after each handled frame.
   * @returns whether the connection's time slice is used up, so that it must {@link wait}.
   */
  isOver(): boolean {
    const { turn } = this
    if (turn.count() === undefined) return false
    return turn.isOver || (!this.waiting.isEmpty && turn.usedMillis - this.usedBefore >= maxSliceMillis)
  }

  /** Call this when the connection stops handling frames. */
  end(): void {
    this.turn.measure()
  }

  /** Calls `goOn` when it is the client's turn. */
  wait(client: string, goOn: () => void): void {
    this.waiting.push(client, goOn)
  }

  private schedule(): void {
    if (this.isScheduled) return

    this.isScheduled = true
    this.context.nextTurn(() => {
      this.isScheduled = false
      this.turn.reset()
      if (!this.waiting.isEmpty) this.serve()
    })
  }

  private serve(): void {
    this.schedule()
    // Each resumed connection handles at least one frame, so the waiting connections always make progress.
    for (const client of this.waiting.clients()) {
      if (this.turn.isOver) return
      this.waiting.shift(client)!()
    }
  }
}
