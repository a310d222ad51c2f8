import { encodeError, finishRecord, recordHeaderBytes, refuseRecord, writeRecordHeader } from '@copycat/protocol/wire'
import { type CopycatError, type SessionId, TimeoutError } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import type { Frame, FramedOperation } from './frame.ts'
import type { ClockReading } from '../clock-reading.ts'
import type { PendingOperation } from './pending-operation.ts'

/** Header bytes of a frame's first record, which alone carries the session's acknowledged sequence (8 bytes). */
export const firstHeaderBytes: number = recordHeaderBytes + 8

/** A frame of commands with its sequence numbers: from the first time that it is sent until all its commands are answered. */
export class NumberedFrame {
  /** Commands without an answer. Commands that were cancelled before the frame was first sent are not among them. */
  operations: readonly PendingOperation[]
  /** Sequence number of the first of {@link operations}; the others follow without a gap. */
  firstSequence: number
  /** Size of the unanswered commands in bytes, as counted against the send window. */
  bytes: number
  /** When the frame was sent for the first time. */
  readonly sentAt: ClockReading
  /** Number of requests in flight that carry this frame. A resend after a reconnect adds another. */
  outstanding = 0
  /** Number of requests that have carried this frame so far. */
  attempts = 0
  /** Whether the commands may be in the log: then nothing else may ever use their numbers. */
  mayBeLogged = false
  /** Handles the answers that arrived while an earlier frame had none. */
  earlyAnswers: (() => void)[] | undefined
  private readonly frame: Frame
  /** Where the records of {@link operations} are in the frame. */
  private places: readonly FramedOperation[]
  /** Whether the frame also holds records of commands that were cancelled before it was sent. */
  private readonly hasGaps: boolean
  /** Error records that are sent instead of failed commands. They only consume the sequence numbers. */
  private refusals: Map<FramedOperation, Uint8Array> | undefined
  /** Whether a server has refused the commands permanently. */
  isRefused = false

  /** @param live the frame's commands that were not cancelled; at least one. */
  constructor(frame: Frame, live: readonly FramedOperation[], firstSequence: number, sentAt: ClockReading) {
    this.frame = frame
    this.places = live
    this.operations = live.map(({ operation }) => operation)
    this.hasGaps = live.length < frame.operations.length
    this.firstSequence = firstSequence
    this.bytes = frame.bytes
    this.sentAt = sentAt
  }

  /** The position of the frame among those of its sender. */
  get order(): number {
    return this.frame.order
  }

  /**
   * Writes the session id and the sequence numbers into the command records.
   * @param acknowledgedSequence every result up to this sequence has reached the client.
   */
  writeHeaders(session: SessionId, acknowledgedSequence: number): void {
    const content = this.frame.memory
    const view = new DataView(content.buffer, content.byteOffset, content.length)
    const first = this.frame.operations[0]

    let sequence = this.firstSequence
    for (const place of this.places) {
      writeRecordHeader(view, place.start, session, sequence, place === first ? acknowledgedSequence : undefined)
      finishRecord(view, place.start, place.end)
      sequence += 1
    }
  }

  /** The records of {@link operations}, as they are sent. */
  records(): readonly Uint8Array[] {
    const content = this.frame.memory
    return this.hasGaps || this.refusals !== undefined
      ? this.places.map((place) => this.refusals?.get(place) ?? content.subarray(place.start, place.end))
      : [content.subarray(this.places[0]!.start, this.places.at(-1)!.end)]
  }

  /**
   * Removes the first `count` commands after a partial response.
   * @returns their size in bytes.
   */
  dropAnswered(count: number): number {
    const bytes = this.places[count]!.start - this.places[0]!.start
    this.firstSequence += count
    this.operations = this.operations.slice(count)
    this.places = this.places.slice(count)
    this.bytes -= bytes

    // The server applied the whole frame; the remaining results did not fit into its response.
    this.mayBeLogged = true
    return bytes
  }

  /** Called when every command has its result. */
  onAnswered(): void {
    // Only an answered request has certainly left. One that timed out may still be queued on its connection.
    if (this.attempts === 1) this.frame.free()
  }

  /** Replaces the commands with error records. The frame is still sent, so that the session's sequence numbers have no gap. */
  refuse(error: CopycatError): void {
    this.isRefused = true
    this.replace(this.places, error)
  }

  /**
   * Before a resend, replaces commands that their callers have cancelled with error records, like {@link refuse}. They then have
   * no effect, unless a leader has already logged them.
   */
  cancelAbandoned(): void {
    const abandoned = this.places.filter((place) => place.operation.isSettled && this.refusals?.has(place) !== true)
    if (abandoned.length === 0) return

    cover('numbered-frame.refuses-what-was-given-up')
    this.replace(abandoned, new TimeoutError('the client cancelled this command', { outcome: 'not-applied' }))
  }

  private replace(places: readonly FramedOperation[], error: CopycatError): void {
    const content = this.frame.memory
    const reason = encodeError(error)
    this.refusals ??= new Map()
    for (const place of places) this.refusals.set(place, refuseRecord(content, place.start, reason))
  }
}
