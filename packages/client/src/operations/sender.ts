import type { Connection } from '@copycat/transport'
import type { CopycatError, SessionId } from '@copycat/utils'
import { type Frame, maxFrameBytes } from './frame.ts'
import type { OperationQueue, PendingOperation } from './pending-operation.ts'
import { QueueLimit } from './queue-limit.ts'
import type { SenderEvents, SenderOptions } from './sender-ports.ts'

/** After this many operations were cancelled while they waited, the sender drops the frames that nobody waits for. */
const maxWithdrawn = 256

/**
 * What the senders of commands and of queries have in common: a bounded queue of frames, which are sent at the end of each turn
 * of the event loop.
 */
export abstract class Sender<Queued extends Frame> implements OperationQueue {
  protected readonly options: SenderOptions
  protected readonly events: SenderEvents
  protected readonly limit: QueueLimit
  protected session: SessionId = 0
  protected connection: Connection | undefined
  /** Frames that get no more operations and have not been sent. */
  protected ready: Queued[] = []
  protected readyBytes = 0
  /** Expected size of the next frame, from the size of the last one. */
  protected lastBytes = 1024
  protected waitingCount = 0
  /** If the server refused the last frame because of overload: that error, and the connection on which it came. */
  protected overload: { readonly error: CopycatError; readonly connection: Connection } | undefined
  private withdrawnCount = 0
  private scheduled = false

  constructor(options: SenderOptions, events: SenderEvents) {
    this.options = options
    this.events = events
    this.limit = new QueueLimit(options)
  }

  abstract get isAwaitingAnswers(): boolean
  /** Closes the frames that are still being filled, and queues them for sending. */
  protected abstract closeFrames(): void
  /** Sends as many ready frames as may be in flight. */
  protected abstract send(): void
  /** Sends the frames again that have no answer. */
  protected abstract sendAgain(connection: Connection): void

  /** Whether no operation is in flight or waits. */
  get isIdle(): boolean {
    return !this.isAwaitingAnswers && this.waitingCount === 0
  }

  /** Starts sending over `connection`: first resends the unanswered frames, then sends the queued ones. */
  resume(session: SessionId, connection: Connection): void {
    this.session = session
    this.connection = connection
    this.resetRate()
    this.sendAgain(connection)
    this.send()
  }

  /** Sends nothing until {@link resume}. */
  pause(): void {
    this.connection = undefined
    this.resetRate()
  }

  onWithdrawn(): void {
    this.waitingCount -= 1
    this.withdrawnCount += 1
    if (this.withdrawnCount >= maxWithdrawn && this.withdrawnCount >= this.waitingCount) this.sweep()
  }

  /**
   * @param openBytes size of the frame that the operation would join.
   * @throws {OverloadedError} when the queue is full.
   */
  protected admit(operation: PendingOperation, openBytes: number): void {
    if (this.withdrawnCount > 0 && this.readyBytes >= this.options.maxQueueBytes) this.sweep()
    if (this.connection === undefined) this.resetRate()
    this.limit.admit(operation, this.waitingCount, this.readyBytes + openBytes)
  }

  /** Counts an operation that has joined a frame, and sends it with the others of this turn. */
  protected scheduleSend(operation: PendingOperation): void {
    operation.queue = this
    this.waitingCount += 1
    if (this.scheduled) return

    this.scheduled = true
    this.options.context.nextTurn(() => {
      this.scheduled = false
      this.closeFrames()
      this.send()
    })
  }

  protected enqueue(frame: Queued): void {
    this.ready.push(frame)
    this.readyBytes += frame.bytes
    // A turn's last frame is only partly full, so only a much smaller one lowers the estimate.
    const bytes = Math.min(frame.bytes + 512, maxFrameBytes)
    if (bytes > this.lastBytes || 4 * bytes < this.lastBytes) this.lastBytes = bytes
  }

  /** Drops the waiting frames whose operations were all cancelled. */
  protected sweep(): void {
    this.withdrawnCount = 0
    this.ready = this.ready.filter((frame) => !frame.isAbandoned)
    this.readyBytes = this.ready.reduce((sum, { bytes }) => sum + bytes, 0)
  }

  /**
   * Discards the measured response rate, because the next server may be faster or slower. It is kept if the same server is still
   * overloaded.
   */
  private resetRate(): void {
    if (this.overload?.connection.isOpen !== true) this.limit.reset()
  }
}
