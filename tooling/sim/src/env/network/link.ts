import type { SeededRandom } from '@copycat/utils/testing'
import type { Scheduler } from '@copycat-tooling/virtual-time/scheduler'
import type { FaultCounts } from './fault-counts.ts'
import { drawLatency } from './latency.ts'
import type { Latency } from './latency.ts'
import type { DirectedLink } from './partitions.ts'

/** Something that waits for a cut or clogged link to carry packets again. */
export interface Waiting {
  /** Called when the link works again. Delivery continues after `delayMicros`. */
  released(delayMicros: number): void
}

/** The initial settings of a link. */
export interface LinkOptions {
  readonly latency: Latency
  /** Bytes per virtual millisecond; `Infinity` for no limit. */
  readonly bandwidth: number
  /** Longest time from the end of a cut until the held packets are sent again, in microseconds. */
  readonly maxRetransmissionMicros: number
}

/** One direction between two hosts, shared by all their connections. */
export class Link {
  readonly from: string
  readonly to: string
  latency: Latency
  bandwidth: number
  private readonly scheduler: Scheduler
  private readonly counts: FaultCounts
  private readonly random: SeededRandom
  private readonly maxRetransmissionMicros: number
  private readonly waiting = new Set<Waiting>()
  private cutSince: number | undefined
  private cloggedUntil = 0
  /** The virtual time at which the link finishes transmitting the bytes sent so far, given its bandwidth. */
  private freeAt = 0

  constructor({ from, to }: DirectedLink, scheduler: Scheduler, random: SeededRandom, counts: FaultCounts, options: LinkOptions) {
    this.from = from
    this.to = to
    this.scheduler = scheduler

    this.random = random
    this.counts = counts
    this.latency = options.latency
    this.bandwidth = options.bandwidth
    this.maxRetransmissionMicros = options.maxRetransmissionMicros
  }

  get isCut(): boolean {
    return this.cutSince !== undefined
  }

  /** Whether arriving packets have to wait. */
  get isBlocked(): boolean {
    return this.cutSince !== undefined || this.scheduler.now < this.cloggedUntil
  }

  /** Draws the latency in microseconds of a packet that is sent now, without the transmission time that its size adds. */
  drawLatency(): number {
    return drawLatency(this.latency, this.random)
  }

  /**
   * Reserves bandwidth for `bytes` that are sent now. Returns the virtual time at which the last of them has been transmitted.
   */
  transmit(bytes: number): number {
    const { now } = this.scheduler
    if (this.bandwidth === Infinity) return now

    this.freeAt = Math.max(now, this.freeAt) + (bytes / this.bandwidth) * 1000
    return this.freeAt
  }

  /** Cuts the link. Packets are held until {@link heal}. */
  cut(): void {
    if (this.cutSince !== undefined) return
    this.cutSince = this.scheduler.now
    this.counts.cuts += 1
  }

  /**
   * Ends a cut. Like TCP, each connection sends the held packets again after a delay of its own, which is at most as long as the
   * cut lasted.
   */
  heal(): void {
    if (this.cutSince === undefined) return

    const longest = Math.min(this.scheduler.now - this.cutSince, this.maxRetransmissionMicros)
    this.cutSince = undefined
    this.release(() => this.random.integer(longest + 1))
  }

  /** Holds all packets for `micros` microseconds; with `Infinity`, until {@link unclog}. */
  clog(micros: number): void {
    this.counts.clogs += 1
    const until = Math.ceil(this.scheduler.now + micros)
    this.cloggedUntil = Math.max(this.cloggedUntil, until)
    if (micros < Infinity) this.scheduler.at(until, 'io', undefined, () => this.release(() => 0))
  }

  unclog(): void {
    this.cloggedUntil = 0
    this.release(() => 0)
  }

  /** Calls `waiting.released` when the link works again. */
  wait(waiting: Waiting): void {
    this.waiting.add(waiting)
  }

  forget(waiting: Waiting): void {
    this.waiting.delete(waiting)
  }

  private release(delay: () => number): void {
    if (this.isBlocked) return

    const released = [...this.waiting]
    this.waiting.clear()
    for (const waiting of released) waiting.released(delay())
  }
}
