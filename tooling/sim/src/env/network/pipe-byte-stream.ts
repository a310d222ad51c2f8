import type { CloseReason, Parts } from '@copycat/transport'
import type { ByteStream } from '@copycat/transport-stream'
import type { SimContext } from '@copycat-tooling/virtual-time/scheduler'
import type { Fabric } from './fabric.ts'
import type { Packet } from './packet.ts'
import type { StreamFaults } from './stream-faults.ts'
import type { WireEnd } from './wire.ts'

/** `write` returns false when this many bytes are queued, like that of a Node.js socket. */
const queuedBytesHigh = 16_384

/** Bytes on their way. */
class Chunk implements Packet {
  readonly size: number
  arrivesAt = 0
  private readonly bytes: Uint8Array
  private readonly to: WireEnd

  constructor(to: WireEnd, bytes: Uint8Array) {
    this.to = to
    this.bytes = bytes
    this.size = bytes.length
  }

  arrive(): void {
    this.to.onChunk?.(this.bytes)
  }

  // Nothing to do when a chunk is lost: the sender learns of it when the connection ends.
  lost(): void {}
}

/** A socket over a simulated wire. It has a flow-control window, chunks of any size, and the faults of {@link StreamFaults}. */
export class PipeByteStream implements ByteStream {
  readonly remoteAddress: string
  readonly copiesBytes: boolean = true
  queuedBytes = 0
  private readonly fabric: Fabric
  private readonly context: SimContext
  private readonly wireEnd: WireEnd
  private readonly faults: StreamFaults
  private readonly windowBytes: number
  private outbox: Uint8Array[] = []
  private inbox: Uint8Array[] = []
  private inFlightBytes = 0
  private needsDrain = false
  private isPaused = false
  private isStuck = false
  private isClosing = false
  private hasSentEnd = false
  private hasHeardEnd = false
  private isDestroyed = false
  private dataCallback: ((chunk: Uint8Array) => void) | undefined
  private drainCallback: (() => void) | undefined
  private closeCallback: ((reason: CloseReason) => void) | undefined
  private readonly endedCallbacks: (() => void)[] = []

  /** @param end the end of the wire that belongs to `context`. */
  constructor(fabric: Fabric, context: SimContext, end: WireEnd, remoteAddress: string) {
    this.fabric = fabric
    this.context = context
    this.wireEnd = end
    this.remoteAddress = remoteAddress
    this.faults = fabric.streamFaults()
    this.windowBytes = this.faults.windowBytes()

    end.onChunk = (chunk) => this.handleChunk(chunk)
    end.onAcknowledged = (bytes) => this.handleAcknowledgement(bytes)
    end.onEnd = () => {
      this.hasHeardEnd = true
      this.read()
    }

    end.onReset = () => {
      const error = Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' })
      this.handleClose({ error })
      this.handleDestroy()
    }
  }

  write(parts: Parts): boolean {
    this.checkAlive()
    for (const part of parts) {
      if (part.length === 0) continue
      this.outbox.push(part)
      this.queuedBytes += part.length
    }

    this.pump()
    if (this.queuedBytes < queuedBytesHigh) return true

    this.needsDrain = true
    return false
  }

  onDrain(callback: () => void): void {
    this.drainCallback = callback
  }

  onData(callback: (chunk: Uint8Array) => void): void {
    this.dataCallback = callback
  }

  onClose(callback: (reason: CloseReason) => void): void {
    this.closeCallback = callback
  }

  /** For the transport: sets a callback for the end of this side. Called at once if it has ended already. */
  onEnded(callback: () => void): void {
    if (this.isDestroyed) callback()
    else this.endedCallbacks.push(callback)
  }

  pause(): void {
    this.isPaused = true
  }

  resume(): void {
    this.checkAlive()
    this.isPaused = false
    this.context.nextTurn(() => this.read())
  }

  end(): void {
    this.checkAlive()
    this.isClosing = true
    this.pump()
  }

  destroy(error?: Error): void {
    this.checkAlive()
    if (this.isDestroyed) return

    if ((error as { code?: string } | undefined)?.code === 'COPYCAT_TRANSPORT_HEARTBEAT') this.fabric.counts.heartbeatsMissed += 1
    if ((error as { code?: string } | undefined)?.code === 'COPYCAT_TRANSPORT_OVERFLOW') this.fabric.counts.overflows += 1

    // An operating system also resets a connection when a socket is closed before all its bytes were read.
    if (this.inbox.length > 0) this.wireEnd.reset()
    else this.sendEnd()
    this.handleDestroy()
  }

  private checkAlive(): void {
    this.context.process.checkAlive(this.context.life)
  }

  /** Sends as many bytes as the window allows. */
  private pump(): void {
    while (this.queuedBytes > 0 && this.inFlightBytes < this.windowBytes && !this.isDestroyed) {
      const chunk = this.take(this.faults.chunkBytes(Math.min(this.queuedBytes, this.windowBytes - this.inFlightBytes)))
      this.inFlightBytes += chunk.length
      this.wireEnd.send(new Chunk(this.wireEnd.peer, this.faults.corrupt(chunk)))
      if (this.faults.separates()) this.wireEnd.lane.separate()
    }
    if (this.isClosing && this.queuedBytes === 0) this.sendEnd()
  }

  /** Copies the next `count` bytes out of the queue. The receiver may keep the copy, and the sender may reuse its buffers. */
  private take(count: number): Uint8Array {
    this.queuedBytes -= count
    const chunk = new Uint8Array(count)

    let at = 0
    while (at < count) {
      const piece = this.outbox.shift()!
      const used = Math.min(piece.length, count - at)
      chunk.set(used === piece.length ? piece : piece.subarray(0, used), at)
      if (used < piece.length) this.outbox.unshift(piece.subarray(used))
      at += used
    }

    return chunk
  }

  private handleAcknowledgement(bytes: number): void {
    this.inFlightBytes -= bytes

    // Send again only when half of the flow-control window is free, like TCP. Otherwise chunks would get smaller and smaller.
    if (this.inFlightBytes <= this.windowBytes / 2) this.pump()
    if (!this.needsDrain || this.queuedBytes > 0 || this.isDestroyed) return

    this.needsDrain = false
    this.drainCallback?.()
  }

  private handleChunk(chunk: Uint8Array): void {
    this.inbox.push(chunk)
    const stuckMicros = this.isStuck ? 0 : this.faults.stuckMicros()
    if (stuckMicros > 0) {
      this.isStuck = true
      this.context.process.after(stuckMicros, 'io', () => {
        this.isStuck = false
        this.read()
      })
    }

    this.read()
  }

  /** Delivers the received bytes and allows the other side to send as many more. */
  private read(): void {
    let takenBytes = 0
    while (!this.isPaused && !this.isStuck && !this.isDestroyed && this.inbox.length > 0) {
      const chunk = this.inbox.shift()!
      takenBytes += chunk.length
      this.note(chunk)
      this.dataCallback?.(chunk)
    }
    if (this.isDestroyed) return

    if (takenBytes > 0) this.wireEnd.acknowledge(takenBytes)
    if (!this.hasHeardEnd || this.isPaused || this.isStuck || this.inbox.length > 0) return

    this.handleClose({})
    if (!this.isGone) this.destroy()
  }

  /** Whether this stream was destroyed meanwhile, for example by its close callback. */
  private get isGone(): boolean {
    return this.isDestroyed
  }

  private note(chunk: Uint8Array): void {
    const { scheduler } = this.fabric
    scheduler.trace.add(this.context.checksum(chunk))
    scheduler.trace.add((this.wireEnd.peer.context?.process.number ?? 0) * 65_536 + this.context.process.number)
    this.fabric.tell(this.wireEnd.peer, 'bytes', chunk.length)
  }

  private sendEnd(): void {
    if (this.hasSentEnd) return
    this.hasSentEnd = true
    this.wireEnd.sendEnd()
  }

  private handleClose(reason: CloseReason): void {
    const callback = this.closeCallback
    this.closeCallback = undefined
    callback?.(reason)
  }

  private handleDestroy(): void {
    if (this.isDestroyed) return

    this.isDestroyed = true
    this.outbox = []
    this.queuedBytes = 0
    this.wireEnd.forget()
    this.fabric.tell(this.wireEnd, 'close', 0)
    for (const callback of this.endedCallbacks) callback()
  }
}
