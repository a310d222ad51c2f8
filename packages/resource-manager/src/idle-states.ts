import type { ResourceType } from '@copycat/core'
import { forEachInSlices, mixHash, type SnapshotInstallation } from '@copycat/state-machine'
import type { KnownTypes } from './known-types.ts'
import type { ManagedResource } from './table/managed-resource.ts'
import type { ResourceTable } from './table/resource-table.ts'

/** The most states of one group that are read. A small one takes about 15 µs. */
const maxChecked = 10_000

/** The most paths in a warning. */
const maxPaths = 10

/** One resource for each different state, by its fingerprint. Resources that were never written all have the same one. */
type Group = Map<number, ManagedResource>

/** The idle resources of a class: those that need only the active revision or a later one, and the others. */
interface Groups {
  readonly current: Group
  readonly behind: Group
}

/**
 * Checks that an application's classes can read their idle resources, which a snapshot's installation leaves as bytes. Otherwise
 * a release that can't would reach every member, and the next call would stop them all.
 */
export class IdleStates {
  private readonly resources: ResourceTable
  private readonly types: KnownTypes
  private readonly warn: (message: string) => void
  /** A member that catches up installs a second snapshot, and should not repeat its warnings. */
  private readonly warnings = new Map<ResourceType, string>()

  constructor(resources: ResourceTable, types: KnownTypes, warn: (message: string) => void) {
    this.resources = resources
    this.types = types
    this.warn = warn
  }

  /** @throws {HaltError} if a resource can't be read, unless it has missed the upgrade to the active revision. */
  *check(): SnapshotInstallation {
    const groupsByType = yield* this.groupResources()

    for (const [type, { current, behind }] of groupsByType) {
      if (current.size + behind.size === 0 || this.types.mayShareState(type)) continue

      for (const resource of sampleOf(current)) {
        this.resources.checkReadable(resource)
        yield
      }

      yield* this.reportAbandoned(type, behind)
    }
  }

  private *groupResources(): SnapshotInstallation<Map<ResourceType, Groups>> {
    const groupsByType = new Map<ResourceType, Groups>()
    for (const type of this.types.customClasses) groupsByType.set(type, { current: new Map(), behind: new Map() })
    if (groupsByType.size === 0) return groupsByType

    yield* forEachInSlices(this.resources.values(), (resource) => {
      const { type, passivated, oldestRevision } = resource
      const groups = groupsByType.get(type)
      if (groups === undefined || passivated === undefined) return

      const group = this.types.isBehind(type, oldestRevision) ? groups.behind : groups.current
      const fingerprint = fingerprintOf(resource)
      if (!group.has(fingerprint)) group.set(fingerprint, resource)
    })
    return groupsByType
  }

  /** An abandoned resource can outlive the code that reads its revision, which must not keep a member from starting. */
  private *reportAbandoned(type: ResourceType, behind: Group): SnapshotInstallation {
    const unreadable = new Set<number>()
    let firstError: Error | undefined
    for (const resource of sampleOf(behind)) {
      try {
        this.resources.checkReadable(resource)
      } catch (error) {
        if (!this.types.hasMissedUpgrade(type, resource.passivated!)) throw error

        unreadable.add(fingerprintOf(resource))
        firstError ??= error as Error
      }
      yield
    }
    if (firstError === undefined) return

    const paths: string[] = []
    yield* forEachInSlices(this.resources.values(), (resource) => {
      const isIdleOfType = resource.type === type && resource.passivated !== undefined
      if (isIdleOfType && unreadable.has(fingerprintOf(resource))) paths.push(resource.path)
    })

    const warning = describeAbandoned(type, paths, firstError)
    if (this.warnings.get(type) !== warning) this.warn(warning)
    this.warnings.set(type, warning)
  }
}

/**
 * Tells the states of idle resources apart without reading their bytes. The hash ignores properties that have their initial
 * values, so the length is needed too.
 */
function fingerprintOf({ hash, passivated }: ManagedResource): number {
  return mixHash(hash!, passivated!.length)
}

/** A sample is spread from the oldest resource to the newest, because different releases may have written them. */
function sampleOf(group: Group): ManagedResource[] {
  const all = [...group.values()]
  if (all.length <= maxChecked) return all

  const step = (all.length - 1) / (maxChecked - 1)
  return Array.from({ length: maxChecked }, (_, index) => all[Math.round(index * step)]!)
}

function describeAbandoned({ type }: ResourceType, paths: readonly string[], cause: Error): string {
  const listed = paths.slice(0, maxPaths).map((path) => `'${path}'`)
  const more = paths.length > maxPaths ? ` and at least ${paths.length - maxPaths} more` : ''

  return (
    `this release cannot read idle resources that are still at an earlier revision of ${type}: ${listed.join(', ')}${more}. `
    + 'Any call to such a resource, even deleting it, will stop the members. Deploy a release that can read it, and then delete '
    + `it or send it a command. Cause: ${cause.message}`
  )
}
