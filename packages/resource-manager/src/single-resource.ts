import type { ResourceType } from '@copycat/core'
import type { Command } from '@copycat/protocol'
import { ResourceManager, type ResourceManagerOptions } from './resource-manager.ts'

/** Takes one resource from a snapshot. It skips all others, so it needs neither their types nor memory for them. */
export class SingleResource extends ResourceManager {
  private readonly path: string

  constructor(path: string, types: readonly ResourceType[], options: ResourceManagerOptions) {
    super(types, options)
    this.path = path
  }

  /** The type of the resource. Undefined: the snapshot has none at the path. */
  get type(): ResourceType | undefined {
    return this.resources.at(this.path)?.type
  }

  /** What `recreate` of its state machine returns. Undefined: it has no such method. */
  recreate(time: number): Iterable<Command<unknown>> | undefined {
    const resource = this.resources.at(this.path)!
    if (resource.isSuspended) this.resources.resume(resource)
    return this.resources.load(resource).recreate(time)
  }

  protected override keeps(path: string): boolean {
    return path === this.path
  }
}
