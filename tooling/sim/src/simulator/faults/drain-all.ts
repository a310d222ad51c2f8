import type { ClientCore } from '@copycat/client/internal'
import type { SimClient } from '../cluster/sim-client.ts'
import type { SimServer } from '../cluster/sim-server.ts'
import { type FaultClass, type PlannedFault, transferCutsLeader } from './fault-classes.ts'
import type { FaultWindows } from './fault-windows.ts'
import type { NemesisWorld } from './nemesis-world.ts'

/** Milliseconds for which a draining server may stay. */
const stayTimeout = 4_000

/** Milliseconds from the beginning of the fault until all servers have surely closed. */
export const drainAllMillis: number = stayTimeout + 3_000

/** Milliseconds that clients get to announce their drains, before the first server begins its own. */
const headStart = 100

/** Milliseconds after the end of a fault until all connections work again. */
const recoveryMillis = 5_000

/** The faults that can't keep a server from hearing of a draining client, except for a transfer that cuts the leader off. */
export const harmlessToDrains: ReadonlySet<FaultClass> = new Set([
  'clientKill',
  'wallJump',
  'maxClockDriftRatio',
  'duplicate',
  'replay',
  'transfer',
])

/** One stop of all processes. */
interface Round {
  /** Virtual milliseconds before which no server has used up its time, even with a fast clock. */
  readonly deadline: number
  /** The clients that were able to announce their drains. */
  readonly draining: ReadonlyMap<SimClient, ClientCore>
}

/**
 * Stops all processes together, as `docker compose restart` does. The workload drains each client that it finds quiesced.
 * It checks `drain-keeps-majority`.
 */
export class DrainAll {
  private readonly world: NemesisWorld
  private readonly windows: FaultWindows
  /** Virtual milliseconds until which other faults excuse a server that leaves too early. */
  private excusedUntil = 0
  private runsUntil = 0

  constructor(world: NemesisWorld, windows: FaultWindows) {
    this.world = world
    this.windows = windows
  }

  /** Called for each fault of the run. */
  notice({ fault, duration, strength }: PlannedFault): void {
    const isPartition = fault === 'transfer' && transferCutsLeader(strength)
    if (fault === 'drainAll' || (harmlessToDrains.has(fault) && !isPartition)) return

    // Nothing ends a silent break, except for the timeouts of those who use the connection.
    const lasts = fault === 'silentBreak' ? Infinity : duration
    this.excusedUntil = Math.max(this.excusedUntil, this.now + lasts + recoveryMillis)
  }

  begin({ strength, duration }: PlannedFault): void {
    const { servers, clients } = this.world
    if (this.now < this.runsUntil || servers.every(({ server }) => server === undefined)) return

    this.runsUntil = this.now + drainAllMillis
    this.windows.count('drainAll')

    const isWhole = servers.every(({ server }) => server?.leader !== undefined)
    const announceBy = this.now + headStart / 2
    const draining = new Map<SimClient, ClientCore>()
    for (const simClient of clients) {
      const { client, process } = simClient
      if (client?.isOpen !== true) continue

      process.after(0, 'timer', () => {
        client.quiesce()
        // A handler may have blocked the process, and servers don't wait for a drain that hasn't begun.
        if (isWhole && this.now < announceBy && client.session.state === 'CONNECTED') draining.set(simClient, client)
      })
    }

    // The servers get their signals at the same moment, or one after the other.
    const gap = strength % 2 === 0 ? 0 : strength % 100
    const round: Round = { deadline: this.now + 0.9 * stayTimeout, draining }
    for (const [at, server] of servers.entries())
      this.drain(server, headStart + at * gap, duration, () => this.check(server, round))
  }

  private get now(): number {
    return this.world.scheduler.now / 1_000
  }

  private drain(server: SimServer, delay: number, downMillis: number, onClosed: () => void): void {
    const { process, server: running } = server
    const { life } = process
    const end = (): void => {
      if (process.life !== life || !process.isUp) return

      onClosed()
      server.kill()
      this.world.revive(server, downMillis)
    }

    if (running !== undefined)
      process.after(delay * 1_000, 'timer', () => void running.drain({ timeout: 1_000, stayTimeout }).then(end))
  }

  private check(closed: SimServer, { deadline, draining }: Round): void {
    const { servers } = this.world
    const remaining = servers.filter((server) => server !== closed && server.process.isUp)
    if (2 * remaining.length > servers.length || this.now >= deadline || this.now < this.excusedUntil) return

    for (const [{ client: current, process }, client] of draining) {
      if (current === client && !client.isClosed)
        this.world.fail('drain-keeps-majority', `${closed.process.name} took the majority away while ${process.name} drained`)
    }
  }
}
