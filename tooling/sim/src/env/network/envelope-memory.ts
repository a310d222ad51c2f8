const chunkBytes = 65_536
/** Messages with more bytes than this get their own buffer instead of a part of the shared one. */
const maxSharedBytes = 4_096
const alignment = 8

/**
 * Memory for messages on their way. Many messages share one buffer, because a separate buffer would cost more than everything
 * else about a small message.
 */
export class EnvelopeMemory {
  private chunk = new ArrayBuffer(chunkBytes)
  private used = 0

  /** Returns `length` bytes, all 0, that no other message uses. */
  take(length: number): Uint8Array {
    if (length > maxSharedBytes) return new Uint8Array(length)

    if (this.used + length > chunkBytes) {
      this.chunk = new ArrayBuffer(chunkBytes)
      this.used = 0
    }

    const bytes = new Uint8Array(this.chunk, this.used, length)
    this.used += Math.ceil(length / alignment) * alignment
    return bytes
  }
}
