import type { Position } from '@copycat/state-machine'
import type { KnownTypes } from './known-types.ts'
import type { ManagedResource } from './table/managed-resource.ts'
import type { ResourceTable } from './table/resource-table.ts'

/** How many resources one log entry upgrades. */
// Decides replicated state.
const upgradesPerEntry = 50

/**
 * Upgrades the built-in resources that convert their state, after the cluster has switched to a new revision. Otherwise a map
 * that nobody writes would keep its deleted values for ever. The oldest resources go first, so no position needs to be stored.
 */
export class IdleUpgrades {
  private readonly resources: ResourceTable
  private readonly types: KnownTypes
  /** False once no resource is behind, which spares each entry the check. */
  private mayBePending = true
  /** All resources before it are up to date. */
  private cursor: Iterator<ManagedResource> | undefined

  constructor(resources: ResourceTable, types: KnownTypes) {
    this.resources = resources
    this.types = types
  }

  get isPending(): boolean {
    this.mayBePending &&= this.types.convertingBuiltIns.some((type) =>
      this.types.isBehind(type, this.resources.revisions.oldest(type.type) ?? Infinity),
    )
    return this.mayBePending
  }

  /** Call it when the active revisions or all resources have been replaced. */
  reset(): void {
    this.mayBePending = true
    this.cursor = undefined
  }

  upgradeSome(position: Position): void {
    const { resources, types } = this
    for (let count = 0; count < upgradesPerEntry && this.isPending; count++) {
      this.cursor ??= resources.values()[Symbol.iterator]()

      let resource: ManagedResource
      do resource = this.cursor.next().value as ManagedResource
      while (!types.convertingBuiltIns.includes(resource.type) || !types.isBehind(resource.type, resource.oldestRevision))

      const executor = resources.forChange(resource)
      while (types.isBehind(resource.type, executor.revision)) executor.upgrade(position)
    }
  }
}
