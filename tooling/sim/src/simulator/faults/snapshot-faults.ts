import { SeededRandom } from '../../env/index.ts'
import { dataDirectory, type SimServer } from '../cluster/sim-server.ts'
import type { PlannedFault } from './fault-classes.ts'
import type { FaultWindows } from './fault-windows.ts'
import type { NemesisWorld } from './nemesis-world.ts'
import type { NetworkFaults } from './network-faults.ts'

/**
 * The moments at which a server can be crashed: while it writes or receives a snapshot, or after it has published or removed one.
 */
const steps = ['write', 'receive', 'publish', 'remove'] as const

/** A moment at which a server can be crashed. `install` (of a received snapshot) only occurs in runs with slow installations. */
type Step = (typeof steps)[number] | 'install'

/** Milliseconds for which a planned crash waits for its snapshot step before it is dropped. */
const armedMillis = 5_000

/** Longest delay between the snapshot step and the crash that it triggers, in microseconds. */
const maxWait = 100_000
const maxInstallWait = 500_000

const folder = `${dataDirectory}/snapshots/`

/**
 * Faults that involve snapshots: followers that fall behind the leader's compacted log, and crashes during snapshot operations.
 */
export class SnapshotFaults {
  private readonly world: NemesisWorld
  private readonly windows: FaultWindows
  private readonly network: NetworkFaults
  private readonly leader: () => SimServer | undefined
  private readonly random: SeededRandom
  /** Pending crashes: the virtual time in microseconds at which each expires, and how long the server then stays down. */
  private readonly crashes = new Map<Step, { readonly until: number; readonly duration: number }>()
  /** Virtual time in microseconds until which snapshots that servers receive may be corrupt. */
  private corruptsUntil = 0
  /** Number of snapshots that servers have received while the fault `corruptSnapshot` was active. */
  private received = 0
  private isWatching = false

  constructor(world: NemesisWorld, windows: FaultWindows, network: NetworkFaults, leader: () => SimServer | undefined) {
    this.world = world
    this.windows = windows
    this.network = network
    this.leader = leader
    this.random = SeededRandom.of(world.seed, 'snapshots')
  }

  /** Keeps a follower partitioned or down for so long that the others compact entries that it needs. */
  leaveBehind({ target, strength, duration }: PlannedFault): void {
    const followers = this.world.servers.filter((server) => server !== this.leader())
    const server = followers[target % Math.max(1, followers.length)]

    // Skip the fault unless the cluster can do without a server. Until every member has run once, it needs all of them.
    if (server === undefined || this.world.servers.length < 3 || !this.world.isBootstrapped()) return

    const { name } = server.process
    const isPartition = strength % 3 > 0
    const isKill = strength % 2 === 0

    if (isPartition) {
      const others = this.world.servers.filter((other) => other !== server).map(({ process }) => process.name)
      const links = others.flatMap((other) => [
        { from: name, to: other },
        { from: other, to: name },
      ])
      this.network.cutLinks('laggard', links, duration)
    } else if (server.process.isUp) {
      this.world.end(server, isKill ? 'kill' : 'power')
      this.world.revive(server, duration)
      this.windows.count('laggard')
    }
  }

  /**
   * Plans a crash of the next server that reaches a snapshot step. At `receive` or `install`, the sending leader may crash
   * instead.
   */
  armCrash({ strength, duration }: PlannedFault): void {
    const until = this.world.scheduler.now + 1_000 * armedMillis
    const step = steps[strength % steps.length]!
    const alsoAtInstall = this.world.hasSlowInstalls && strength % 3 > 0

    this.crashes.set(step, { until, duration })
    if (alsoAtInstall) this.crashes.set('install', { until, duration })
    this.watchAll()
  }

  /** For a while, disks corrupt two of three snapshots that servers receive, between the sync and the read that verifies it. */
  corruptReceived(): void {
    this.corruptsUntil = this.world.scheduler.now + 1_000 * armedMillis
    this.watchAll()
  }

  private watchAll(): void {
    if (this.isWatching) return

    this.isWatching = true
    for (const server of this.world.servers) this.watch(server)
  }

  private watch(server: SimServer): void {
    const { hooks } = server.disk
    const { onDurable, onRemoved, onRenamed, onWritten } = hooks

    hooks.onWritten = (path, position, bytes, ticket) => {
      onWritten?.(path, position, bytes, ticket)
      if (path.startsWith(folder)) this.handleSnapshotStep(server, path.endsWith('.part') ? 'receive' : 'write')
    }

    hooks.onDurable = (path, ticket) => {
      onDurable?.(path, ticket)
      if (path.startsWith(folder) && path.endsWith('.part')) this.corruptUnverified(server, path)
    }

    hooks.onRenamed = (from, to) => {
      onRenamed?.(from, to)
      if (to.startsWith(folder)) this.handleSnapshotStep(server, 'publish')
      if (to.startsWith(folder) && from.endsWith('.part')) this.handleSnapshotStep(server, 'install')
    }

    hooks.onRemoved = (path) => {
      onRemoved?.(path)
      if (path.startsWith(folder)) this.handleSnapshotStep(server, 'remove')
    }
  }

  private corruptUnverified(server: SimServer, path: string): void {
    if (this.world.scheduler.now > this.corruptsUntil || this.windows.isOver) return

    this.received += 1
    const isSpared = this.received % 3 === 0
    if (isSpared) return

    server.disk.corruptUnverified(path)
    this.windows.count('corruptSnapshot')
  }

  /**
   * Called when a server reaches a snapshot step. If a crash is planned for it, the crash follows shortly, half the time as a
   * power cut.
   */
  private handleSnapshotStep(server: SimServer, step: Step): void {
    const crash = this.crashes.get(step)
    const { scheduler } = this.world
    if (crash === undefined || scheduler.now > crash.until || this.windows.isOver) return

    this.crashes.delete(step)

    const hasSender = step === 'receive' || step === 'install'
    const hitsSender = hasSender && this.random.chance(1, 2)
    const victim = hitsSender ? (this.leader() ?? server) : server
    const { life } = victim.process

    const wait = step === 'install' ? this.random.between(1, maxInstallWait) : this.random.logBetween(1, maxWait)
    scheduler.at(scheduler.now + wait, 'timer', undefined, () => {
      if (this.windows.isOver || !victim.process.isUp || victim.process.life !== life) return

      this.world.end(victim, this.random.chance(1, 2) ? 'kill' : 'power')
      this.world.revive(victim, crash.duration)
      this.windows.count('crashAtSnapshot')
    })
  }
}
