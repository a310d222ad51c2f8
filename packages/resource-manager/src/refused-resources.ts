import type { ResourceId } from '@copycat/core/internal'
import { type Changes, firstFieldKey } from '@copycat/defined-state'
import type { HealthProblem } from '@copycat/protocol'
import type { CopycatError } from '@copycat/utils'
import type { ManagedResource } from './table/managed-resource.ts'

/** A health report names at most this many resources, and counts at most that many. */
const maxNamed = 10
const maxCounted = 1_000

/**
 * The defined resources whose calls this member has rejected because a field seems to have been renamed. That depends on its own
 * code, and a query logs nothing, so they are only in memory.
 */
export class RefusedResources {
  private readonly find: (id: ResourceId) => ManagedResource | undefined
  private readonly refusals = new Map<ManagedResource, HealthProblem>()

  constructor(find: (id: ResourceId) => ManagedResource | undefined) {
    this.find = find
  }

  add(resource: ManagedResource, { code, message }: CopycatError, since: number): void {
    if (this.refusals.has(resource) || this.refusals.size >= maxCounted) return
    this.refusals.set(resource, { code, message: `'${resource.path}': ${message}`, since })
  }

  /** Forgets a resource whose fields or marks have been written, because the leader's code could open it. */
  changed(resource: ManagedResource, { writes }: Changes): void {
    if (this.refusals.has(resource) && writes.keys().some((key) => key >= firstFieldKey)) this.refusals.delete(resource)
  }

  problems(): HealthProblem[] {
    const { refusals } = this
    for (const resource of refusals.keys()) if (this.find(resource.id) !== resource) refusals.delete(resource)

    const named = refusals.values().take(maxNamed).toArray()
    const more = refusals.size - named.length
    if (more === 0) return named

    const last = named.at(-1)!
    return named.with(-1, { ...last, message: `${last.message}. At least ${more} more resources are affected` })
  }
}
