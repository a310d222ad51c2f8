import type { Address } from '../transport.ts'

/** The byte stream below the messages, but above TLS and other encryption. */
export interface Wire {
  /** Sends the bytes as they are, without framing. */
  write(bytes: Uint8Array): void
  /** Sets the callback for received chunks. Nothing writes to a chunk again. */
  onData(callback: (chunk: Uint8Array) => void): void
  /** Sets the callback for the end of the stream. It is called once, also when the stream breaks. */
  onEnd(callback: () => void): void
  /** Sends all written bytes, then ends the stream. */
  end(): void
  /** Ends the stream immediately. */
  destroy(): void
}

/** Opens byte streams to the transports, without their protocol. */
export interface WireAccess {
  /** Connects to an address of the setup's `server`, and sends nothing by itself. */
  dial(address: Address): Promise<Wire>
  /** Listens at an address to which the setup's `client` can connect. */
  listen(onWire: (wire: Wire) => void): Promise<WireListener>
}

/** A listener of {@link WireAccess}. */
export interface WireListener {
  readonly address: Address
  /** Stops listening and ends all accepted streams. */
  close(): Promise<void>
}
