import type { BufferOutput } from '@copycat/buffer'
import { ClosedError, CopycatError, toMilliseconds, withoutAsyncContext } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { ResourceDeletedError, ResourceTypeError } from './errors.ts'
import type { ResourceEvents } from './events/resource-events.ts'
import { type Creation, decodeCreation, ManagerTag } from './manager-operations.ts'
import type { CallOptions, OperationClient } from './operation-client.ts'
import { PendingCreation } from './pending-creation.ts'
import type { ResourceId } from './resource-path.ts'
import { lacksDefinition, type ResourceType } from './resource-type.ts'

/** Polling interval in milliseconds while waiting for all members to support a type. */
const askInterval = 250

/** Milliseconds between two warnings about a type that members lack. */
const warningInterval = 60_000

/** A type that members lack, and the resources that wait for it. */
interface PendingType {
  readonly type: ResourceType
  /** The resources that wait for this type, by path. */
  readonly creations: Map<string, PendingCreation>
  /** Monotonic time at which the leader first refused to create a resource of this type. */
  readonly since: number
  /** The latest reason that the cluster has given. */
  unavailableReason: string
}

/** Looks for the resource at a path. */
type Find = (path: string, options: CallOptions) => Promise<Creation | undefined>

/**
 * Creates the resources of one client.
 *
 * The leader refuses a type that some members lack, as they do in a rolling update. `create` must not wait for them: an
 * application reports ready after its start-up, and the next member is updated only then. So the caller gets a
 * {@link PendingCreation}, and this class creates the resource later. It waits by queries, which write nothing to the log.
 */
export class ResourceCreator {
  private readonly client: OperationClient
  private readonly events: ResourceEvents
  private readonly find: Find
  /** The types that members lack, by name. Each type has one polling loop, however many resources wait for it. */
  private readonly pendingTypes = new Map<string, PendingType>()

  constructor(client: OperationClient, events: ResourceEvents, find: Find) {
    this.client = client
    this.events = events
    this.find = find
  }

  /** A message for each type that members lack, with the monotonic time since which resources wait for it. */
  get waits(): { readonly message: string; readonly since: number }[] {
    return [...this.pendingTypes.values()].flatMap(({ creations, since }) => {
      const [first] = creations.values()
      return first === undefined ? [] : [{ message: first.reason, since }]
    })
  }

  /** @throws (rejects) {ResourceTypeError} */
  async create(path: string, type: ResourceType, options: CallOptions): Promise<ResourceId | PendingCreation> {
    const { client } = this
    const key = type.type
    const deadline = client.monotonic() + toMilliseconds('timeout', options.timeout ?? client.callTimeout)
    const inTimeLeft = (): CallOptions => ({ ...options, timeout: Math.max(1, deadline - client.monotonic()) })

    let result = await this.attempt(path, type, options)
    // All members have the type, and the leader is about to activate it in the log. That takes only one commit, so retry here.
    while (CopycatError.is(result, 'COPYCAT_TYPE_ACTIVATING') && client.monotonic() < deadline) {
      await client.backoff()
      result = await this.attempt(path, type, inTimeLeft())
    }

    if (typeof result === 'number') {
      this.settle(key, path, result)
      return result
    }

    // Only a cluster answers this query. Elsewhere it rejects, and so does `create`, because no rolling update can add the type.
    await this.unavailableReasonFor(path, type, inTimeLeft())
    return this.postpone(path, type, result.message)
  }

  /** Cancels pending creations at a path that the application deletes. Otherwise the resource would appear afterwards. */
  cancel(path: string): void {
    for (const key of this.pendingTypes.keys()) this.settle(key, path, new ResourceDeletedError(path))
  }

  /**
   * Sends the command once.
   * @returns the id of the resource, or why the leader refuses its type.
   */
  private async attempt(path: string, type: ResourceType, options: CallOptions): Promise<ResourceId | CopycatError> {
    let creation: Creation | undefined
    try {
      const decode = (bytes: Uint8Array = new Uint8Array(0)): Creation => decodeCreation(bytes)
      creation = await this.client.submitCommand(createWriter(ManagerTag.create, path, type), decode, options)
    } catch (error) {
      const isUnknown = CopycatError.is(error) && ['COPYCAT_UNKNOWN_RESOURCE', 'COPYCAT_TYPE_ACTIVATING'].includes(error.code)
      // An existing resource can still be opened by a read-only client, and while the cluster is over quota.
      const isRefused = CopycatError.is(error) && ['COPYCAT_FORBIDDEN', 'COPYCAT_QUOTA'].includes(error.code)
      if (isUnknown || isRefused) creation = await this.find(path, options)

      if (creation === undefined && isUnknown) return error
      if (creation === undefined) throw error
    }

    return idOf(creation, path, type)
  }

  /** @returns why the resource cannot be created now, or `''`. */
  private unavailableReasonFor(path: string, type: ResourceType, options: CallOptions): Promise<string> {
    return this.client.submitQuery(
      createWriter(ManagerTag.unavailableReason, path, type),
      (bytes) => new TextDecoder().decode(bytes),
      options,
    )
  }

  private postpone(path: string, type: ResourceType, unavailableReason: string): PendingCreation {
    const { client, events } = this
    if (!client.isOpen) throw closedBefore(path)

    cover('resource-creator.postponed')
    const key = type.type
    const known = this.pendingTypes.get(key)
    const pendingType = known ?? {
      type,
      creations: new Map<string, PendingCreation>(),
      since: client.monotonic(),
      unavailableReason,
    }

    const pending =
      pendingType.creations.get(path) ?? new PendingCreation(path, client, events, () => pendingType.unavailableReason)
    pendingType.creations.set(path, pending)
    this.pendingTypes.set(key, pendingType)

    if (known === undefined) void withoutAsyncContext(() => this.createWhenKnown(key, pendingType))
    return pending
  }

  /** Runs until no resource waits for this type any more. Never rejects. */
  private async createWhenKnown(key: string, pendingType: PendingType): Promise<void> {
    const { client, events } = this
    const { creations } = pendingType

    let warnAt = 0
    while (creations.size > 0 && client.isOpen) {
      // Warn periodically: a type that is missing from `resources` by mistake never arrives, and an application that only listens
      // would see no error.
      if (client.monotonic() >= warnAt) {
        warnAt = client.monotonic() + warningInterval
        events.logger.warn([...creations.values()][0]!.reason)
      }

      await this.pause()
      for (const pending of creations.values()) {
        if (!client.isOpen) break

        const isSettled = await this.tryToCreate(key, pendingType, pending)
        if (!isSettled) break
      }
    }

    for (const path of creations.keys()) this.settle(key, path, closedBefore(path))
    this.pendingTypes.delete(key)
  }

  /** @returns whether the creation has settled. */
  private async tryToCreate(key: string, pendingType: PendingType, pending: PendingCreation): Promise<boolean> {
    const { path } = pending
    try {
      const unavailableReason = await this.unavailableReasonFor(path, pendingType.type, {})
      if (!pending.isPending) return true

      if (unavailableReason !== '') {
        pendingType.unavailableReason = unavailableReason
        return false
      }

      const result = await this.attempt(path, pendingType.type, {})
      if (typeof result !== 'number') pendingType.unavailableReason = result.message
      else if (pending.isPending) {
        cover('resource-creator.created-later')
        this.settle(key, path, result)
      }
    } catch (error) {
      // Only a missing permission or a type mismatch is final. Other errors are transient, and the command is safe to retry:
      // a lost leader, an ended session, a full disk.
      if (CopycatError.is(error, 'COPYCAT_QUOTA')) pendingType.unavailableReason = error.message
      if (CopycatError.is(error) && ['COPYCAT_FORBIDDEN', 'COPYCAT_RESOURCE_TYPE'].includes(error.code)) {
        this.events.logger.error(
          `'${path}' cannot be created; its calls will fail, and its workers and listeners will never start`,
          error,
        )
        this.settle(key, path, error)
      }
    }

    return !pending.isPending
  }

  private settle(key: string, path: string, result: ResourceId | CopycatError): void {
    const creations = this.pendingTypes.get(key)?.creations
    const pending = creations?.get(path)
    creations?.delete(path)
    pending?.settle(result)
  }

  /** Waits until the next poll, or until the client closes. The client must be open. */
  private pause(): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel()
        closing.close()
        resolve()
      }

      const timer = this.client.after(askInterval, end)
      const closing = this.events.onAbort(this.client.closing, end)
    })
  }
}

/**
 * The id of a resource that must have this type.
 * @throws {ResourceTypeError}
 */
export function idOf(creation: Creation, path: string, type: ResourceType): ResourceId {
  const requested = type.type
  const actual = creation.type
  if (actual !== requested) throw new ResourceTypeError(path, requested, actual)
  return creation.id
}

function createWriter(tag: number, path: string, type: ResourceType): (out: BufferOutput) => void {
  return (out) => {
    out.writeUint8(tag).writeString(path).writeString(type.type)
    if (lacksDefinition(type)) out.writeUint8(1)
  }
}

function closedBefore(path: string): ClosedError {
  return new ClosedError(`the client was closed before '${path}' was created`, { outcome: 'not-applied' })
}
