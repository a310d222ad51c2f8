import type { Serializer } from '@copycat/serializer'
import {
  bindAsyncContext,
  type InstanceTest,
  type Listener,
  listenerOf,
  Listeners,
  type Logger,
  shareClass,
  withoutAsyncContext,
} from '@copycat/utils'
import { AbortListeners } from '@copycat/utils/internal'
import { deletion } from './deletion.ts'
import { CopyGroup } from './copy-group.ts'
import { KeyMutex } from '../key-mutex.ts'
import { eventResource } from '../manager-operations.ts'
import type { OperationClient } from '../operation-client.ts'
import type { Interest } from './interest-index.ts'
import { ResourceListeners } from './resource-listeners.ts'
import type { ResourceId } from '../resource-path.ts'
import { skipped } from './notifications.ts'
import { WaitingRequests } from './waiting-requests.ts'

/** Distributes the events of a client's session to the resources that published them. */
export class ResourceEvents {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ResourceEvents')

  private readonly client: OperationClient
  private readonly serializer: Serializer
  /** Receives errors that listeners throw. */
  readonly logger: Logger
  /** The client's local copies of resources. They receive each event before any listener does. */
  readonly copies: CopyGroup
  /** The queues in which the client's optimistic writes wait after a conflict. All instances of a resource share them. */
  readonly turns: KeyMutex = new KeyMutex()
  private readonly byResource = new Map<ResourceId, ResourceListeners>()
  private readonly waiting = new Map<ResourceId, { readonly requests: WaitingRequests; readonly events: Listener }>()
  /** Listens to signals of callers and of session leases. */
  private readonly aborts: AbortListeners
  private isListening = false
  /** For each resource that was passed to {@link epochOf}: whether the resource has been deleted since. */
  private readonly deleted = new Map<ResourceId, boolean>()
  private gaps = 0

  constructor(client: OperationClient, serializer: Serializer, logger: Logger) {
    this.client = client
    this.serializer = serializer
    this.logger = logger
    this.copies = new CopyGroup(client, serializer)
    this.aborts = new AbortListeners(logger)
  }

  /** Calls `callback` with each event of this resource, or only with those that may concern a subscription. */
  onEvent(resource: ResourceId, callback: (event: unknown) => void, interest?: Interest): Listener {
    this.listen()
    const listeners = this.byResource.getOrInsertComputed(resource, () => new ResourceListeners(this.logger))

    const listener = listeners.add(callback, interest)
    return listenerOf(() => {
      listener.close()
      if (listeners.size === 0 && this.byResource.get(resource) === listeners) this.byResource.delete(resource)
    })
  }

  /**
   * A cache epoch for the resource: the number changes when events were lost or the resource was deleted. Instances that
   * cache data compare it instead of adding a listener, which would keep them in memory for as long as the client lives.
   */
  epochOf(resource: ResourceId): number {
    this.listen()
    if (!this.deleted.has(resource)) this.deleted.set(resource, false)
    return 2 * this.gaps + Number(this.deleted.get(resource))
  }

  /** Calls `callback` with each event of this resource that answers the request, and with the resource's deletion. */
  onAnswer(resource: ResourceId, request: number, callback: (event: unknown) => void): Listener {
    let waiting = this.waiting.get(resource)
    if (waiting === undefined) {
      const requests = new WaitingRequests()
      waiting = { requests, events: this.dispatchTo(resource, requests) }
      this.waiting.set(resource, waiting)
    }

    const { requests, events } = waiting
    requests.add(request, bindAsyncContext(callback))

    const close = (): void => {
      requests.remove(request)
      if (requests.size > 0 || this.waiting.get(resource)?.requests !== requests) return

      this.waiting.delete(resource)
      events.close()
    }
    return { close, [Symbol.dispose]: close }
  }

  /** Calls `callback` once when `signal` fires. The signal must not have fired yet. */
  onAbort(signal: AbortSignal, callback: () => void): Listener {
    return this.aborts.add(signal, callback)
  }

  /** Calls `callback` once when the current session lease ends. If it has ended already, calls it in a later microtask. */
  onLeaseEnd(callback: () => void): Listener {
    const { signal } = this.client.lease
    if (!signal.aborted) return this.aborts.add(signal, callback)

    const late = new Listeners<void>(this.logger)
    void Promise.resolve().then(() => late.notify())
    return late.add(callback)
  }

  /** All requests of a resource share this listener, so it must not retain the async context of the first request. */
  private dispatchTo(resource: ResourceId, requests: WaitingRequests): Listener {
    return withoutAsyncContext(() => this.onEvent(resource, (event) => requests.dispatch(event)))
  }

  /**
   * Adds the event and gap listeners on first use, and never removes them. An event that nobody wants costs only a map look-up.
   */
  private listen(): void {
    if (this.isListening) return

    this.isListening = true
    withoutAsyncContext(() => {
      this.client.onEvent((bytes) => this.dispatch(bytes))
      this.client.onGap(() => {
        this.gaps += 1
      })
    })
  }

  private dispatch(bytes: Uint8Array): void {
    const resource = eventResource(bytes)
    const listeners = this.byResource.get(resource)
    const isKept = this.deleted.get(resource) === false
    if (listeners === undefined && !isKept) return

    let event: unknown
    try {
      event = this.serializer.readObject(bytes, 8)
    } catch (error) {
      // Nobody knows whom it was for, so all listeners have a gap.
      listeners?.notify(skipped.of(null))
      throw error
    }

    if (isKept && deletion.match(event) !== undefined) this.deleted.set(resource, true)
    listeners?.notify(event)
  }
}
