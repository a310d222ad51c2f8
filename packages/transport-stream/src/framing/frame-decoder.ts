import { TransportError } from '@copycat/transport'
import { freeBytes } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { type BatchTags, tagBytes } from './batch-tags.ts'
import { maxBatchBytes, batchHeaderBytes, FrameKind, frameHeaderBytes } from './frame.ts'
import type { Checksum } from './frame.ts'

/** Handles a frame. `body` is a view to which nothing writes again. */
export type FrameSink = (kind: FrameKind, type: number, correlation: number, body: Uint8Array) => void

/**
 * Up to this size, the buffer of a batch is allocated at once. A larger buffer grows while bytes arrive, because the announced
 * length may be false.
 */
const partialBytesAtOnce = 32_768

/**
 * A peer that has sent some bytes of a batch is trusted for this many times as much, up to `maxTrustedBytes`. A batch of ordinary
 * size then needs one array, and not a series of ever larger ones.
 */
const trustFactor = 32
const maxTrustedBytes = 512 * 1024

/** The frames from `offset` to `end` of a batch. */
interface Batch {
  readonly bytes: Uint8Array
  readonly view: DataView
  readonly offset: number
  readonly end: number
}

/**
 * Splits a byte stream with chunks of any size into batches, checks their checksums, and splits them into frames. The frames of a
 * batch that lies in one chunk are views of that chunk. Only a batch that is spread over several chunks is copied.
 */
export class FrameDecoder {
  private readonly checksum: Checksum
  private tags: BatchTags | undefined
  /** Size of the header of a batch. Its last four bytes are the length. */
  #headerBytes = batchHeaderBytes
  private readonly maxFrameBytes: number
  private readonly maxBatchBytes: number
  private readonly sink: FrameSink
  private readonly header = new Uint8Array(tagBytes + 4)
  readonly #headerView = new DataView(this.header.buffer)
  /** The bytes of an incomplete batch. While its header is incomplete, they are in `header`. */
  #partial: Uint8Array | undefined
  #partialLength = 0
  /** Length of the batch in `partial`, including its header. */
  #partialTotal = 0
  #stopped = false
  private paused = false
  /** Input that {@link pause} has held back: the remaining frames of a batch, and the rest of a chunk. */
  private undelivered: Batch | undefined
  private rest: Uint8Array | undefined
  /** Number of frames so far. */
  frames = 0

  /** @param maxFrameBytes largest body that is accepted. It is checked before memory is allocated. */
  constructor(checksum: Checksum, maxFrameBytes: number, sink: FrameSink) {
    this.checksum = checksum
    this.maxFrameBytes = maxFrameBytes
    this.maxBatchBytes = Math.max(maxBatchBytes, frameHeaderBytes + maxFrameBytes)
    this.sink = sink
  }

  /** Number of received bytes of an incomplete batch. */
  get partialBytes(): number {
    return this.#partialLength
  }

  /** The size that the frames of the incomplete batch will have, or 0 if no header has announced one. */
  get announcedBytes(): number {
    return this.#partial === undefined ? 0 : this.#partialTotal - this.#headerBytes
  }

  /** Bytes of memory allocated for the incomplete batch. */
  get heldBytes(): number {
    return this.#partial?.length ?? 0
  }

  get isPaused(): boolean {
    return this.paused
  }

  /** Switches from CRC checksums to MAC tags for all batches. Call it before the first batch. */
  useTags(tags: BatchTags): void {
    this.tags = tags
    this.#headerBytes = tagBytes + 4
  }

  /** Drops everything from now on, also the rest of the current batch. */
  stop(): void {
    this.#stopped = true
    this.#partial = undefined
    this.#partialLength = 0
    this.undelivered = undefined
    this.rest = undefined
  }

  /** Call this from the sink to hold back further frames until {@link resume}. Do not call {@link decode} meanwhile. */
  pause(): void {
    this.paused = true
  }

  /**
   * Delivers what a pause has held back, up to the next pause.
   * @throws {TransportError} like {@link decode}.
   */
  resume(): void {
    const { undelivered, rest } = this
    this.paused = false
    this.undelivered = undefined
    this.rest = undefined

    if (undelivered !== undefined) this.#deliverFrames(undelivered)
    if (rest === undefined || this.#stopped) return

    if (this.paused) this.rest = rest
    else this.decode(rest)
  }

  /**
   * Decodes the next chunk and delivers the frames of all batches that are then complete.
   * @returns whether the whole chunk was copied, so that nothing refers to it.
   * @throws {TransportError} `…_FRAME_TOO_LARGE` or `…_FRAME_INVALID`. The rest of the stream cannot be decoded then.
   */
  decode(chunk: Uint8Array): boolean {
    const copiedBytes = this.#partialLength === 0 ? 0 : this.#continuePartial(chunk)
    if (copiedBytes === chunk.length || this.#stopped) return true

    let offset = copiedBytes
    const view = new DataView(chunk.buffer, chunk.byteOffset, chunk.byteLength)
    while (!this.#stopped && !this.paused && chunk.length - offset >= this.#headerBytes) {
      const total = this.#checkBatchHeader(view, offset)
      if (chunk.length - offset < total) break
      this.deliver(chunk, view, offset, offset + total)
      offset += total
    }
    if (offset === chunk.length || this.#stopped) return false

    if (this.paused) this.rest = chunk.subarray(offset)
    else this.#continuePartial(chunk.subarray(offset))
    return offset === copiedBytes && this.rest === undefined
  }

  /**
   * Adds the bytes of `chunk` that the incomplete batch needs.
   * @returns the number of these bytes.
   */
  #continuePartial(chunk: Uint8Array): number {
    let offset = 0
    if (this.#partialLength < this.#headerBytes) {
      cover('frame-decoder.header-in-pieces')
      offset = Math.min(this.#headerBytes - this.#partialLength, chunk.length)
      this.header.set(offset === chunk.length ? chunk : chunk.subarray(0, offset), this.#partialLength)
      this.#partialLength += offset
      if (this.#partialLength < this.#headerBytes) return offset

      this.#partialTotal = this.#checkBatchHeader(this.#headerView, 0)
      this.#partial = new Uint8Array(this.#capacityFor(Math.min(chunk.length, partialBytesAtOnce)))
      this.#partial.set(this.header.subarray(0, this.#headerBytes))
    }

    const added = Math.min(this.#partialTotal - this.#partialLength, chunk.length - offset)
    if (added > 0) {
      this.reserve(this.#partialLength + added).set(chunk.subarray(offset, offset + added), this.#partialLength)
      this.#partialLength += added
    }

    if (this.#partialLength === this.#partialTotal) this.#deliverPartial()
    return offset + added
  }

  private reserve(length: number): Uint8Array {
    let buffer = this.#partial!
    if (buffer.length < length) {
      buffer = new Uint8Array(this.#capacityFor(length, Math.max(buffer.length * 2, length)))
      buffer.set(this.#partial!.subarray(0, this.#partialLength))
      freeBytes(this.#partial!)
      this.#partial = buffer
    }
    return buffer
  }

  #capacityFor(arrivedBytes: number, leastBytes: number = partialBytesAtOnce): number {
    const trustedBytes = Math.min(trustFactor * arrivedBytes, maxTrustedBytes)
    return Math.min(this.#partialTotal, Math.max(leastBytes, trustedBytes))
  }

  #deliverPartial(): void {
    const batch = this.#partial!
    this.#partial = undefined
    this.#partialLength = 0
    this.deliver(batch, new DataView(batch.buffer, batch.byteOffset, batch.byteLength), 0, this.#partialTotal)
  }

  /**
   * Checks the header of the batch at `offset`.
   * @returns the length of the batch, including the header.
   */
  #checkBatchHeader(view: DataView, offset: number): number {
    const length = view.getUint32(offset + this.#headerBytes - 4, true)
    if (length > this.maxBatchBytes) {
      throw new TransportError(
        'COPYCAT_TRANSPORT_FRAME_TOO_LARGE',
        `the peer announced frames of ${length} bytes, more than ${this.maxBatchBytes}`,
      )
    }
    if (length < frameHeaderBytes) {
      throw new TransportError(
        'COPYCAT_TRANSPORT_FRAME_INVALID',
        `the peer announced frames of ${length} bytes, which is too short for a frame`,
      )
    }

    return this.#headerBytes + length
  }

  /** Delivers the frames of the batch from `start` to `end`. */
  private deliver(bytes: Uint8Array, view: DataView, start: number, end: number): void {
    if (this.tags?.isNext(bytes, start, end) === false)
      throw new TransportError(
        'COPYCAT_TRANSPORT_FRAME_INVALID',
        'frames have an invalid authentication tag: they were corrupted or forged in transit',
      )
    if (this.tags === undefined && this.checksum(bytes.subarray(start + 4, end), 0) !== view.getUint32(start, true)) {
      cover('frame-decoder.wrong-checksum')
      throw new TransportError('COPYCAT_TRANSPORT_FRAME_INVALID', 'the peer sent frames with an invalid checksum')
    }

    this.#deliverFrames({ bytes, view, offset: start + this.#headerBytes, end })
  }

  #deliverFrames({ bytes, view, offset: start, end }: Batch): void {
    const { sink } = this
    for (let offset = start; offset < end && !this.#stopped;) {
      if (this.paused) {
        this.undelivered = { bytes, view, offset, end }
        return
      }

      const bodyOffset = offset + frameHeaderBytes
      const next = bodyOffset + this.#checkFrameHeader(view, offset, end)
      this.frames += 1
      sink(
        view.getUint8(offset + 4) as FrameKind,
        view.getUint16(offset + 6, true),
        view.getUint32(offset + 8, true),
        bytes.subarray(bodyOffset, next),
      )
      offset = next
    }
  }

  /**
   * Checks the header of the frame at `offset`, which must end at or before `end`.
   * @returns the length of its body.
   */
  #checkFrameHeader(view: DataView, offset: number, end: number): number {
    const room = end - offset - frameHeaderBytes
    const length = room < 0 ? 0 : view.getUint32(offset, true)
    if (length > room || room < 0)
      throw new TransportError('COPYCAT_TRANSPORT_FRAME_INVALID', 'the peer sent a frame that is longer than its batch')
    if (length > this.maxFrameBytes) {
      throw new TransportError(
        'COPYCAT_TRANSPORT_FRAME_TOO_LARGE',
        `the peer sent a frame of ${length} bytes, more than ${this.maxFrameBytes}`,
      )
    }

    const kind = view.getUint8(offset + 4)
    if (kind < FrameKind.request || kind > FrameKind.pong || view.getUint8(offset + 5) !== 0) {
      throw new TransportError('COPYCAT_TRANSPORT_FRAME_INVALID', `the peer sent a frame of unknown kind ${kind}`)
    }
    return length
  }
}
