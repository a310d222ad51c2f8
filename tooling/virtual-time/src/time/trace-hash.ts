const sampledBytes = 64

/** A rolling 64-bit hash of everything that happens in a run. Two runs with equal hashes were identical. */
export class TraceHash {
  private high = 0x6c62272e
  private low = 0x07bb0142
  private count = 0

  /** Adds the low 53 bits of a number. */
  add(value: number): void {
    const upper = (value / 0x1_0000_0000) | 0
    this.low = Math.imul(this.low ^ (value | 0), 0x01000193) ^ (this.high >>> 7)
    this.high = Math.imul(this.high ^ upper ^ (this.low >>> 3), 0x85ebca6b)
    this.count += 1
  }

  /**
   * Adds the length and the first bytes. That is enough to tell messages apart, because a checksum of their contents is at the
   * start.
   */
  addBytes(bytes: Uint8Array): void {
    const end = Math.min(bytes.length, sampledBytes)
    for (let at = 0; at < end; at++) this.low = Math.imul(this.low ^ bytes[at]!, 0x01000193)
    this.add(bytes.length)
  }

  /** The number of added values and the hash, both in hexadecimal. */
  get digest(): string {
    return `${this.count.toString(16)}-${word(this.high)}${word(this.low)}`
  }
}

/** A 32-bit integer in hexadecimal. */
function word(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0')
}
