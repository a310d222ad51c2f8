import type { Address, Transport } from '@copycat/transport'
import type { SeededRandom } from '@copycat/utils/testing'
import type { SimContext, SimProcess, Scheduler } from '@copycat-tooling/virtual-time/scheduler'
import { Fabric } from './fabric.ts'
import type { FaultCounts } from './fault-counts.ts'
import type { Latency } from './latency.ts'
import type { NetworkTap } from './network-event.ts'
import { resolveNetworkOptions } from './network-options.ts'
import type { SimNetworkOptions } from './network-options.ts'
import type { DirectedLink } from './partitions.ts'
import { PipeByteStream } from './pipe-byte-stream.ts'
import type { ChaosRates } from './raft-chaos.ts'
import { SimTransport } from './sim-transport.ts'
import type { StreamFaultRates } from './stream-faults.ts'
import type { Depth } from './wire.ts'

/** The settings of a link that can be changed while it is in use. */
export interface LinkChanges {
  readonly latency?: Latency
  /** Bytes per virtual millisecond. */
  readonly bandwidth?: number
}

/**
 * The simulated network. A host has the name of its process. Each direction between two hosts is a separate link. The network's
 * behaviour depends only on the random numbers that it is given.
 */
export class SimNetwork {
  private readonly fabric: Fabric

  /** @throws {ConfigurationError} for an invalid limit. */
  constructor(scheduler: Scheduler, random: SeededRandom, options: SimNetworkOptions = {}) {
    this.fabric = new Fabric(scheduler, random, resolveNetworkOptions(options))
  }

  /**
   * Creates the transport for a newly started process, and switches its machine on. `depth` says whether the connections that it
   * dials carry whole messages or byte streams. It accepts both kinds.
   */
  transport(context: SimContext, options: { readonly depth: Depth }): Transport {
    this.fabric.powerOn(context.process.name)
    return new SimTransport(this.fabric, context, options.depth)
  }

  /** Fault rates for Raft messages on connections that carry whole messages. The fields may be set at any time. */
  get chaos(): ChaosRates {
    return this.fabric.chaos.rates
  }

  /** Call this when a server has a new incarnation, so that the messages of its old incarnation are no longer replayed. */
  forget(server: SimProcess): void {
    this.fabric.chaos.forget(server.name)
  }

  /** Fault rates for connections that carry byte streams. The fields may be set at any time. */
  get streamFaults(): StreamFaultRates {
    return this.fabric.options.streamFaults
  }

  /** How often each fault has really happened. */
  get faultCounts(): Readonly<FaultCounts> {
    return this.fabric.counts
  }

  /** Number of connections that are still open on at least one side. */
  get connections(): number {
    return this.fabric.wires.size
  }

  /** Called with every event. Costs nothing while it is undefined. */
  set onMessage(tap: NetworkTap | undefined) {
    this.fabric.tap = tap
  }

  /**
   * Call this when a process ends, before it is started again.
   * @param how `reset`: the machine keeps running and resets the connections, as after SIGKILL; a cut link does not carry the
   * reset. `silent`: the machine is off and answers nothing until the restart.
   */
  processEnded(process: SimProcess, how: 'reset' | 'silent'): void {
    this.fabric.ended({ process }, how)
    if (how === 'silent') this.fabric.powerOff(process.name)
  }

  /** Cuts the link from `from` to `to`. Packets are held until {@link heal}. */
  cut(from: string, to: string): void {
    this.fabric.link(from, to).cut()
  }

  /** Ends a cut. The held packets arrive after a while, unless their connection was closed meanwhile. */
  heal(from: string, to: string): void {
    this.fabric.link(from, to).heal()
  }

  /** Cuts these links. Links that are already cut stay cut. */
  partition(links: readonly DirectedLink[]): void {
    for (const { from, to } of links) this.cut(from, to)
  }

  /** Ends every cut and clog. */
  healAll(): void {
    for (const link of this.fabric.allLinks) {
      link.heal()
      link.unclog()
    }
  }

  /**
   * Holds all packets from `from` to `to` for `micros` microseconds; with `Infinity`, until {@link unclog}. They then arrive at
   * once.
   */
  clog(from: string, to: string, micros: number): void {
    this.fabric.link(from, to).clog(micros)
  }

  unclog(from: string, to: string): void {
    this.fabric.link(from, to).unclog()
  }

  /** Changes latency or bandwidth of a link from now on. */
  change(from: string, to: string, { latency, bandwidth }: LinkChanges): void {
    const link = this.fabric.link(from, to)
    if (latency !== undefined) link.latency = latency
    if (bandwidth !== undefined) link.bandwidth = bandwidth
  }

  /** Connects from a process's host and sends raw bytes, as a port scanner or a program with another protocol would. */
  sendRaw(context: SimContext, to: Address, bytes: Uint8Array): void {
    const wire = this.fabric.dial(context, to, 'stream')
    wire.onAccepted = () => {
      const pipe = new PipeByteStream(this.fabric, context, wire.dialing, `${to.host}:${to.port}`)
      pipe.onData(() => {})
      pipe.write([bytes])
    }
  }

  /**
   * Ends all connections between two hosts. New connections can be opened at once.
   * @param how `reset`: both sides are notified. `silent`: everything sent is lost, and both sides must detect this.
   * @returns the number of ended connections.
   */
  breakConnections(one: string, other: string, how: 'reset' | 'silent'): number {
    const wires = [...this.fabric.wires].filter(
      ({ ends: [a, b] }) => (a.host === one && b.host === other) || (a.host === other && b.host === one),
    )
    for (const wire of wires) {
      if (how === 'reset') wire.break()
      else wire.lose()
    }

    return wires.length
  }
}
