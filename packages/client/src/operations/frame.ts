import { HeapBuffer } from '@copycat/buffer'
import { ConfigurationError, CopycatError, freeBytes } from '@copycat/utils'
import type { PendingOperation } from './pending-operation.ts'

/** A frame (one request with a batch of operations) is closed at this size. A single operation may be larger. */
export const maxFrameBytes: number = 256 * 1024

/**
 * A frame is closed at this many operations. The response resolves all of them in one turn of the event loop, so the limit bounds
 * how long the callers' continuations block it.
 */
const maxFrameCount = 512

/** Largest single operation that a buffer can take, in bytes. */
const maxBufferBytes = 64 * 1024 * 1024

/** Placeholder bytes for the header, which is written when the frame is sent. */
const padding = new Uint8Array(64)

/** An operation and the position of its bytes in the frame. */
export interface FramedOperation {
  readonly operation: PendingOperation
  readonly start: number
  readonly end: number
}

/**
 * A batch of encoded operations, submitted in one turn of the event loop and sent as one request. They are kept until all are
 * settled, so that they can be sent again.
 */
export class Frame {
  readonly operations: FramedOperation[] = []
  /** Position of the frame among those of its sender. Only commands use it. */
  readonly order: number
  private readonly out: HeapBuffer

  /** @param capacity expected size in bytes; growing beyond it costs a copy. */
  constructor(capacity = 1024, order = 0) {
    this.order = order
    this.out = HeapBuffer.allocate(capacity, maxBufferBytes)
  }

  get bytes(): number {
    return this.out.position
  }

  /**
   * Whether the frame has reached its count limit, or another operation like its last one would exceed its size. Finding that out
   * by writing it would double the buffer.
   */
  get isFull(): boolean {
    const last = this.operations.at(-1)
    const nextBytes = last === undefined ? 0 : last.end - last.start
    return this.bytes + nextBytes > maxFrameBytes || this.operations.length >= maxFrameCount
  }

  /**
   * Encodes one more operation.
   * @throws what `write` throws; the frame is unchanged then.
   */
  add(operation: PendingOperation, headerBytes: number, write: (out: HeapBuffer) => void, maxSize: number): void {
    const { position: start, bytes: memory } = this.out
    try {
      this.out.writeBytes(padding.subarray(0, headerBytes))
      write(this.out)

      const size = this.out.position - start - headerBytes
      if (size > maxSize) throw tooLargeError(String(size), maxSize)
    } catch (error) {
      this.out.position = start
      throw CopycatError.is(error, 'COPYCAT_BUFFER_OVERFLOW') ? tooLargeError(`over ${maxBufferBytes - start}`, maxSize) : error
    }

    if (this.out.bytes.buffer !== memory.buffer) freeBytes(memory)
    this.operations.push({ operation, start, end: this.out.position })
  }

  /**
   * Moves the last operation into a frame of its own.
   * @param headerBytes bytes of the operation's header in this frame (`here`) and in the new frame (`there`).
   */
  takeLast(headerBytes: { readonly here: number; readonly there: number }): Frame {
    const { operation, start, end } = this.operations.pop()!
    const frame = new Frame(headerBytes.there + end - start, this.order + 1)
    frame.add(
      operation,
      headerBytes.there,
      (out) => out.writeBytes(this.out.bytes.subarray(start + headerBytes.here, end)),
      Infinity,
    )

    this.out.position = start
    return frame
  }

  /** Whether all its operations are settled, so that nobody waits for an answer. */
  get isAbandoned(): boolean {
    return this.operations.every(({ operation }) => operation.isSettled)
  }

  /** The encoded operations, followed by unused bytes. */
  get memory(): Uint8Array {
    return this.out.bytes
  }

  /** The encoded operations: a view, not a copy. */
  content(): Uint8Array {
    return this.out.bytes.subarray(0, this.out.position)
  }

  /** Frees the encoded operations. No transport may still hold them. */
  free(): void {
    freeBytes(this.out.bytes)
  }
}

export function tooLargeError(size: string, maxSize: number): ConfigurationError {
  const message =
    `this call's data is ${size} bytes, but the limit is ${maxSize}: `
    + 'send less, store large data elsewhere, or raise maxEntrySize on both the client and the cluster'
  return new ConfigurationError('maxEntrySize', maxSize, `must be at least the ${size} bytes of this operation`, message)
}
