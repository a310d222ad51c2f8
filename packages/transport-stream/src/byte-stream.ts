import type { CloseReason, Parts } from '@copycat/transport'

/**
 * A duplex stream of bytes without message boundaries, for example a socket, a WebSocket or a simulated pipe. The framing of this
 * package needs nothing else.
 *
 * Each `on…` method is called only once. Never invoke a callback synchronously from `write`, or from the method that sets it.
 * Deliver each chunk as a plain `Uint8Array`, because the `slice` of a `Buffer` doesn't copy, and include those that arrived
 * before `onData` was called. Call the `onClose` callback only after all data. If the stream has no backpressure, you must track
 * `queuedBytes` yourself.
 */
export interface ByteStream {
  /** The peer's `host:port`, or a few words about it. Without secrets, only a peer with a loopback address gets in. */
  readonly remoteAddress: string
  /**
   * Set this if the stream shares no memory: it is done with written parts once they have left `queuedBytes`, and never touches
   * a chunk that it has delivered. The connection then frees large buffers early, which saves garbage collections.
   * @default false
   */
  readonly copiesBytes?: boolean
  /**
   * Queues bytes. The parts must not change afterwards.
   * @returns false when too much is queued: wait for `onDrain`.
   */
  write(parts: Parts): boolean
  /** Bytes that are queued here and were not yet given to the operating system. */
  readonly queuedBytes: number
  /** Sets the callback for when the queue has room again after {@link write} returned false. */
  onDrain(callback: () => void): void
  /** Sets the callback for received chunks of any size. A chunk may be kept, because nothing writes to it again. */
  onData(callback: (chunk: Uint8Array) => void): void
  /** Stops delivering chunks until {@link resume}, which slows down the peer. */
  pause(): void
  /** Delivers chunks again after {@link pause}. */
  resume(): void
  /** Called once when the stream has ended in either direction, or failed. */
  onClose(callback: (reason: CloseReason) => void): void
  /** Sends all queued bytes, then ends the stream. */
  end(): void
  /** Ends the stream immediately and drops all queued bytes. */
  destroy(error?: Error): void
}
