import type { ResourceType } from '@copycat/core'
import type { StateMachineExecutor } from '@copycat/executor'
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

  /** Whether its state machine has the method `recreate`. */
  get canRecreate(): boolean {
    return this.executor.machine.recreate !== undefined
  }

  /** What `recreate` of its state machine returns. Undefined: it has no such method. */
  recreate(time: number, revision: number): Iterable<Command<unknown>> | undefined {
    return this.executor.machine.recreate?.(time, revision)
  }

  protected override keeps(path: string): boolean {
    return path === this.path
  }

  private get executor(): StateMachineExecutor {
    const resource = this.resources.at(this.path)!
    if (resource.isSuspended) this.resources.resume(resource)
    return this.resources.load(resource)
  }
}
