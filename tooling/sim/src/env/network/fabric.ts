import { TransportError } from '@copycat/transport'
import type { Address } from '@copycat/transport'
import { SeededRandom } from '@copycat/utils/testing'
import type { SimContext, Scheduler } from '@copycat-tooling/virtual-time/scheduler'
import { noFaults } from './fault-counts.ts'
import type { FaultCounts } from './fault-counts.ts'
import { EnvelopeMemory } from './envelope-memory.ts'
import { Link } from './link.ts'
import type { NetworkTap } from './network-event.ts'
import type { ResolvedNetworkOptions } from './network-options.ts'
import { Signal } from './packet.ts'
import { RaftChaos } from './raft-chaos.ts'
import { StreamFaults } from './stream-faults.ts'
import { Wire } from './wire.ts'
import type { Depth, WireEnd, WirePorts } from './wire.ts'

/** Free ports start here, as in operating systems. A listener gets one when it asks for port 0. */
const firstFreePort = 49_152

/** A listener at an address. */
export interface Listening {
  readonly context: SimContext
  /** Takes over a new connection. `wire.accepting` already belongs to the listener's context. */
  accept(wire: Wire): void
}

/** The internals of the simulated network: links between hosts, the connections (`Wire`) over these links, and listeners. */
export class Fabric implements WirePorts {
  readonly scheduler: Scheduler
  readonly options: ResolvedNetworkOptions
  readonly counts: FaultCounts = noFaults()
  readonly chaos: RaftChaos
  readonly wires: Set<Wire> = new Set()
  readonly memory: EnvelopeMemory = new EnvelopeMemory()
  tap: NetworkTap | undefined
  private readonly seed: number
  private readonly links = new Map<string, Link>()
  private readonly listening = new Map<string, Listening>()
  private readonly poweredOff = new Set<string>()
  private nextPort = firstFreePort
  private streams = 0

  constructor(scheduler: Scheduler, random: SeededRandom, options: ResolvedNetworkOptions) {
    this.scheduler = scheduler
    this.options = options

    // Each purpose has its own random numbers, so that one more fault here does not change the others.
    this.seed = random.next()
    this.chaos = new RaftChaos(options.chaos, this.counts, (from, to) => SeededRandom.of(this.seed, 'chaos', from, to))
  }

  link(from: string, to: string): Link {
    const key = `${from}>${to}`
    let link = this.links.get(key)
    if (link === undefined) {
      const random = SeededRandom.of(this.seed, 'link', from, to)
      link = new Link({ from, to }, this.scheduler, random, this.counts, this.options)
      this.links.set(key, link)
    }

    return link
  }

  get allLinks(): Iterable<Link> {
    return this.links.values()
  }

  streamFaults(): StreamFaults {
    return new StreamFaults(this.options.streamFaults, this.counts, SeededRandom.of(this.seed, 'stream', this.streams++))
  }

  /** Starts to listen at the address, or at a free port when the port is 0. @throws {TransportError} `…_ADDRESS_IN_USE` */
  bind(address: Address, listening: Listening): Address {
    const bound = address.port === 0 ? { host: address.host, port: this.freePort(address.host) } : { ...address }
    const key = addressKey(bound)
    if (this.listening.has(key)) throw new TransportError('COPYCAT_TRANSPORT_ADDRESS_IN_USE', `${key} already has a listener`)

    this.listening.set(key, listening)
    return bound
  }

  unbind(address: Address): void {
    this.listening.delete(addressKey(address))
  }

  isPoweredOff(host: string): boolean {
    return this.poweredOff.has(host)
  }

  /** Switches the machine `host` on. */
  powerOn(host: string): void {
    this.poweredOff.delete(host)
  }

  /** The machine `host` is off: it answers nothing from now on. */
  powerOff(host: string): void {
    this.poweredOff.add(host)
  }

  gone(wire: Wire): void {
    this.wires.delete(wire)
  }

  /** The process of this context has ended. Its connections and listeners end too. */
  ended(context: { readonly process: unknown }, how: 'reset' | 'silent'): void {
    for (const [key, listening] of this.listening) {
      if (listening.context.process === context.process) this.listening.delete(key)
    }
    for (const wire of [...this.wires]) {
      for (const end of wire.ends) {
        if (end.context?.process === context.process) end.die(how)
      }
    }
  }

  /** Starts a connection. Its progress is reported through the wire's callbacks and `wire.dialing`. */
  dial(context: SimContext, address: Address, depth: Depth): Wire {
    const { name } = context.process
    const wire = new Wire(this, depth, context, this.link(name, address.host), this.link(address.host, name))
    this.wires.add(wire)
    wire.dialing.send(new Signal(() => this.handleConnectRequest(wire, address)))
    return wire
  }

  /** Reports a network event that belongs to no single message. */
  tell(end: WireEnd, kind: 'connect' | 'close' | 'bytes', bytes: number): void {
    if (this.tap === undefined) return
    const { now } = this.scheduler
    this.tap({ at: now, sentAt: now, from: end.host, to: end.peer.host, kind, type: 0, bytes, fate: 'delivered' })
  }

  /** A connection request has arrived at the other machine. */
  private handleConnectRequest(wire: Wire, address: Address): void {
    const { dialing, accepting } = wire
    if (dialing.isGone || this.isPoweredOff(address.host)) return accepting.forget()

    const listening = this.listening.get(addressKey(address))
    if (listening === undefined) {
      this.counts.connectsRefused += 1
      return accepting.reset()
    }

    accepting.accept(listening.context)
    listening.context.process.after(1, 'io', () => listening.accept(wire))
  }

  private freePort(host: string): number {
    while (this.listening.has(addressKey({ host, port: this.nextPort }))) this.nextPort += 1
    return this.nextPort++
  }
}

function addressKey({ host, port }: Address): string {
  return `${host}:${port}`
}
