import type { ResourceType } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import type { StateMachine } from '@copycat/state-machine'
import { silentLogger } from '@copycat/utils'
import type { Replica } from './replicas.ts'

/**
 * Creates a runtime for resources, as a replica has it. Its `machine` lists the state machines that the resources have at that
 * moment, in the order of their paths, and loads those that are passivated.
 * @param timerThrew gets errors of timers and session hooks.
 */
export function resourceReplica(
  types: readonly ResourceType[],
  timerThrew: (error: unknown) => void,
): Replica<Iterable<StateMachine>> {
  const logger = { ...silentLogger, error: (_: string, error: unknown) => timerThrew(error) }
  const runtime = new ListedResources(types, { logger })
  return { machine: runtime, runtime }
}

class ListedResources extends ResourceManager {
  *[Symbol.iterator](): Iterator<StateMachine> {
    const { resources } = this
    for (const path of resources.paths('', '', Infinity)) yield resources.load(resources.at(path)!)['machine']
  }
}
