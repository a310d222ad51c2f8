import type { SimContext, Scheduler } from '@copycat-tooling/virtual-time/scheduler'
import type { FaultCounts } from './fault-counts.ts'
import { Lane } from './lane.ts'
import type { Envelope } from './envelope.ts'
import type { Link } from './link.ts'
import type { Packet } from './packet.ts'
import { Signal } from './packet.ts'

/** Whether a connection carries whole messages, or bytes from which the real codec makes messages. */
export type Depth = 'message' | 'stream'

/** The parts of the simulated network that a {@link Wire} uses. */
export interface WirePorts {
  readonly scheduler: Scheduler
  readonly counts: FaultCounts
  isPoweredOff(host: string): boolean
  /** Called when both ends of the connection are gone. */
  gone(wire: Wire): void
}

/** One end of a {@link Wire}: the connection's state in one machine's kernel, like that of a TCP socket. */
export class WireEnd {
  /** Name of the machine, which is the name of its process. */
  readonly host: string
  /** Carries everything that this end sends. */
  readonly lane: Lane
  /** The process that uses this end; undefined until it is accepted. */
  context: SimContext | undefined
  /** Whether this end no longer exists on its machine. Like TCP, the machine then answers every arriving packet with a reset. */
  isGone = false
  /** Called once when the other side has reset the connection. This end is then gone. */
  onReset: (() => void) | undefined
  onEnvelope: ((envelope: Envelope) => void) | undefined
  onChunk: ((chunk: Uint8Array) => void) | undefined
  /** Called when the other side has read `bytes` more bytes. */
  onAcknowledged: ((bytes: number) => void) | undefined
  /** Called when the other side will send nothing more. */
  onEnd: (() => void) | undefined
  private readonly wire: Wire
  private readonly ports: WirePorts
  private isBouncing = false

  constructor(wire: Wire, ports: WirePorts, host: string, lane: Lane, context: SimContext | undefined) {
    this.wire = wire
    this.ports = ports
    this.host = host
    this.lane = lane
    this.context = context
  }

  get peer(): WireEnd {
    return this === this.wire.dialing ? this.wire.accepting : this.wire.dialing
  }

  send(packet: Packet): void {
    this.lane.put(packet)
    if (this.peer.isGone) this.bounce()
  }

  acknowledge(bytes: number): void {
    this.send(new Signal(() => this.peer.onAcknowledged?.(bytes)))
  }

  sendEnd(): void {
    this.send(new Signal(() => this.peer.onEnd?.()))
  }

  /** Called when a process accepts the connection, and so becomes the receiver at this end. */
  accept(context: SimContext): void {
    this.context = context
    this.peer.lane.receiver = context
  }

  /** Ends this side without telling the other. Packets that were sent before still arrive. */
  forget(): void {
    if (this.isGone) return

    this.isGone = true
    this.peer.lane.kill()
    if (this.peer.isGone) this.ports.gone(this.wire)
  }

  /** Ends this side and sends a reset after everything sent before. The reset is sent once: a cut link loses it. */
  reset(): void {
    if (this.isGone) return
    if (!this.lane.link.isCut) this.lane.put(new Signal(() => this.peer.resetArrived()))
    this.forget()
  }

  /** The process has ended. Its machine sends a reset, or nothing. */
  die(how: 'reset' | 'silent'): void {
    if (this.isGone) return

    // Packets that are held by a cut link are lost, because a dead process cannot retransmit them when the link heals.
    if (this.lane.link.isCut) this.lane.kill()
    if (how === 'reset') return this.reset()

    this.ports.counts.connectionsLost += 1
    this.forget()
  }

  /** Handles a reset at this end: the connection breaks here, whatever the state of the other end. */
  resetArrived(): void {
    if (this.isGone) return

    this.ports.counts.connectionsReset += 1
    this.forget()
    this.onReset?.()
  }

  /** The machine at the other end has forgotten the connection, so it answers with a reset. */
  private bounce(): void {
    const { context, ports, peer } = this
    if (this.isBouncing || this.isGone || this.wire.isLost || context === undefined || ports.isPoweredOff(peer.host)) return

    this.isBouncing = true
    const there = this.lane.link
    const back = peer.lane.link
    context.process.after(there.drawLatency() + back.drawLatency(), 'io', () => {
      this.isBouncing = false
      if (!there.isBlocked && !back.isBlocked && !ports.isPoweredOff(peer.host)) this.resetArrived()
    })
  }
}

/** A connection as the network sees it: two ends, and one lane in each direction. */
export class Wire {
  readonly depth: Depth
  readonly dialing: WireEnd
  readonly accepting: WireEnd
  /** Whether the path is lost: nothing arrives any more. */
  isLost = false
  /** Called when the dialing side learns that it was accepted. */
  onAccepted: (() => void) | undefined
  /** Called when the accepting side learns that the dialing side is ready. */
  onReady: (() => void) | undefined
  private readonly counts: FaultCounts

  constructor(ports: WirePorts, depth: Depth, context: SimContext, there: Link, back: Link) {
    const { scheduler, counts } = ports
    this.depth = depth
    this.counts = counts
    this.dialing = new WireEnd(this, ports, there.from, new Lane(there, scheduler, counts, undefined), context)
    this.accepting = new WireEnd(this, ports, there.to, new Lane(back, scheduler, counts, context), undefined)
  }

  get ends(): readonly [WireEnd, WireEnd] {
    return [this.dialing, this.accepting]
  }

  /** Loses the path without notice, as when a router between the machines forgets the connection. */
  lose(): void {
    this.isLost = true
    this.counts.connectionsLost += 1
    this.dialing.lane.kill()
    this.accepting.lane.kill()
  }

  /** Breaks the connection and notifies both ends. */
  break(): void {
    const [one, other] = this.ends
    one.lane.kill()
    other.lane.kill()

    for (const end of [one, other]) {
      if (end.context === undefined) end.forget()
      else end.context.process.after(1, 'io', () => end.resetArrived())
    }
  }
}
