import type { ResourceId } from '@copycat/core/internal'
import { hasRule } from '@copycat/utils'
import type { ManagedResource } from './table/managed-resource.ts'
import type { ResourceTable } from './table/resource-table.ts'

/** One call of {@link UnmarkedResources.next} visits this many resources at most. */
const maxVisited = 1_024

/**
 * Releases up to 0.11.3 let a definition drop one field and add another, and what they could open must still open. So in a
 * cluster that may just have run one, a resource without marks is not checked for renamed fields. The leader marks them all, so
 * that they stay open after the switch, and later edits are checked.
 */
export class UnmarkedResources {
  private readonly resources: ResourceTable
  private readonly revision: () => number
  /** The resources that this leader has yet to visit. It goes on after the switch, because its definitions are still the same. */
  private unvisited = new Set<ResourceId>()

  /** @param revision returns the active revision of Copycat. */
  constructor(resources: ResourceTable, revision: () => number) {
    this.resources = resources
    this.revision = revision
  }

  get isPending(): boolean {
    return this.unvisited.size > 0
  }

  /** Whether the resource may have unrelated new fields, if it has no marks. */
  isExempt({ id }: ManagedResource): boolean {
    return !hasRule(this.revision(), 'checkedRenames') || this.unvisited.has(id)
  }

  /** Call it whenever this member starts or stops leading. */
  reset(): void {
    this.unvisited = new Set()
    if (hasRule(this.revision(), 'checkedRenames')) return

    for (const { id, isDefined } of this.resources.values()) if (isDefined) this.unvisited.add(id)
  }

  /** The next resources to mark. If the caller stops early, it gets the last one again, because it may have dropped its marks. */
  *next(): Generator<ManagedResource, void, undefined> {
    for (const id of this.unvisited.values().take(maxVisited)) {
      const resource = this.resources.get(id)
      if (resource !== undefined) yield resource
      this.unvisited.delete(id)
    }
  }
}
