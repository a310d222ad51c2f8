import type { ResourceType } from '@copycat/core'
import type { StateSummary } from '@copycat/protocol'
import type { ResourceTypeMetrics } from '@copycat/utils'
import type { Stats } from '@copycat/utils/internal'
import type { ManagedResource } from './managed-resource.ts'
import type { SmallState } from './small-state.ts'

/** Each stat becomes a time series, and clients decide how many resources exist, so the number is limited. */
const maxResources = 100
const maxStats = 16

/** Collects the stats of resources whose type has `hasMetrics`. Its cost does not grow with the number of resources. */
export class ResourceStats {
  /** The resources of each type in the order of creation, so that all members report the same first 100. */
  private readonly byType = new Map<ResourceType, Set<ManagedResource>>()
  /** Caches the stats of passivated resources, because summarizing one requires loading its state. */
  private readonly ofPassivated = new WeakMap<ManagedResource, { readonly state: SmallState; readonly stats: Stats }>()
  private readonly summary: (resource: ManagedResource) => StateSummary

  constructor(summary: (resource: ManagedResource) => StateSummary) {
    this.summary = summary
  }

  add(resource: ManagedResource): void {
    const { type } = resource
    if (type.hasMetrics !== true) return

    const resources = this.byType.get(type) ?? new Set()
    resources.add(resource)
    this.byType.set(type, resources)
  }

  delete(resource: ManagedResource): void {
    this.byType.get(resource.type)?.delete(resource)
  }

  clear(): void {
    this.byType.clear()
  }

  measure(): ResourceTypeMetrics[] {
    return Array.from(this.byType, ([type, all]) => {
      const resources = []
      for (const resource of all) {
        resources.push({ path: resource.path, stats: this.statsOf(resource) })
        if (resources.length === maxResources) break
      }
      return { type: type.type, count: all.size, resources }
    })
  }

  private statsOf(resource: ManagedResource): Stats {
    const { passivated } = resource
    if (passivated === undefined) return this.read(resource)

    if (this.ofPassivated.get(resource)?.state !== passivated)
      this.ofPassivated.set(resource, { state: passivated, stats: this.read(resource) })
    return this.ofPassivated.get(resource)!.stats
  }

  private read(resource: ManagedResource): Stats {
    try {
      const { counts, dates = {} } = this.summary(resource)
      // Metrics have times in seconds.
      const seconds = Object.entries(dates).map(([name, date]) => [name, date / 1_000] as const)
      const stats = [...Object.entries(counts), ...seconds]
      return Object.fromEntries(stats.filter(([, value]) => Number.isFinite(value)).slice(0, maxStats))
    } catch {
      // A malformed summary, or a passivated state that cannot be read, must not keep the other metrics from being published.
      return {}
    }
  }
}
