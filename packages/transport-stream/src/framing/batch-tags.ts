import { FrameKind } from './frame.ts'
import { isSameDigest, type Mac } from '../mac.ts'

/** Size in bytes of a batch's authentication tag: the first half of an HMAC-SHA-256. The tag replaces the batch's checksum. */
export const tagBytes = 16

/** Offset of the first frame's `kind` byte in the authenticated bytes: after the batch length and the frame length. */
const kindOffset = 8

/**
 * Authenticates the batches of one direction of a connection, with a key from its handshake. A tag also covers the number of its
 * batch, so an attacker can neither repeat batches, nor leave some out, nor change their order.
 */
export class BatchTags {
  private readonly mac: Mac
  readonly #key: Uint8Array
  private readonly number = new Uint8Array(8)
  private readonly view = new DataView(this.number.buffer)
  /**
   * Sequence number for the MAC of pings and pongs. It is separate, because they overtake queued batches that are already signed.
   */
  private heartbeats = 0
  private others = 0

  constructor(mac: Mac, key: Uint8Array) {
    this.mac = mac
    this.#key = key
  }

  /**
   * Returns the tag of the next batch.
   * @param parts the batch without its tag. The first part has the first frame header.
   */
  next(parts: readonly Uint8Array[]): Uint8Array {
    const number = parts[0]![kindOffset]! >= FrameKind.ping ? this.heartbeats++ : this.others++
    this.view.setUint32(0, number, true)
    this.view.setUint32(4, number / 2 ** 32, true)
    return this.mac(this.#key, this.number, parts).subarray(0, tagBytes)
  }

  /** Whether the batch from `start` to `end` begins with the tag of the next batch. */
  isNext(bytes: Uint8Array, start: number, end: number): boolean {
    return isSameDigest(this.next([bytes.subarray(start + tagBytes, end)]), bytes.subarray(start, start + tagBytes))
  }
}
