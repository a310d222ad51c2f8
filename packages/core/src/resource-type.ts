import { isWireName } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import { ConfigurationError } from '@copycat/utils'
import type { ResourceContext } from './resource-context.ts'
import type { Resource } from './resource.ts'

/** A resource class. Clients construct it, and replicas run its state machine. */
export interface ResourceType<R extends Resource = Resource> {
  new (context: ResourceContext): R
  readonly name: string
  /**
   * The type's name in messages and in the log: 1 to 64 characters from `a-z A-Z 0-9 . _ -`. It is not the name of the class,
   * because minifiers change that.
   */
  readonly type: string
  /**
   * The code revision: the version of the state machine's behavior (not etcd's revision). Raise it whenever the state
   * machine would treat a command differently, and keep the old behavior for an older `commit.revision`. The cluster
   * upgrades when all members have the new code, and existing resources are kept.
   * @default the `revision` of the state machine's class, or else its highest `since`, or 1
   */
  readonly revision?: number
  /**
   * Whether metrics show the `counts` that `summarize()` of the state machine returns, with the path of the resource. Each member
   * asks once a second while metrics are collected: the 100 oldest resources of the type, for 16 numbers at most.
   *
   * Use fixed names for them, because each makes a time series.
   * @default false
   */
  readonly hasMetrics?: boolean
  /**
   * Whether the state machine evicts old entries while `executor.isOverQuota`, like a cache, because its keys come from untrusted
   * callers. Such resources share a tenth of the memory quota, and are over quota beyond that even while plenty of memory is
   * free.
   * @default false
   */
  readonly evictsOverQuota?: boolean
  /** @internal The name of a command that sends its input to all `owningSessions()`, and waits until they have room for it. */
  readonly '~broadcast'?: string
  /**
   * Constructs an empty state machine. Every replica calls it for each resource that is created, and again when it takes the
   * state of a resource from a snapshot.
   */
  stateMachine(): StateMachine
}

/** Whether this type stands for a defined resource without having its definition. Replicas and restores use such types. */
export function lacksDefinition(type: ResourceType): boolean {
  return '~lacksDefinition' in type
}

/**
 * Checks that a value is a resource type.
 * @throws {ConfigurationError} naming `option` when `type` is not a class of resources.
 */
export function checkResourceType(type: unknown, option: string): asserts type is ResourceType {
  if (typeof type !== 'function') throw new ConfigurationError(option, type, 'must be a resource class, such as DistributedMap')

  const { name, type: wireName, stateMachine } = type as Partial<ResourceType>
  if (!isWireName(wireName)) {
    throw new ConfigurationError(`${option} ${name}.type`, wireName, 'must be 1 to 64 characters from a-z A-Z 0-9 . _ -')
  }

  // Members announce the revision of Copycat's own code under this name.
  if (wireName === 'copycat') throw new ConfigurationError(`${option} ${name}.type`, wireName, 'must not be a reserved name')

  if ('version' in type) {
    const message = `the resource class ${name} declares a version: remove it, and raise revision when its behavior changes`
    throw new ConfigurationError(`${option} ${name}.version`, type.version, 'must not be declared', message)
  }

  if (typeof stateMachine === 'function') return
  throw new ConfigurationError(
    `${option} ${name}.stateMachine`,
    stateMachine,
    'must be a static method that creates a state machine',
  )
}
