import type { CloseReason, Parts } from '@copycat/transport'
import type { ByteStream } from '@copycat/transport-stream'
import { freeBytes, joinBytes, withoutAsyncContext } from '@copycat/utils'

/** One end of a `MessageChannel`. (The name `MessagePort` is a type only with the types of browsers.) */
export type ThreadPort = InstanceType<typeof MessagePort>

/**
 * The flow-control window: bytes that may be sent before the other thread acknowledges them. They count as sent, like bytes in a
 * socket's buffer.
 */
const windowBytes = 262_144

/** A message on the port: data, an acknowledgement with a number of bytes read, or a control signal. */
type PortMessage = Uint8Array | number | 'end' | 'refused'

/**
 * A MessagePort as a byte stream. The receiver confirms what it has read, because nothing else limits its queue.
 */
export class PortByteStream implements ByteStream {
  readonly remoteAddress: string
  readonly copiesBytes: boolean = true
  /** Whether the other side has reported that the address has no listener. */
  isRefused = false
  /** Whether the other thread has ended, or never received its end of the channel. */
  isLost = false
  private readonly port: ThreadPort
  private unacknowledged = 0
  private isFull = false
  private isPaused = false
  private isClosing = false
  private isClosed = false
  private inbox: PortMessage[] = []
  private error: Error | undefined
  private dataCallback: ((chunk: Uint8Array) => void) | undefined
  private drainCallback: (() => void) | undefined
  private closeCallback: ((reason: CloseReason) => void) | undefined

  /** @param port belongs to this stream from now on. */
  constructor(port: ThreadPort, remoteAddress: string) {
    this.port = port
    this.remoteAddress = remoteAddress
    // A port that arrived in a message inherits the async context of the port that delivered it. Do not pass that on.
    port.on('message', (message: PortMessage) => withoutAsyncContext(() => this.receive(message)))
    port.on('close', () => withoutAsyncContext(() => this.onPortClosed()))
  }

  /** Tells the other side that the address has no listener. */
  static refuse(port: ThreadPort): void {
    port.postMessage('refused' satisfies PortMessage)
    port.close()
  }

  get queuedBytes(): number {
    return Math.max(0, this.unacknowledged - windowBytes)
  }

  write(parts: Parts): boolean {
    if (this.isClosing) return true

    const bytes = joinBytes(parts)
    this.unacknowledged += bytes.length

    // Transferring the buffer would detach it, with the price that `freeBytes` only pays under load.
    this.post(bytes)
    freeBytes(bytes)

    this.isFull = this.unacknowledged >= windowBytes
    return !this.isFull
  }

  onDrain(callback: () => void): void {
    this.drainCallback = callback
  }

  onData(callback: (chunk: Uint8Array) => void): void {
    this.dataCallback = callback
  }

  pause(): void {
    this.isPaused = true
  }

  resume(): void {
    this.isPaused = false
    this.read()
  }

  onClose(callback: (reason: CloseReason) => void): void {
    this.closeCallback = callback
  }

  end(): void {
    if (this.isClosing) return

    this.isClosing = true
    this.post('end')
  }

  destroy(error?: Error): void {
    this.error ??= error
    this.isClosing = true
    this.inbox = []
    this.port.close()
  }

  private post(message: PortMessage): void {
    this.port.postMessage(message)
  }

  private receive(message: PortMessage): void {
    if (typeof message === 'number') {
      this.onAcknowledged(message)
      return
    }

    this.inbox.push(message)
    this.read()
  }

  private onAcknowledged(bytes: number): void {
    this.unacknowledged -= bytes
    if (!this.isFull || this.unacknowledged > windowBytes / 2) return

    this.isFull = false
    this.drainCallback?.()
  }

  private read(): void {
    while (!this.isPaused && this.inbox.length > 0) {
      const message = this.inbox.shift()
      if (message instanceof Uint8Array) {
        if (!this.isClosed) this.post(message.length)
        this.dataCallback?.(message)
      } else {
        this.isRefused = message === 'refused'
        this.isClosing = true
        this.notifyClose({})
        this.port.close()
      }
    }

    if (this.isClosed && !this.isPaused) this.onThreadEnded()
  }

  /** Called when the port is closed: by this side, by the other side, or because the other thread has ended. */
  private onPortClosed(): void {
    this.isClosed = true
    this.unacknowledged = 0
    if (!this.isPaused) this.onThreadEnded()
  }

  private onThreadEnded(): void {
    const { error } = this
    if (error === undefined && this.isClosing) this.notifyClose({})
    else {
      this.isLost = error === undefined
      this.notifyClose({ error: error ?? new Error('the other thread has exited') })
    }
  }

  private notifyClose(reason: CloseReason): void {
    const callback = this.closeCallback
    this.closeCallback = undefined
    callback?.(reason)
  }
}
