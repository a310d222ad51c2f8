import type { ManagedResource } from './managed-resource.ts'

/** This many most recently loaded or created resources stay loaded. */
const maxNewest = 256

/** A resource counts as regularly used if it is reloaded within this many loads of other resources after its passivation. */
const maxRegular = 16_384

/**
 * Decides when idle resources are passivated, that is, replaced by their snapshot bytes. A loaded idle lock takes 10 KB, and
 * there may be a million. Loading one takes as long as ten commands, so regularly used resources should stay loaded, however many
 * there are.
 *
 * Replicas may decide differently, because a query loads a resource on one replica only. Passivation has no effect on results,
 * events, timers and hashes.
 */
export class PassivationPolicy {
  private readonly newest = new Set<ManagedResource>()
  private readonly passivate: (resource: ManagedResource) => void
  /** A logical clock: the number of resources created or loaded so far. */
  private clock = 0

  /** @param passivate called with a resource that should be passivated now, if it is idle. */
  constructor(passivate: (resource: ManagedResource) => void) {
    this.passivate = passivate
  }

  /** Records that a resource was created or loaded. It may passivate the oldest loaded one. */
  recordLoad(resource: ManagedResource): void {
    this.clock += 1
    // A regularly used resource is passivated only when a snapshot finds it unused since the previous snapshot. Transactions rely
    // on this: reloading a resource that was just passivated must not passivate another.
    if (this.clock - resource.passivatedAt <= maxRegular) return

    this.newest.add(resource)
    if (this.newest.size <= maxNewest) return

    const [oldest] = this.newest
    this.newest.delete(oldest!)
    this.passivate(oldest!)
  }

  /** The resource was passivated or deleted. */
  recordPassivation(resource: ManagedResource): void {
    this.newest.delete(resource)
    resource.passivatedAt = this.clock
  }

  /**
   * Stops keeping a resource loaded for its regular use.
   * @returns whether it was being kept.
   */
  endRegularUse(resource: ManagedResource): boolean {
    if (resource.executor === undefined || resource.passivatedAt === -Infinity || this.newest.has(resource)) return false

    resource.passivatedAt = -Infinity
    return true
  }

  clear(): void {
    this.newest.clear()
  }
}
