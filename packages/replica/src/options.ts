import type { RecoveryStrategy } from '@copycat/client'
import type { ResourceType } from '@copycat/core'
import { lacksDefinition } from '@copycat/core/internal'
import { checkClientName } from '@copycat/protocol/internal'
import { UnknownResourceError } from '@copycat/protocol'
import type { RaftServerOptions } from '@copycat/raft'
import { serverOptionRules } from '@copycat/raft/internal'
import type { ResourceManagerOptions } from '@copycat/resource-manager'
import type { Storage } from '@copycat/storage'
import type { Transport } from '@copycat/transport'
import { checkDuration, checkOptions, ConfigurationError, type Duration, type OptionRules } from '@copycat/utils'
import { type ModuleReference, plainData, plainReference } from './thread/module-reference.ts'
import type { ThreadOptions } from './thread/server-thread.ts'
import type { ThreadResource, ThreadStart } from './thread/thread-messages.ts'

/** Options for a `CopycatReplica`, wherever its server runs. */
interface CommonOptions extends Omit<RaftServerOptions, 'stateMachine' | 'serializer' | 'transport' | 'storage' | 'context'> {
  /**
   * What the replica's own client does when the cluster has ended its session: `close`, after which every call fails, `recover`,
   * or a function that decides.
   * @default 'recover'
   */
  readonly recovery?: RecoveryStrategy
  /**
   * Milliseconds after which a call through this replica rejects, like the `callTimeout` option of `CopycatClient.open`.
   * @default 30_000
   */
  readonly callTimeout?: Duration | undefined
  /**
   * Milliseconds that `close` may wait for unfinished writes, and the default `timeout` of `drain`.
   * @default 10_000
   */
  readonly drainTimeout?: Duration
  /**
   * Shortest stall of the event loop that the replica's own client reports, in milliseconds.
   * @default 1000
   */
  readonly stallThreshold?: Duration
  /**
   * The name that operators see for the replica's own client, like the `name` option of `CopycatClient.open`.
   * @default host and process id
   */
  readonly name?: string
}

/** Options for a `CopycatReplica` whose server runs in the application's thread. */
export interface CopycatReplicaOptions extends CommonOptions {
  /**
   * Where the server runs. With `worker`, the cluster stays healthy while the application blocks its event loop. The blocked
   * process itself still loses its session and its locks after the session timeout. Each operation passes from one thread to
   * the other and back.
   * @default 'main'
   */
  readonly thread?: 'main'
  readonly transport: Transport
  readonly storage: Storage
  readonly context?: NonNullable<RaftServerOptions['context']>
  /** The resource types that this replica can run. A resource can be created once every replica lists its type. */
  readonly resources: readonly ResourceType[]
  /**
   * Encodes operations and results of resources. All replicas and clients need one with the same settings.
   * @default `new Serializer()`
   */
  readonly serializer?: ResourceManagerOptions['serializer']
  readonly threadOptions?: never
}

/**
 * Options for a `CopycatReplica` whose server runs in a worker thread. Objects cannot be sent to a thread, so it constructs its
 * own copies. Built-in transports, storage and resources support this out of the box. All others need a reference to their
 * module.
 *
 * `reloadSecrets` and `reloadCertificates` on your transport don't reach the thread's copy. If the thread crashes, the replica
 * fails, and pending calls reject with `COPYCAT_CLOSED`. In a bundle without `@copycat/all`, the thread's entry point is
 * `@copycat/replica/replica-thread`.
 */
export interface WorkerReplicaOptions extends CommonOptions {
  readonly thread: 'worker'
  /** A `TcpTransport` or `WebSocketTransport`, of which the thread makes a copy, or a reference. The thread adds the `logger`. */
  readonly transport: Transport | ModuleReference
  /** A `Storage` without a `fileSystem` of its own, or a reference. */
  readonly storage: Storage | ModuleReference
  /** Each item is a built-in type, the URL of a module (all types that it exports are used), or a reference to one export. */
  readonly resources: readonly (ResourceType | URL | ModuleReference)[]
  /**
   * A `Serializer`, constructed once in each of the two threads.
   * @default `new Serializer()`
   */
  readonly serializer?: ModuleReference
  /** Options for the thread itself. */
  readonly threadOptions?: ThreadOptions
  /** Not available: a clock cannot be sent to a thread. */
  readonly context?: never
}

/** Options of a `CopycatReplica`, wherever it runs. */
export type AnyReplicaOptions = CopycatReplicaOptions | WorkerReplicaOptions

const { stateMachine: _stateMachine, serializer: _serializer, ...commonRules } = serverOptionRules

const optionRules: OptionRules<CopycatReplicaOptions> = Object.freeze({
  ...commonRules,
  recovery: true,
  callTimeout: true,
  drainTimeout: true,
  stallThreshold: (option: string, value: unknown) => checkDuration(option, value, { allowInfinity: true }),
  name: true,
  thread: true,
  threadOptions: true,
  resources: true,
  serializer: true,
})

/**
 * Checks the options that `RaftServer` does not check.
 * @throws {ConfigurationError}
 */
export function checkReplicaOptions(options: AnyReplicaOptions): void {
  checkOptions(options, optionRules, 'open(options)')

  const { thread, resources, storage, transport, callTimeout, drainTimeout, name } = options
  if (name !== undefined) checkClientName(name)
  if (drainTimeout !== undefined) checkDuration('drainTimeout', drainTimeout, { allowZero: true })
  if (callTimeout !== undefined) checkDuration('callTimeout', callTimeout, { allowInfinity: true })
  if (!Array.isArray(resources) || resources.length === 0) {
    throw new ConfigurationError('resources', resources, 'must list the resource types that the replica can run')
  }

  if (thread === 'worker') return
  if (thread !== undefined && thread !== 'main') throw new ConfigurationError('thread', thread, "must be 'main' or 'worker'")
  if (!hasMethods(storage, 'open'))
    throw new ConfigurationError('storage', storage, 'must be a Storage instance, such as new Storage({ directory })')
  if (!hasMethods(transport, 'connect', 'listen'))
    throw new ConfigurationError('transport', typeof transport === 'object' ? '(hidden)' : transport, 'must be a Transport')
}

/**
 * Fails early for a type that is not in this replica's `resources`, because it could never be created. In worker mode only the
 * thread knows the types, so a warning is logged instead.
 * @throws {UnknownResourceError}
 */
export function checkIsListed(wanted: ResourceType, options: AnyReplicaOptions): void {
  // For a value that is not a resource type at all, the client has a better error.
  if (options.thread === 'worker' || typeof (wanted as Partial<ResourceType> | undefined)?.type !== 'string') return
  // A restore creates a defined resource without its definition.
  if (lacksDefinition(wanted)) return
  if (options.resources.some(({ type }) => type === wanted.type)) return

  throw new UnknownResourceError(`this replica cannot run ${wanted.type}: add ${wanted.name} to its \`resources\``)
}

/** The options that a replica passes on to its server. */
export function serverOptionsOf<Options extends AnyReplicaOptions>(
  options: Options,
): Pick<Options, Exclude<keyof RaftServerOptions, 'serializer'> & keyof Options> {
  return picked(options, ...(Object.keys(commonRules) as (Exclude<keyof RaftServerOptions, 'serializer'> & keyof Options)[]))
}

/** The named options that are present. */
export function picked<O extends object, K extends keyof O>(options: O, ...names: readonly K[]): Pick<O, K> {
  const present = names.filter((name) => name in options)
  return Object.fromEntries(present.map((name) => [name, options[name]])) as Pick<O, K>
}

/**
 * The message that starts a worker thread.
 * @throws {ConfigurationError} naming an option that cannot be sent to a thread.
 */
export function threadStart(options: WorkerReplicaOptions): Omit<ThreadStart, 'port'> {
  const { transport, storage, resources, serializer } = options
  const { transport: _transport, storage: _storage, logger: _logger, signal: _signal, ...plain } = serverOptionsOf(options)
  if ('context' in plain)
    throw new ConfigurationError(
      'context',
      plain.context,
      'cannot be used with thread: worker, which always uses the system clock',
    )
  for (const [option, value] of Object.entries(plain)) plainData(value, option)

  return {
    options: plain,
    transport: plainReference(transport, 'transport'),
    storage: plainReference(storage, 'storage'),
    resources: resources.map((each, index) => threadResource(each, `resources[${index}]`)),
    serializer: serializer === undefined ? undefined : plainReference(serializer, 'serializer'),
  }
}

function threadResource(resource: ResourceType | URL | ModuleReference, option: string): ThreadResource {
  if (resource instanceof URL) return { url: resource.href }
  if (typeof resource !== 'function') return plainReference(resource, option)

  // Built-in state machine classes declare `deterministic`. Only an own property counts, so that a subclass is not taken for one.
  if (Object.hasOwn(resource.stateMachine().constructor, 'deterministic')) return { builtIn: resource.type }

  const rule = "must be the URL of its module for thread: 'worker', such as new URL('./resources.js', import.meta.url)"
  throw new ConfigurationError(option, resource.type, rule)
}

function hasMethods(value: unknown, ...names: readonly string[]): boolean {
  return (
    typeof value === 'object'
    && value !== null
    && names.every((name) => typeof (value as Record<string, unknown>)[name] === 'function')
  )
}
