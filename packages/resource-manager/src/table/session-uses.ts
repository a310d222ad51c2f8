import type { SessionId } from '@copycat/utils'
import type { ManagedResource } from './managed-resource.ts'

/**
 * Tracks which resources each session has sent commands to. Only these are notified when it ends, so a short-lived session does
 * not have to load thousands of idle resources.
 */
export class SessionUses {
  private readonly bySession = new Map<SessionId, Set<ManagedResource>>()

  /** The session has sent the resource a command. */
  add(session: SessionId, resource: ManagedResource): void {
    const { users } = resource
    if (users?.has(session) === true) return

    if (users === undefined) resource.users = new Set([session])
    else users.add(session)

    const resources = this.bySession.get(session)
    if (resources === undefined) this.bySession.set(session, new Set([resource]))
    else resources.add(resource)
  }

  /**
   * The resources that the session has used, in order of creation. Order of use would differ between replicas, because a replica
   * may have forgotten an earlier use that left no state.
   */
  of(session: SessionId): ManagedResource[] {
    return [...(this.bySession.get(session) ?? [])].sort((a, b) => a.id - b.id)
  }

  /** The session has ended. */
  end(session: SessionId): void {
    for (const { users } of this.bySession.get(session) ?? []) users!.delete(session)
    this.bySession.delete(session)
  }

  /** Forgets all uses of a resource: it was deleted, or no session owns anything there. */
  delete(resource: ManagedResource): void {
    for (const session of resource.users ?? []) {
      const resources = this.bySession.get(session)!
      resources.delete(resource)
      if (resources.size === 0) this.bySession.delete(session)
    }
    resource.users = undefined
  }

  clear(): void {
    this.bySession.clear()
  }
}
