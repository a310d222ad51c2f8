import {
  type CloseReason,
  type Connection,
  type MessageHandler,
  type Parts,
  type RequestOptions,
  TransportError,
} from '@copycat/transport'
import type { ByteStream } from '../../src/byte-stream.ts'
import { FrameKind } from '../../src/framing/frame.ts'
import { FastContext } from './fast-context.ts'
import { ForwardingConnection } from './forwarding-connection.ts'
import { FrameTap } from './frame-tap.ts'
import type { Tap, TappedFrame } from './frame-tap.ts'
import type { Breakage } from './pipe-transport.ts'

/** A transport with one bug, and the case that must find it. */
export interface BrokenTransport {
  readonly what: string
  readonly caught: string
  readonly breakage: Breakage
}

/** Accepts every checksum. */
class TrustingContext extends FastContext {
  override checksum(): number {
    return 0
  }
}

/** All bugs, each with the name of the case that must find it. */
export const brokenTransports: readonly BrokenTransport[] = [
  {
    what: 'does not say who has connected',
    caught: 'the accepting end knows that a member has connected',
    breakage: { authentication: undefined },
  },
  {
    what: 'takes every peer for a client',
    caught: 'the accepting end knows that a member has connected',
    breakage: { authentication: { secrets: [], withoutSecret: { role: 'client', name: '' } } },
  },
  {
    what: 'has a low limit for messages',
    caught: 'both ends accept messages of 16 MiB',
    breakage: { limits: { maxFrameBytes: 65_536 } },
  },
  {
    what: 'reorders',
    caught: 'messages and requests arrive in the order of sending',
    breakage: tapped(swapping),
  },
  {
    what: 'loses',
    caught: 'a thousand messages arrive once each',
    breakage: tapped(() => everyFortieth(() => [])),
  },
  {
    what: 'duplicates',
    caught: 'a thousand messages arrive once each',
    breakage: tapped(() => everyFortieth((frame) => [frame, frame])),
  },
  {
    what: 'answers twice',
    caught: 'a thousand pending requests settle, each once and with its own response',
    breakage: tapped(() => answeringTwice),
  },
  {
    what: 'mixes directions',
    caught: 'both directions work at the same time, without being mixed up',
    breakage: wrapped((below) => new MixingConnection(below)),
  },
  {
    what: 'ignores close',
    caught: 'close notifies both sides once, without an error',
    breakage: wrapped((below) => new DeafConnection(below)),
  },
  {
    what: 'drops queued messages at close',
    caught: 'messages that were sent before close arrive before the end',
    breakage: wrapped((below, stream) => new HastyConnection(below, stream)),
  },
  {
    what: 'drops back-pressure',
    caught: 'send returns false when more than a mebibyte is queued, and onDrain reports space again',
    breakage: wrapped((below) => new CarelessConnection(below)),
  },
  {
    what: 'queues without a limit',
    caught: 'a sender that ignores back-pressure is disconnected',
    breakage: { limits: { maxFrameBytes: 64 * 1024 * 1024 } },
  },
  {
    what: 'reuses its memory',
    caught: 'received bytes can be kept, because nothing writes to them again',
    breakage: wrapped((below) => new ReusingConnection(below)),
  },
  {
    what: 'corrupts large messages',
    caught: 'messages from 0 bytes to a mebibyte arrive unchanged',
    breakage: tapped(() => spoilingLarge),
  },
  {
    what: 'never times out',
    caught: 'a request without a response fails after its timeout, with an unknown outcome',
    breakage: wrapped((below) => new PatientConnection(below)),
  },
  {
    what: 'never settles requests at the end',
    caught: 'pending requests fail on both sides at the end, with an unknown outcome',
    breakage: wrapped((below) => new LossyConnection(below)),
  },
  {
    what: 'reports an unknown outcome as not applied',
    caught: 'a request without a response fails after its timeout, with an unknown outcome',
    breakage: wrapped((below) => new LyingConnection(below)),
  },
  {
    what: 'reports the end twice',
    caught: 'close notifies both sides once, without an error',
    breakage: wrapped((below) => new RepeatingConnection(below)),
  },
  {
    what: 'closes the connection when a handler throws',
    caught: 'a handler that throws fails its request and nothing else',
    breakage: wrapped((below) => new FragileConnection(below)),
  },
  {
    what: 'does not notice damage',
    caught: 'a message with a flipped bit reaches no handler and ends the connection',
    breakage: { context: new TrustingContext() },
  },
  {
    what: 'does not notice silence',
    caught: 'both sides notice when the other one vanishes, and pending requests settle',
    breakage: { limits: { heartbeatInterval: Infinity } },
  },
  {
    what: 'waits forever for silent clients',
    caught: 'a peer that sends nothing is disconnected',
    breakage: { limits: { handshakeTimeout: Infinity } },
  },
]

function tapped(tap: () => Tap): Breakage {
  return { stream: (stream) => new FrameTap(stream, tap()) }
}

function wrapped(connection: (below: Connection, stream: ByteStream) => Connection): Breakage {
  return { connection }
}

/** Delays one-way messages until the next frame has passed. */
function swapping(): Tap {
  let held: TappedFrame | undefined
  return (frame) => {
    const before = held
    held = undefined
    if (before !== undefined) return [frame, before]
    if (frame.kind !== FrameKind.message) return [frame]

    held = frame
    return []
  }
}

function everyFortieth(act: Tap): Tap {
  let count = 0
  return (frame) => (frame.kind === FrameKind.message && ++count % 40 === 0 ? act(frame) : [frame])
}

function answeringTwice(frame: TappedFrame): TappedFrame[] {
  return frame.kind === FrameKind.response ? [frame, { ...frame, correlation: frame.correlation + 1 }] : [frame]
}

function spoilingLarge(frame: TappedFrame): TappedFrame[] {
  // The response stays unchanged: if both were corrupted in the same way, the result would be correct again.
  if (frame.body.length <= 65_536 || frame.kind === FrameKind.response) return [frame]
  return [{ ...frame, body: frame.body.with(40_000, frame.body[40_000]! ^ 1) }]
}

/** Sometimes delivers a message to its own handler. */
class MixingConnection extends ForwardingConnection {
  private readonly own = new Map<number, MessageHandler>()
  private count = 0

  override handle(type: number, handler: MessageHandler): void {
    this.own.set(type, handler)
    super.handle(type, handler)
  }

  override send(type: number, parts: Parts): boolean {
    const handler = this.own.get(type)
    if (handler === undefined || ++this.count % 10 !== 0) return super.send(type, parts)

    handler(new Uint8Array(parts[0]!), undefined)
    return true
  }
}

class DeafConnection extends ForwardingConnection {
  override close(): void {}
}

class HastyConnection extends ForwardingConnection {
  private readonly stream: ByteStream

  constructor(below: Connection, stream: ByteStream) {
    super(below)
    this.stream = stream
  }

  override close(): void {
    this.stream.destroy()
  }
}

class CarelessConnection extends ForwardingConnection {
  override send(type: number, parts: Parts): boolean {
    super.send(type, parts)
    return this.isOpen
  }
}

class PatientConnection extends ForwardingConnection {
  override request(type: number, parts: Parts): Promise<Uint8Array> {
    return super.request(type, parts, { timeout: Infinity })
  }
}

class LossyConnection extends ForwardingConnection {
  override request(type: number, parts: Parts, options: RequestOptions): Promise<Uint8Array> {
    return new Promise((resolve) => {
      super.request(type, parts, options).then(resolve, () => {})
    })
  }
}

class LyingConnection extends ForwardingConnection {
  override async request(type: number, parts: Parts, options: RequestOptions): Promise<Uint8Array> {
    try {
      return await super.request(type, parts, options)
    } catch (error) {
      throw new TransportError((error as TransportError).code, 'nothing has happened', { outcome: 'not-applied' })
    }
  }
}

class RepeatingConnection extends ForwardingConnection {
  override onClose(callback: (reason: CloseReason) => void): void {
    super.onClose((reason) => {
      callback(reason)
      callback(reason)
    })
  }
}

/** Overwrites the bytes of a message after the handler has returned. */
class ReusingConnection extends ForwardingConnection {
  override handle(type: number, handler: MessageHandler): void {
    super.handle(type, (body, respond) => {
      handler(body, respond)
      body.fill(0xa5)
    })
  }
}

class FragileConnection extends ForwardingConnection {
  override handle(type: number, handler: MessageHandler): void {
    super.handle(type, (body, respond) => {
      try {
        handler(body, respond)
      } catch {
        this.close()
      }
    })
  }
}
