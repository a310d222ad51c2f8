import type { StoredVersions } from '@copycat/state-machine/runtime'
import type { ManagedResource } from './managed-resource.ts'

/** Counts the resources of each type by the oldest code revision that they need, so that `health()` need not scan them all. */
export class RevisionCounts {
  private readonly counts = new Map<string, Map<number, number>>()
  /** The same for the versions of defined resources. */
  private readonly versions = new Map<string, Map<number, number>>()

  count({ type, isDefined, oldestRevision }: ManagedResource, change: 1 | -1): void {
    const key = type.type
    const byType = isDefined ? this.versions : this.counts
    const counts = byType.get(key) ?? new Map<number, number>()

    counts.set(oldestRevision, (counts.get(oldestRevision) ?? 0) + change)
    byType.set(key, counts)
  }

  /** The oldest code revision that any resource of this type needs. Undefined when there is no resource of the type. */
  oldest(key: string): number | undefined {
    const held = heldOf(this.counts.get(key))
    return held.length === 0 ? undefined : Math.min(...held)
  }

  /** The range of versions for each defined type that has resources. Those that are being restored have no version yet. */
  versionRanges(): Map<string, StoredVersions> {
    const ranges = new Map<string, StoredVersions>()
    for (const [key, counts] of this.versions) {
      const held = heldOf(counts).filter((version) => version > 0)
      if (held.length > 0) ranges.set(key, { oldest: Math.min(...held), newest: Math.max(...held) })
    }
    return ranges
  }

  clear(): void {
    this.counts.clear()
    this.versions.clear()
  }
}

function heldOf(counts: ReadonlyMap<number, number> | undefined): number[] {
  return [...(counts ?? [])].filter(([, count]) => count > 0).map(([revision]) => revision)
}
