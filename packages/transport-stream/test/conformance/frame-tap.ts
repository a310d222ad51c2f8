import type { CloseReason, Parts } from '@copycat/transport'
import { checksumTable } from '@copycat/utils'
import type { ByteStream } from '../../src/byte-stream.ts'
import type { FrameKind } from '../../src/framing/frame.ts'
import { FrameDecoder } from '../../src/framing/frame-decoder.ts'
import { OutgoingFrames } from '../../src/framing/outgoing-frames.ts'
import { prefaceBytes } from '../../src/handshake/preface.ts'
import { joined } from '../pipe.ts'

/** A frame that is about to be sent. */
export interface TappedFrame {
  readonly kind: FrameKind
  readonly type: number
  readonly correlation: number
  readonly body: Uint8Array
}

/** Returns the frames that are sent instead of a frame. */
export type Tap = (frame: TappedFrame) => readonly TappedFrame[]

/** Forwards all calls to another stream. */
export class ForwardingStream implements ByteStream {
  protected readonly below: ByteStream

  constructor(below: ByteStream) {
    this.below = below
  }

  get remoteAddress(): string {
    return this.below.remoteAddress
  }

  get queuedBytes(): number {
    return this.below.queuedBytes
  }

  write(parts: Parts): boolean {
    return this.below.write(parts)
  }

  onDrain(callback: () => void): void {
    this.below.onDrain(callback)
  }

  onData(callback: (chunk: Uint8Array) => void): void {
    this.below.onData(callback)
  }

  pause(): void {
    this.below.pause()
  }

  resume(): void {
    this.below.resume()
  }

  onClose(callback: (reason: CloseReason) => void): void {
    this.below.onClose(callback)
  }

  end(): void {
    this.below.end()
  }

  destroy(error?: Error): void {
    this.below.destroy(error)
  }
}

/** Changes sent frames. It calculates their checksums again, so that the receiver does not notice. */
export class FrameTap extends ForwardingStream {
  private readonly outgoing = new OutgoingFrames(checksumTable)
  private readonly decoder: FrameDecoder
  private prefaceLeft = prefaceBytes

  constructor(below: ByteStream, tap: Tap) {
    super(below)
    this.decoder = new FrameDecoder(checksumTable, 0x7fffffff, (kind, type, correlation, body) => {
      for (const frame of tap({ kind, type, correlation, body: body.slice() })) {
        this.outgoing.add(frame.kind, frame.type, frame.correlation, [frame.body], frame.body.length)
      }
    })
  }

  override write(parts: Parts): boolean {
    const bytes = joined(parts)
    const preface = bytes.subarray(0, this.prefaceLeft)
    this.prefaceLeft -= preface.length
    this.decoder.decode(bytes.subarray(preface.length))

    const pieces = [preface, ...this.outgoing.take(Infinity)].filter(({ length }) => length > 0)
    return pieces.length === 0 || super.write(pieces)
  }
}
