import type { SessionId } from '@copycat/utils'
import type { ManagedResource } from './managed-resource.ts'
import type { SessionUses } from './session-uses.ts'

/**
 * Tells a leader which sessions an `onConnectionChange` hook hears of. A new leader asks about all sessions in one turn, and
 * would lose its leadership if that took long, so each resource's list is kept until the resource changes.
 *
 * Applying an entry never depends on these lists, because followers don't have them.
 */
export class WatchedSessions {
  private readonly uses: SessionUses
  /** The resources that have changed since they were last asked. */
  private readonly changed = new Set<ManagedResource>()
  /** The resources whose `owningSessions()` fails. They hear of every session. */
  private readonly failing = new Set<ManagedResource>()
  private readonly lists = new Map<ManagedResource, readonly SessionId[]>()
  /** How often each session occurs in {@link lists}. */
  private readonly counts = new Map<SessionId, number>()

  constructor(uses: SessionUses) {
    this.uses = uses
  }

  has(session: SessionId): boolean {
    for (const resource of this.changed) {
      if (this.isListed(session)) return true
      this.ask(resource)
    }
    if (this.isListed(session)) return true

    // A resource without a list hears of the sessions that have used it.
    return this.uses.candidates(session).some((resource) => resource.listener!.watchesConnection() && !this.lists.has(resource))
  }

  /** The resource is new, or about to change. */
  invalidate(resource: ManagedResource): void {
    if (resource.executor?.hooks.listsOwners !== true) return

    this.forgetAnswer(resource)
    this.changed.add(resource)
  }

  /** The resource was deleted or passivated. */
  delete(resource: ManagedResource): void {
    this.forgetAnswer(resource)
    this.changed.delete(resource)
  }

  clear(): void {
    for (const table of [this.changed, this.failing, this.lists, this.counts]) table.clear()
  }

  private isListed(session: SessionId): boolean {
    return this.failing.size > 0 || this.counts.has(session)
  }

  private ask(resource: ManagedResource): void {
    const executor = resource.executor!
    this.changed.delete(resource)
    if (!executor.watchesConnection()) return

    const owners = executor.hooks.owningSessions
    if (owners === 'unknown') {
      this.failing.add(resource)
    } else if (owners !== undefined) {
      this.lists.set(resource, owners)
      for (const owner of owners) this.count(owner, 1)
    }
  }

  private forgetAnswer(resource: ManagedResource): void {
    for (const owner of this.lists.get(resource) ?? []) this.count(owner, -1)
    this.lists.delete(resource)
    this.failing.delete(resource)
  }

  private count(session: SessionId, change: 1 | -1): void {
    const count = (this.counts.get(session) ?? 0) + change
    if (count === 0) this.counts.delete(session)
    else this.counts.set(session, count)
  }
}
