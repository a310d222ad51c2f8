/** Keeps the messages that a WebSocket delivers between its `open` event and the call of `ByteStream.onData`. */
export class EarlyChunks {
  private callback: ((chunk: Uint8Array) => void) | undefined
  private readonly chunks: Uint8Array[] = []

  push(chunk: Uint8Array): void {
    if (this.callback === undefined || this.chunks.length > 0) this.chunks.push(chunk)
    else this.callback(chunk)
  }

  /** Delivers the early chunks right after this call has returned, and later ones as they arrive. */
  deliverTo(callback: (chunk: Uint8Array) => void): void {
    this.callback = callback
    queueMicrotask(() => {
      for (const chunk of this.chunks.splice(0)) callback(chunk)
    })
  }
}
