import { OverloadedError } from '@copycat/protocol'
import type { Context } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import type { PendingOperation } from './pending-operation.ts'

/** A server's response rate is measured over this many milliseconds. */
const rateWindow = 500

/** The `provisional` list is purged of settled operations when it exceeds twice the queue length plus this many entries. */
const provisionalSlack = 1_000

/** This fraction of `maxInFlight` may always be queued, so that a short server pause does not fail a client with little load. */
const spared = 1 / 4

/** The client options that a {@link QueueLimit} uses. */
export interface QueueLimitOptions {
  readonly context: Pick<Context, 'monotonic'>
  readonly maxQueueSize: number
  readonly maxQueueBytes: number
  readonly maxQueueDelay: number
  readonly maxInFlight: number
}

/**
 * Limits the queue to what the server can answer within `maxQueueDelay` at its current rate, and to `maxQueueSize`. With only a
 * fixed length, the queue could hold minutes of work for a slow server, and later calls would wait for it long after the
 * overload has ended.
 *
 * While disconnected there is no rate, so only `maxQueueSize` applies. Operations beyond the previous server's limit are then
 * admitted provisionally: if the next server is just as slow, they are rejected after all.
 */
export class QueueLimit {
  private readonly options: QueueLimitOptions
  private max: number
  /**
   * Start of the current measurement. Undefined while the queue is empty, because the application then sets the rate, not the
   * server.
   */
  private since: number | undefined
  private answers = 0
  /** Answers per millisecond in the previous measurement. The limit uses the higher of two rates, to ignore one short pause. */
  private lastRate = 0
  /** The limit computed from the previous server's rate. It applies until the next server's rate is known. */
  private maxLast = Infinity
  /** Operations admitted while at least {@link maxLast} were queued, oldest first. */
  private provisional: PendingOperation[] = []

  constructor(options: QueueLimitOptions) {
    this.options = options
    this.max = options.maxQueueSize
  }

  /**
   * Admits one more operation to the queue.
   * @throws {OverloadedError} when the queue is full: `waiting` operations of `bytes` bytes wait already.
   */
  admit(operation: PendingOperation, waiting: number, bytes: number): void {
    const { maxQueueSize, maxQueueBytes, maxQueueDelay } = this.options
    // The queue has emptied since, through responses or cancellations.
    if (waiting === 0) this.forget()

    if (bytes >= maxQueueBytes)
      throw new OverloadedError(`the queue is full: ${bytes} bytes of operations are waiting (at most ${maxQueueBytes})`)
    if (waiting < this.max) {
      if (waiting >= this.maxLast) this.admitProvisionally(operation, waiting)
      return
    }

    if (this.max === maxQueueSize) throw new OverloadedError(`the queue is full: ${maxQueueSize} operations are waiting`)
    cover('queue-limit.too-slow')
    throw new OverloadedError(
      `the server is too slow: ${waiting} operations are waiting, more than it can answer in ${maxQueueDelay} ms`,
    )
  }

  /** `count` operations were answered, and `waiting` others still wait. */
  recordAnswers(count: number, waiting: number): void {
    if (waiting === 0) {
      this.forget()
      return
    }

    const now = this.options.context.monotonic()
    if (this.since === undefined) {
      this.since = now
      return
    }

    this.answers += count
    const elapsed = now - this.since
    if (elapsed < rateWindow) return

    const { maxQueueSize, maxQueueDelay, maxInFlight } = this.options
    const pace = this.answers / elapsed
    const answerable = Math.max(pace, this.lastRate) * maxQueueDelay
    const allowed = Math.ceil(Math.max(maxInFlight * spared, answerable))
    this.max = Math.min(maxQueueSize, allowed)

    this.lastRate = pace
    this.since = now
    this.answers = 0
    this.shed(waiting)
  }

  private admitProvisionally(operation: PendingOperation, waiting: number): void {
    // Purge the list: during a long outage, most provisionally admitted operations time out or are cancelled.
    if (this.provisional.length >= 2 * waiting + provisionalSlack) this.provisional = this.provisional.filter(isWaiting)
    this.provisional.push(operation)
  }

  /** The queue is empty: earlier measurements say nothing about the next operations. */
  private forget(): void {
    if (this.since !== undefined) this.reset()
    if (this.maxLast !== Infinity) this.clearProvisional()
  }

  private clearProvisional(): void {
    this.maxLast = Infinity
    this.provisional = []
  }

  /**
   * Rejects provisional operations until the queue is within the limit. The oldest go first, because their callers have waited
   * longest and newer calls are then served sooner.
   */
  private shed(waiting: number): void {
    const { provisional } = this
    let excess = waiting - this.max
    this.clearProvisional()

    for (const operation of provisional) {
      if (excess <= 0) return
      if (!isWaiting(operation)) continue

      cover('queue-limit.shed')
      excess -= 1
      operation.reject(
        new OverloadedError(
          `the server is too slow: more operations are waiting than it can answer in ${this.options.maxQueueDelay} ms`,
        ),
      )
    }
  }

  /** Discards the measured rate, because the server has changed or the queue is empty. */
  reset(): void {
    if (this.max < this.options.maxQueueSize) this.maxLast = this.max
    this.max = this.options.maxQueueSize
    this.since = undefined
    this.answers = 0
    this.lastRate = 0
  }
}

function isWaiting({ queue, isSettled }: PendingOperation): boolean {
  return queue !== undefined && !isSettled
}
