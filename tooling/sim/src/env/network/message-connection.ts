import { TransportError } from '@copycat/transport'
import type { CloseReason, Parts, PeerIdentity } from '@copycat/transport'
import { BaseConnection, FrameKind, queuedBytesHigh, maxQueuedBytesOf } from '@copycat/transport-stream'
import { closeTimeout, Heartbeat } from '@copycat/transport-stream/test/white-box'
import type { SimContext } from '@copycat-tooling/virtual-time/scheduler'
import type { Fabric } from './fabric.ts'
import { Envelope } from './envelope.ts'
import type { EnvelopeContent, EnvelopeKind } from './envelope.ts'
import type { Carrier, ChaoticLink } from './raft-chaos.ts'
import type { WireEnd } from './wire.ts'

const noBytes: Uint8Array = new Uint8Array()

const envelopeKinds = new Map(Object.entries(FrameKind).map(([name, kind]) => [kind, name as EnvelopeKind]))

// The control messages of a connection, which carry no payload.
const ping: EnvelopeContent = { kind: 'ping', type: 0, correlation: 0, bytes: noBytes }
const pong: EnvelopeContent = { kind: 'pong', type: 0, correlation: 0, bytes: noBytes }
const end: EnvelopeContent = { kind: 'end', type: 0, correlation: 0, bytes: noBytes }

/**
 * A connection that carries whole messages. It behaves like the stream codec but costs much less.
 *
 *     open --close()--> closing --the peer's end, or a timeout--> closed
 *       \______________________failure, or the peer's end____________/
 */
export class MessageConnection extends BaseConnection implements Carrier {
  readonly remoteAddress: string
  /** Simulated processes are trusted. */
  readonly identity: PeerIdentity = { role: 'member', name: '' }
  private readonly fabric: Fabric
  declare protected readonly context: SimContext
  private readonly end: WireEnd
  private readonly heartbeat = new Heartbeat()
  /** Faults of one-way messages; undefined when there are none. */
  private readonly chaoticLink: ChaoticLink | undefined
  private takenWhileClosing = 0
  private readonly onLost = (envelope: Envelope): void => this.tell(envelope, 'dropped')

  /** @param end the end of the wire that belongs to `context`. */
  constructor(fabric: Fabric, context: SimContext, end: WireEnd, remoteAddress: string) {
    super(context, context.logger)
    this.fabric = fabric
    this.end = end
    this.remoteAddress = remoteAddress
    this.chaoticLink = fabric.chaos.link(end.host, end.peer.host)

    end.onEnvelope = (envelope) => this.receive(envelope)
    end.onReset = () => this.finish({ error: new TransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', 'the connection broke') })
    end.onAcknowledged = () => this.handleDrain()

    end.lane.onTaken = () => {
      if (this.wantsDrain && this.hasRoom && !end.peer.isGone) end.peer.acknowledge(0)
    }
    this.phaseDeadline = context.monotonic() + fabric.options.limits.heartbeatInterval
    this.armTimer()
  }

  get maxMessageBytes(): number {
    return this.fabric.options.limits.maxFrameBytes
  }

  close(): void {
    this.checkAlive()
    if (this.state !== 'open') return

    this.end.send(this.envelope(end))
    this.beginClosing()
    this.phaseDeadline = this.context.monotonic() + closeTimeout
    this.armTimer()
  }

  // The `Carrier` methods, through which `RaftChaos` delivers a message in order, late or not at all.

  inOrder(type: number, bytes: Uint8Array): void {
    if (this.state === 'open') this.post({ kind: 'message', type, correlation: 0, bytes })
  }

  late(type: number, bytes: Uint8Array, micros: number): void {
    const envelope = this.envelope({ kind: 'message', type, correlation: 0, bytes })
    const { link } = this.end.lane
    this.end.peer.context?.process.after(link.drawLatency() + micros, 'io', () => {
      if (link.isBlocked) envelope.lost()
      else envelope.arrive()
    })
  }

  drop(type: number, bytes: Uint8Array): void {
    this.envelope({ kind: 'message', type, correlation: 0, bytes }).lost()
  }

  protected get hasRoom(): boolean {
    return this.end.lane.bytes <= queuedBytesHigh
  }

  protected override checkAlive(): void {
    this.context.process.checkAlive(this.context.life)
  }

  protected queue(kind: FrameKind, type: number, correlation: number, parts: Parts, bodyBytes: number): void {
    const { chaos, memory } = this.fabric
    const bytes = memory.take(bodyBytes)
    let at = 0
    for (const part of parts) {
      bytes.set(part, at)
      at += part.length
    }

    if (kind === FrameKind.message && this.chaoticLink !== undefined && chaos.isOn)
      chaos.pass(this.chaoticLink, type, bytes, this)
    else this.post({ kind: envelopeKinds.get(kind)!, type, correlation, bytes })
  }

  protected release(reason: CloseReason): void {
    if (reason.error === undefined) this.end.forget()
    else this.end.reset()
    this.fabric.tell(this.end, 'close', 0)
  }

  /**
   * If the timer fires on time, the process was not paused and no response is waiting. So skip the extra turn for reading
   * sockets.
   */
  protected override timerFired(due: number): void {
    if (this.context.monotonic() > due + 1) super.timerFired(due)
    else this.evaluateNow()
  }

  private envelope(content: EnvelopeContent): Envelope {
    const { scheduler, tap } = this.fabric
    return new Envelope(this.end.peer, scheduler.now, content, tap === undefined ? undefined : this.onLost)
  }

  private post(content: EnvelopeContent): void {
    const queued = this.end.lane.bytes
    if (queued > queuedBytesHigh && queued + content.bytes.length > maxQueuedBytesOf(this.fabric.options.limits)) {
      this.fabric.counts.overflows += 1
      this.fail(
        new TransportError('COPYCAT_TRANSPORT_OVERFLOW', `the peer does not read what is sent: ${queued} bytes are queued`),
      )
      return
    }

    this.end.send(this.envelope(content))
  }

  private receive(envelope: Envelope): void {
    this.heartbeat.heard = true
    const { kind, type, correlation, bytes } = envelope.content
    if (kind === 'end') return this.receiveEnd()
    if (this.state !== 'open' || kind === 'pong') return
    if (kind === 'ping') return this.end.send(this.envelope(pong))

    this.addToTrace(bytes)
    this.tell(envelope, 'delivered')
    this.dispatch(FrameKind[kind], type, correlation, bytes)
  }

  private receiveEnd(): void {
    if (this.state === 'open') this.end.send(this.envelope(end))
    this.finish({})
  }

  private handleDrain(): void {
    this.heartbeat.heard = true
    if (!this.wantsDrain || this.state !== 'open' || !this.hasRoom) return

    this.wantsDrain = false
    this.drainCallback?.()
  }

  private addToTrace(bytes: Uint8Array): void {
    const { trace } = this.fabric.scheduler
    trace.addBytes(bytes)
    trace.add((this.end.peer.context?.process.number ?? 0) * 65_536 + this.context.process.number)
  }

  private tell(envelope: Envelope, fate: 'delivered' | 'dropped'): void {
    const { tap, scheduler } = this.fabric
    const { kind, type, bytes } = envelope.content
    if (tap === undefined || kind === 'ping' || kind === 'pong' || kind === 'end') return

    const [from, to] = fate === 'delivered' ? [this.end.peer.host, this.end.host] : [this.end.host, this.end.peer.host]
    tap({ at: scheduler.now, sentAt: envelope.sentAt, from, to, kind, type, bytes: bytes.length, fate })
  }

  protected override evaluatePhase(now: number): void {
    const { lane } = this.end
    const { heartbeatInterval } = this.fabric.options.limits
    if (this.state === 'closing') {
      if (lane.bytes === 0 || lane.takenBytes <= this.takenWhileClosing) return this.finish({})

      this.takenWhileClosing = lane.takenBytes
      this.phaseDeadline = now + closeTimeout
      return
    }

    this.phaseDeadline = now + heartbeatInterval
    const verdict = this.heartbeat.evaluate(lane.takenBytes, lane.bytes > 0)
    if (verdict === 'ping') this.end.send(this.envelope(ping))
    if (verdict !== 'gone') return

    this.fabric.counts.heartbeatsMissed += 1
    this.fail(new TransportError('COPYCAT_TRANSPORT_HEARTBEAT', `the peer has sent nothing for ${3 * heartbeatInterval} ms`))
  }
}
