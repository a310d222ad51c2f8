import { SeededRandom } from '../../env/index.ts'
import type { SimServer } from '../cluster/sim-server.ts'
import type { PlannedFault } from './fault-classes.ts'
import type { FaultWindows } from './fault-windows.ts'
import type { NemesisWorld } from './nemesis-world.ts'

/** Most bytes that a disk has left when it begins to fill up. */
const maxFreeBytes = 128 * 1024

/** Milliseconds that the members need to notice that a disk has space again. */
const recoveryMillis = 4_000

/** Fills the disks of several servers at once, and restarts servers on a full disk. */
export class FullDisks {
  private readonly world: NemesisWorld
  private readonly windows: FaultWindows
  private readonly leader: () => SimServer | undefined
  private readonly random: SeededRandom
  private isOneFull = false

  constructor(world: NemesisWorld, windows: FaultWindows, leader: () => SimServer | undefined) {
    this.world = world
    this.windows = windows
    this.leader = leader
    this.random = SeededRandom.of(world.seed, 'full disks')
  }

  /** Leaves only a little space on the disks of all servers, of all followers, or of the leader, until the fault ends. */
  fill({ strength, duration }: PlannedFault): void {
    const leader = this.leader()
    const servers = this.world.servers.filter((server) => {
      if (strength % 3 === 0) return true
      return strength % 3 === 1 ? server !== leader : server === leader
    })
    if (servers.length === 0) return

    this.windows.count('fullDisks')
    for (const server of servers) this.limit(server, duration)
    if (strength % 2 === 0) this.windows.later(duration / 2, () => this.restart(this.random.pick(servers)))
  }

  /** Leaves only a little space on the leader's disk, unless another disk was full a moment ago. So a majority stays healthy. */
  fillLeader({ duration }: PlannedFault): void {
    const leader = this.leader()
    if (leader === undefined || this.isOneFull) return

    this.isOneFull = true
    this.windows.count('fullLeaderDisk')
    this.limit(leader, duration)
    this.windows.later(duration + recoveryMillis, () => (this.isOneFull = false))
  }

  private limit({ id, disk }: SimServer, duration: number): void {
    this.windows.lasting(
      `noSpace/${id}`,
      duration,
      () => disk.change({ capacity: disk.usedBytes + this.random.logBetween(1, maxFreeBytes) }),
      () => disk.change({ capacity: Infinity }),
    )
  }

  private restart(server: SimServer): void {
    if (!server.process.isUp) return
    this.world.end(server, this.random.chance(1, 2) ? 'kill' : 'power')
    this.world.revive(server, 1 + this.random.integer(100))
  }
}
