import type { ReplicatedRuntime, StatePart } from '@copycat/state-machine/runtime'
import type { ManagedResource } from './managed-resource.ts'

/** Between this many and twice this many most recently changed resources are remembered. */
const minRecent = 256

/** Up to this many changed resources may stay unhashed until `total`. One `catchUp` hashes at most this many of the excess. */
const maxChanged = 1_024

/** The hash of all resources. It does not depend on their order, and only resources that have changed are hashed again. */
export class StateHashes {
  private sum = 0
  private readonly changed = new Set<ManagedResource>()
  /** The resources that were hashed most recently, the latest at the end. */
  private recent = new Set<ManagedResource>()

  /** Invalidates the hash of a resource that was added, or is about to change. */
  invalidate(resource: ManagedResource): void {
    if (resource.hash !== undefined) this.sum = (this.sum - contributionOf(resource, resource.hash)) | 0
    resource.hash = undefined
    this.changed.add(resource)
  }

  /** Sets the known hash of a resource, such as one from a snapshot, and adds it to the total. */
  record(resource: ManagedResource, hash: number): void {
    resource.hash = hash
    this.sum = (this.sum + contributionOf(resource, hash)) | 0
  }

  remove(resource: ManagedResource): void {
    this.invalidate(resource)
    this.changed.delete(resource)
    this.recent.delete(resource)
  }

  clear(): void {
    this.sum = 0
    this.changed.clear()
    this.recent.clear()
  }

  ensureHash(resource: ManagedResource): number {
    if (resource.hash !== undefined) return resource.hash

    this.changed.delete(resource)
    this.recent.delete(resource)
    if (this.recent.size === 2 * minRecent) this.recent = new Set([...this.recent].slice(minRecent))
    this.recent.add(resource)

    const hash = hashOf(resource.executor!)
    this.record(resource, hash)
    return hash
  }

  /** The loaded resources that changed most recently, newest first. */
  *parts(): Generator<StatePart, void, undefined> {
    for (const { path, type, executor } of [...this.recent].reverse())
      for (const part of executor?.stateParts() ?? []) yield { ...part, name: `the resource '${path}' (${type.type})` }
  }

  /** Hashes some resources early if very many have changed, so that the next total does not take long. */
  catchUp(): void {
    const left = Math.max(maxChanged, this.changed.size - maxChanged)
    for (const resource of this.changed) {
      if (this.changed.size <= left) return
      this.ensureHash(resource)
    }
  }

  total(): number {
    for (const resource of this.changed) this.ensureHash(resource)
    return this.sum
  }
}

/** The hash of one resource's state. */
export function hashOf(executor: ReplicatedRuntime): number {
  try {
    return executor.stateHash()
  } catch {
    // The state cannot be captured. Snapshots fail too, and report the reason.
    return 0
  }
}

/** A resource's contribution to the total hash. */
function contributionOf({ id }: ManagedResource, hash: number): number {
  const mixed = Math.imul(hash ^ Math.imul(id | 0, 0x9e37_79b1), 0x85eb_ca6b)
  return mixed ^ (mixed >>> 15)
}
