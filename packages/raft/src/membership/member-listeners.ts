import { finishedServers, isChanging } from '@copycat/consensus'
import type { Member } from '@copycat/protocol'
import { isSameAddress } from '@copycat/protocol/internal'
import { type Listener, Listeners, type Logger } from '@copycat/utils'
import type { Configuration, Incarnation, Server } from '@copycat/raft-types'

/**
 * A change of a member's status.
 * @inline
 */
export interface MemberChange {
  /**
   * - `joined`: the cluster has a new member.
   * - `removed`: it is no longer a member.
   * - `replaced`: it has rejoined with an empty data directory, or on another machine.
   * - `promoted`, `demoted`: it votes from now on, or no longer.
   * - `moved`: it is at another address.
   * - `available`, `unavailable`: this server can reach it from now on, or no longer.
   */
  readonly type: 'joined' | 'removed' | 'replaced' | 'promoted' | 'demoted' | 'moved' | 'available' | 'unavailable'
  readonly member: Member
}

/** Notifies listeners of committed membership changes, and of members that become reachable or unreachable. */
export class MemberListeners {
  private readonly listeners: Listeners<MemberChange>
  private servers: readonly Server[] | undefined
  private readonly available = new Set<Incarnation>()

  /** @param logger logs errors that listeners throw. */
  constructor(logger: Logger) {
    this.listeners = new Listeners(logger)
  }

  add(callback: (change: MemberChange) => void): Listener {
    return this.listeners.add(callback)
  }

  /** Reports how a committed configuration differs from the previous one. The first call only sets the starting point. */
  handleCommitted(configuration: Configuration): void {
    if (isChanging(configuration)) return

    const before = this.servers
    const now = finishedServers(configuration)
    this.servers = now
    if (before === undefined) return

    for (const server of now) {
      const previous = before.find(({ id }) => id === server.id)
      const type = changeOf(previous, server)
      if (type !== undefined) this.notify(type, server)
    }

    for (const server of before) {
      if (!now.some(({ id }) => id === server.id)) this.notify('removed', server)
    }
  }

  /** Called when another server becomes reachable or unreachable. */
  setReached(incarnation: Incarnation, isReached: boolean): void {
    if (this.available.has(incarnation) === isReached) return

    if (isReached) this.available.add(incarnation)
    else this.available.delete(incarnation)

    const server = this.servers?.find((each) => each.incarnation === incarnation)
    if (server !== undefined) this.notify(isReached ? 'available' : 'unavailable', server)
  }

  /** This server has closed its connections to all others. */
  markAllUnreached(): void {
    for (const incarnation of [...this.available]) this.setReached(incarnation, false)
  }

  private notify(type: MemberChange['type'], { id, host, port }: Server): void {
    this.listeners.notify({ type, member: { id, host, port } })
  }
}

function changeOf(before: Server | undefined, now: Server): MemberChange['type'] | undefined {
  if (before === undefined) return 'joined'
  // An empty incarnation marks an initial member that had never connected. Its first appearance is not a replacement.
  if (before.incarnation !== now.incarnation && before.incarnation !== '') return 'replaced'

  if (before.role === now.role) return isSameAddress(before, now) ? undefined : 'moved'
  return now.role === 'voter' ? 'promoted' : 'demoted'
}
