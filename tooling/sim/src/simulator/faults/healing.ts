import { simDiskDefaults, everyLink, type FaultAtlas } from '../../env/index.ts'
import type { SimServer } from '../cluster/sim-server.ts'
import type { Supervisor } from '../cluster/supervisor.ts'
import type { Nemesis } from './nemesis.ts'
import { partialFailures, type PartialWorld, passOnSlowDisk } from './partial-failures.ts'
import type { RunOptions } from './run-options.ts'

/** The parts of a run on which {@link Healing} ends faults. */
export interface HealedWorld extends PartialWorld {
  readonly atlas: FaultAtlas
  readonly nemesis: Nemesis
  readonly supervisor: Supervisor
}

/** Ends the phase with faults, in one step or in two. */
export class Healing {
  private readonly world: HealedWorld
  private slowServer: SimServer | void = undefined

  constructor(world: HealedWorld) {
    this.world = world
  }

  /** First step of healing: ends all faults, but with mode `core` or `partial` leaves a part of the cluster broken. */
  most(healing: RunOptions['healing']): void {
    const { atlas, clients, nemesis, random, servers, supervisor } = this.world
    nemesis.heal()
    if (healing === 'core') this.keepMinorityAway()
    else if (healing === 'partial' && atlas.corruptMembers.size === 0) this.slowServer = random.pick(partialFailures)(this.world)
    supervisor.startAll(servers, 500)
    supervisor.startAll(clients, 500)
  }

  /** The slow follower may win an election that the earlier faults have caused. As the leader, it would be right to step down. */
  keepSlowDiskOnFollower(): void {
    if (this.slowServer?.server?.state === 'leader') this.slowServer = passOnSlowDisk(this.slowServer, this.world)
  }

  /** Second step of healing: repairs whatever {@link most} has left broken. */
  rest(): void {
    const { network, servers, supervisor } = this.world
    network.healAll()
    for (const { disk } of servers) disk.change({ syncLatency: simDiskDefaults.syncLatency })
    supervisor.release()
    supervisor.startAll(servers, 500)
  }

  /** Keeps the largest possible minority of servers down or partitioned away, preferring servers with corrupt disks. */
  private keepMinorityAway(): void {
    const { atlas, network, random, servers, supervisor } = this.world
    const hosts = servers.map(({ process }) => process.name)
    const victims = [...servers]
      .sort((a, b) => Number(atlas.corruptMembers.has(b.id)) - Number(atlas.corruptMembers.has(a.id)))
      .slice(0, Math.floor((servers.length - 1) / 2))

    for (const victim of victims) {
      const { name } = victim.process
      if (random.chance(1, 2)) supervisor.holdDown(victim)
      else network.partition(everyLink(hosts).filter(({ from, to }) => from === name || to === name))
    }
  }
}
