import type { Cluster } from '@copycat/raft'
import type { MemberId, SessionId } from '@copycat/utils'
import type { SimServer } from '../cluster/sim-server.ts'
import type { FaultClass, PlannedFault } from './fault-classes.ts'
import type { FaultWindows } from './fault-windows.ts'
import type { NemesisWorld } from './nemesis-world.ts'
import { backupFile } from './restores.ts'

type OperatedWorld = Pick<NemesisWorld, 'servers' | 'clients' | 'promoting'>

/** The more often a change is listed, the likelier it is. */
const memberChanges = ['remove', 'remove', 'demote', 'promote', 'promote'] as const
const changeOptions = { timeout: 5_000 }

/** An operator who uses the cluster's administrative operations at random times. Failures of these operations are ignored. */
export class Operator {
  private readonly world: OperatedWorld
  private readonly windows: FaultWindows
  private readonly leader: () => SimServer | undefined

  constructor(world: OperatedWorld, windows: FaultWindows, leader: () => SimServer | undefined) {
    this.world = world
    this.windows = windows
    this.leader = leader
  }

  /** Transfers the leadership. @param to the new leader; undefined lets the cluster choose. */
  transferLeadership(to: MemberId | undefined): void {
    this.runAtLeader('transfer', (cluster) => cluster.transferLeadership(to))
  }

  /** Switches to the revisions that all members have, as `copycat upgrade` does. */
  upgrade(): void {
    this.runAtLeader('libraryUpdate', (cluster) => cluster.upgrade())
  }

  setLeaseReads(isOn: boolean): void {
    this.runAtLeader('leaseSwitch', (cluster) => cluster.setLeaseReads(isOn))
  }

  /**
   * Ends a session through any server: either the current session of a client, or the latest one of the cluster, which its client
   * may not know yet. One in three sessions is ended through two servers at once, and only one of them can succeed. The fault
   * counts when the cluster confirms that it has ended the session.
   */
  endSession({ target, strength }: PlannedFault): void {
    const { servers, clients } = this.world
    const raftClient = clients[target % Math.max(1, clients.length)]?.client
    const endsLatest = strength % 5 === 0
    const known = endsLatest ? undefined : raftClient?.session.id
    const serversAsked = strength % 3 === 0 ? 2 : 1

    for (let at = 0; at < serversAsked; at++) {
      this.runAt(servers[(target + strength + at) % servers.length]!, async (cluster) => {
        const session = known ?? (await latestSession(cluster))
        if (session !== undefined && (await cluster.endSession(session))) this.windows.count('endSession')
      })
    }
  }

  /** Removes, demotes or promotes a member, through any server. A removed one joins again a little later. */
  changeMembers({ target, strength }: PlannedFault): void {
    const { servers } = this.world
    const { id } = servers[target % servers.length]!
    const change = memberChanges[strength % memberChanges.length]!

    this.runAt(servers[strength % servers.length]!, async (cluster) => {
      if (change === 'promote') this.world.promoting(id)
      await cluster[change](id, changeOptions)
      this.windows.count('memberChange')
    })
  }

  /** Demotes a member to a learner, through the leader. */
  demote(id: MemberId): void {
    const leader = this.leader()
    if (leader !== undefined) this.runAt(leader, (cluster) => cluster.demote(id, changeOptions))
  }

  /** Makes a backup on the disk of any server. */
  backup(planned: PlannedFault): void {
    const { servers } = this.world
    this.runAt(servers[planned.target % servers.length]!, (cluster) =>
      cluster.backup(backupFile(planned)).then(() => this.windows.count('backup')),
    )
  }

  private runAtLeader(fault: FaultClass, act: (cluster: Cluster) => Promise<unknown>): void {
    const leader = this.leader()
    if (leader === undefined) return

    this.runAt(leader, (cluster) => {
      if (leader.server?.state !== 'leader') return Promise.resolve()
      this.windows.count(fault)
      return act(cluster)
    })
  }

  private runAt(server: SimServer, act: (cluster: Cluster) => Promise<unknown>): void {
    if (!server.process.isUp) return

    server.process.after(0, 'timer', () => {
      if (server.server !== undefined) act(server.server.cluster).catch(() => undefined)
    })
  }
}

async function latestSession(cluster: Cluster): Promise<SessionId | undefined> {
  return (await cluster.sessions()).at(-1)?.id
}
