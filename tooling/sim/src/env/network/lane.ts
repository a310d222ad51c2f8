import type { SimContext, Scheduler, SimEvent } from '@copycat-tooling/virtual-time/scheduler'
import type { FaultCounts } from './fault-counts.ts'
import type { Link, Waiting } from './link.ts'
import type { Packet } from './packet.ts'

/**
 * One direction of one connection. Packets arrive once and in order, or not at all. Packets that were sent at the same time
 * arrive together. Packets with different arrival times are separate events, even when the receiver was paused meanwhile.
 */
export class Lane implements Waiting {
  readonly link: Link
  /** The context of the receiving process; undefined while no process has accepted this end of the connection. */
  receiver: SimContext | undefined
  /** Called when the receiver has read packets. */
  onTaken: (() => void) | undefined
  /** Bytes that were sent and not yet read. */
  bytes = 0
  /** Bytes that were read so far. */
  takenBytes = 0
  private readonly scheduler: Scheduler
  private readonly counts: FaultCounts
  private packets: Packet[] = []
  private event: SimEvent | undefined
  private isDead = false
  private lastPut = -1
  private latency = 0
  private lastArrival = 0
  private notBefore = 0
  private readonly run = (): void => this.deliver()

  constructor(link: Link, scheduler: Scheduler, counts: FaultCounts, receiver: SimContext | undefined) {
    this.link = link
    this.scheduler = scheduler
    this.counts = counts
    this.receiver = receiver
  }

  put(packet: Packet): void {
    this.bytes += packet.size

    // On a dead lane the packet is lost, but still counts in `bytes` as unread, so the sender's buffer fills up as with TCP.
    if (this.isDead) return packet.lost()

    if (this.link.isCut) this.counts.heldByCut += 1
    const { now } = this.scheduler
    if (now !== this.lastPut) this.latency = this.link.drawLatency()

    this.lastPut = now
    packet.arrivesAt = Math.max(this.lastArrival, Math.ceil(this.link.transmit(packet.size) + this.latency))
    this.lastArrival = packet.arrivesAt
    this.packets.push(packet)
    if (this.packets.length === 1) this.arm()
  }

  /** Later packets arrive separately from earlier ones, even if all of them are sent at the same time. */
  separate(): void {
    this.lastPut = -1
    this.lastArrival += 1
  }

  /** Nothing arrives from now on. Packets on their way are lost. */
  kill(): void {
    if (this.isDead) return

    this.isDead = true
    if (this.event !== undefined) this.event.isCancelled = true
    this.link.forget(this)

    const { packets } = this
    this.packets = []
    for (const packet of packets) packet.lost()
  }

  released(delayMicros: number): void {
    this.notBefore = this.scheduler.now + delayMicros
    this.lastArrival = Math.max(this.lastArrival, this.notBefore)
    this.arm()
  }

  private arm(): void {
    const first = this.packets[0]
    if (first === undefined || this.isDead) return

    const at = Math.max(first.arrivesAt, this.notBefore)
    const { receiver } = this
    if (receiver === undefined) this.event = this.scheduler.at(at, 'io', undefined, this.run)
    else this.event = receiver.process.after(at - this.scheduler.now, 'io', this.run)
  }

  private deliver(): void {
    this.event = undefined
    if (this.link.isBlocked) return this.link.wait(this)

    for (const packet of this.takeFirst()) {
      this.bytes -= packet.size
      this.takenBytes += packet.size

      // The receiver may have ended while it handled the previous packet.
      if (this.isDead) packet.lost()
      else packet.arrive()
    }

    this.arm()
    this.onTaken?.()
  }

  /** Removes the first packet and all that arrive at the same time. */
  private takeFirst(): Packet[] {
    const { packets } = this
    const at = packets[0]?.arrivesAt
    let count = 1
    while (count < packets.length && packets[count]!.arrivesAt === at) count += 1
    if (count < packets.length) return packets.splice(0, count)

    this.packets = []
    return packets
  }
}
