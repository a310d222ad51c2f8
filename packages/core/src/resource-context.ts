import type { BufferOutput } from '@copycat/buffer'
import type { Serializer } from '@copycat/serializer'
import {
  AbortedError,
  CopycatError,
  definedOptions,
  type InstanceTest,
  type Listener,
  listenerOf,
  type Logger,
  shareClass,
  TimeoutError,
  type Timer,
  toMilliseconds,
  withoutAsyncContext,
} from '@copycat/utils'
import { errorForCaller } from '@copycat/client/internal'
import { ResourceDeletedError, ResourceHeldError } from './errors.ts'
import { ManagerTag, writeOperationHeader } from './manager-operations.ts'
import type { CallOptions, OperationClient, OperationOptions, QueryRequirements, ReadOptions } from './operation-client.ts'
import type { PendingCreation } from './pending-creation.ts'
import type { WriteOptions } from './persistence.ts'
import type { ResourceEvents } from './events/resource-events.ts'
import type { Interest } from './events/interest-index.ts'
import type { ResourceId } from './resource-path.ts'

/** Default options for the calls of an instance. */
export type CallDefaults = ReadOptions & WriteOptions

const noDefaults: CallDefaults = Object.freeze({})

/** Call options without a timeout. They override the client's `callTimeout`. */
const unlimited: OperationOptions = Object.freeze({ timeout: Infinity })

const unlimitedWhileDraining: OperationOptions = Object.freeze({ ...unlimited, whileDraining: true })

/** `isRelease` exempts a command from the client's queue limit. It is not a public option, because that would undo the limit. */
const releaseOptions = Object.freeze({ ...unlimitedWhileDraining, isRelease: true })

const always = (): boolean => true

/** What a {@link ResourceContext} is constructed from. */
export interface ResourceContextOptions {
  readonly client: OperationClient
  /** The events of that client. All its resources share them. */
  readonly events: ResourceEvents
  readonly serializer: Serializer
  readonly path: string
  readonly id: ResourceId | PendingCreation
  /**
   * Options for calls that do not set them.
   * @default none
   */
  readonly callDefaults?: CallDefaults
}

/** The connection of a resource instance to its state machine. Subclasses of `Resource` use it; applications do not. */
export class ResourceContext {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ResourceContext')

  readonly path: string
  /** Encodes keys, values and other fields of operations. */
  readonly serializer: Serializer
  /** The client that has opened the resource. */
  readonly client: OperationClient
  readonly events: ResourceEvents
  /** Options for calls that do not set them. */
  readonly callDefaults: CallDefaults
  private readonly creation: ResourceId | PendingCreation

  constructor({ client, events, serializer, path, id, callDefaults }: ResourceContextOptions) {
    this.client = client
    this.events = events
    this.serializer = serializer
    this.path = path
    this.creation = id
    this.callDefaults = callDefaults ?? noDefaults
  }

  /** @throws {UnknownResourceError} while {@link isCreationPending}; or the error with which the creation has failed. */
  get id(): ResourceId {
    const { creation } = this
    if (typeof creation === 'number') return creation
    if (creation.id === undefined) throw creation.refusal
    return creation.id
  }

  /** The error with which calls reject while the resource is not created. Undefined once it exists. */
  get refusal(): CopycatError | undefined {
    return this.uncreated?.refusal
  }

  /**
   * Whether the resource is not created yet, because members lack its type. Until it is, operations are rejected. Long-lived
   * objects, such as workers, skip their first operation and start when the gap callback fires: see {@link onGap}.
   */
  get isCreationPending(): boolean {
    return this.uncreated?.isPending === true
  }

  /** Resolves when the resource exists. Rejects like `Resource.waitUntilCreated`. */
  async waitUntilCreated(options: CallOptions = {}): Promise<void> {
    await this.uncreated?.wait(options)
  }

  /** A context for the same resource without default options. */
  withoutOptions(): ResourceContext {
    const { client, events, serializer, path, creation: id } = this
    return new ResourceContext({ client, events, serializer, path, id })
  }

  /** A context for the same resource with other default options. */
  withOptions(options: CallDefaults): ResourceContext {
    const { client, events, serializer, path, creation: id } = this
    return new ResourceContext({
      client,
      events,
      serializer,
      path,
      id,
      callDefaults: { ...this.callDefaults, ...definedOptions(options) },
    })
  }

  /**
   * Sends a command to the resource's state machine. `write` must write it as `writeOperation` does.
   * @param operation its name in errors.
   * @param key the serialized key, if the operation touches only one.
   */
  submitCommand<R>(
    write: (out: BufferOutput) => void,
    decode: (bytes: Uint8Array | undefined) => R,
    options?: OperationOptions,
    operation?: string,
    key?: string | Uint8Array,
  ): Promise<R> {
    const { refusal } = this
    if (refusal !== undefined) return Promise.reject(refusal)

    const limits = this.callOptions(options)
    return this.events.copies.write([this.id], () => this.send(ManagerTag.command, write, decode, limits, operation, key), limits)
  }

  /**
   * Sends a query to the resource's state machine. `write` must write it as `writeOperation` does.
   * @param operation its name in errors.
   * @param key the serialized key, if the operation touches only one.
   */
  submitQuery<R>(
    write: (out: BufferOutput) => void,
    decode: (bytes: Uint8Array | undefined) => R,
    options?: QueryRequirements,
    operation?: string,
    key?: string | Uint8Array,
  ): Promise<R> {
    return this.send(ManagerTag.query, write, decode, this.callOptions(options), operation, key)
  }

  /**
   * Sends an operation that must not get lost. Default options and their limits do not apply, and the operation is sent again for
   * as long as overloaded servers reject it. It fails only when the session, the resource or the client has ended.
   * @param isWanted called before the operation is sent again. If it returns false, the call rejects with the refusal: a request
   * that was withdrawn in the meantime must not arrive later.
   * @param whileDraining whether the operation is sent while the client drains. New requests must not be.
   */
  submitWithRetry<R>(
    isQuery: boolean,
    write: (out: BufferOutput) => void,
    decode: (bytes: Uint8Array | undefined) => R,
    isWanted: () => boolean = always,
    whileDraining: boolean = isQuery,
  ): Promise<R> {
    const options = whileDraining ? unlimitedWhileDraining : unlimited
    return this.sendWithRetry(isQuery, write, decode, isWanted, options)
  }

  /**
   * Sends a command that withdraws or releases something, as {@link submitWithRetry} does, even while the client drains. Resolves
   * when it is applied, or when the session lease ends: nobody may then rely on what the session held, and the client keeps
   * trying in the background.
   * @param options limit how long the caller waits. The client keeps trying after that.
   * @throws (rejects) {TimeoutError} {AbortedError}
   */
  async release(write: (out: BufferOutput) => void, options: CallOptions = {}): Promise<void> {
    // The resource was never created, so no request was sent and there is nothing to release.
    if (this.uncreated !== undefined) return

    const { signal } = options
    const timeout = toMilliseconds('timeout', options.timeout ?? this.callTimeout)
    // Retries may continue long after the call has returned, so they must not keep its async context.
    const released = withoutAsyncContext(
      () =>
        new Promise<void>((resolve, reject) => {
          const leaseEnd = this.onLeaseEnd(() => settle(resolve))
          const abort = (): void => {
            const message = `waiting for the release of '${this.path}' was aborted; the client keeps retrying it`
            settle(() => reject(new AbortedError(message, { outcome: 'unknown', cause: signal?.reason })))
          }
          const giveUp = (): void => {
            const message = `${this.unavailableReason} (no result within ${timeout} ms); the client keeps retrying`
            settle(() => reject(new TimeoutError(message, { outcome: 'unknown' })))
          }

          const aborting = signal === undefined || signal.aborted ? undefined : this.onAbort(signal, abort)
          const timer = timeout === Infinity ? undefined : this.after(timeout, giveUp)
          const settle = (how: () => void): void => {
            leaseEnd.close()
            aborting?.close()
            timer?.cancel()
            how()
          }

          if (signal?.aborted === true) abort()
          this.sendWithRetry(false, write, () => undefined, always, releaseOptions).then(
            () => settle(resolve),
            (error: Error) => settle(() => reject(error)),
          )
        }),
    )

    await namingCall('release', this.path, released)
  }

  /** Milliseconds after which a call without its own timeout rejects, or `Infinity`. */
  get callTimeout(): number {
    return this.client.callTimeout
  }

  /** Milliseconds since the client sent the last message that the cluster has acknowledged. */
  get millisSinceLastAck(): number {
    return this.client.millisSinceLastAck
  }

  /** Why calls are getting no response, for use in timeout messages. */
  get unavailableReason(): string {
    return unavailableReasonOf(this.client)
  }

  /** Receives errors that listeners throw. */
  get logger(): Logger {
    return this.events.logger
  }

  /** The current session lease of the client. */
  get lease(): OperationClient['lease'] {
    return this.client.lease
  }

  /** Fires when the application begins to drain or close the client, but not when the client fails. */
  get closing(): AbortSignal {
    return this.client.closing
  }

  /** Registers work that draining must wait for, as `beginWork` of {@link OperationClient} does. */
  beginWork(): () => void {
    return this.client.beginWork()
  }

  /** Calls `callback` after this many milliseconds by this process's clock. */
  after(milliseconds: number, callback: () => void): Timer {
    return this.client.after(milliseconds, callback)
  }

  /** Calls `callback` once when `signal` fires. The signal must not have fired yet. */
  onAbort(signal: AbortSignal, callback: () => void): Listener {
    return this.events.onAbort(signal, callback)
  }

  /** Calls `callback` once when the current session lease ends. If it has already ended, calls it in a later microtask. */
  onLeaseEnd(callback: () => void): Listener {
    return this.events.onLeaseEnd(callback)
  }

  /** A number that no other request or subscription of this client has. Events use it to name the request that they answer. */
  nextRequest(): number {
    return this.client.nextRequest()
  }

  /** Calls `callback` with each event that this resource publishes to the client's session: decoded, once, and in order. */
  onEvent(callback: (event: unknown) => void, interest?: Interest): Listener {
    return this.onceCreated((id) => this.events.onEvent(id, callback, interest))
  }

  /** A cache epoch: changes when events were lost or the resource was deleted. Data cached in another epoch may be outdated. */
  get eventEpoch(): number {
    return this.uncreated === undefined ? this.events.epochOf(this.id) : 0
  }

  /**
   * Calls `callback` with the events that answer this request, and with the deletion of the resource. The cost does not depend on
   * the number of other requests.
   */
  onAnswer(request: number, callback: (event: unknown) => void): Listener {
    return this.onceCreated((id) => this.events.onAnswer(id, request, callback))
  }

  /**
   * Calls `callback` at each gap in the event stream: the cluster dropped unacknowledged events, or a new session has
   * replaced one that ended. While {@link isCreationPending}, it is not called. It is called when that ends, because another
   * client may have created and changed the resource a moment earlier. If the creation has failed, the next operation reports
   * why.
   */
  onGap(callback: () => void): Listener {
    const { uncreated, client } = this
    if (uncreated?.isPending !== true) return client.onGap(callback)

    const listeners = [uncreated.onSettled(() => client.onGap(callback)), uncreated.onSettled(() => void callback())]
    return listenerOf(() => listeners.forEach((listener) => listener.close()))
  }

  /** Calls `register` with the id of the resource, now or as soon as it is created. It is never called if the creation fails. */
  onceCreated(register: (id: ResourceId) => Listener): Listener {
    const { uncreated } = this
    if (uncreated === undefined) return register(this.id)
    return uncreated.onSettled(() => (uncreated.id === undefined ? undefined : register(uncreated.id)))
  }

  /** The {@link PendingCreation} while it is pending or after it has failed. Undefined once the resource exists. */
  private get uncreated(): PendingCreation | undefined {
    const { creation } = this
    return typeof creation === 'number' || creation.id !== undefined ? undefined : creation
  }

  private async sendWithRetry<R>(
    isQuery: boolean,
    write: (out: BufferOutput) => void,
    decode: (bytes: Uint8Array | undefined) => R,
    isWanted: () => boolean,
    options: OperationOptions,
  ): Promise<R> {
    for (;;) {
      try {
        return await this.send(isQuery ? ManagerTag.query : ManagerTag.command, write, decode, options)
      } catch (error) {
        // A release is allowed even over the memory quota. It can only hit the quota on unacknowledged results, and that
        // quota frees up when the client acknowledges them, so retry.
        const isPassing = CopycatError.is(error, 'COPYCAT_QUOTA') && options.whileDraining === true && !isQuery
        if (!isPassing && !CopycatError.is(error, 'COPYCAT_OVERLOADED')) throw error

        await this.client.backoff()
        if (!isWanted()) throw error
      }
    }
  }

  private send<R>(
    tag: number,
    write: (out: BufferOutput) => void,
    decode: (bytes: Uint8Array | undefined) => R,
    options: OperationOptions | undefined,
    operation: string = 'a call',
    key?: string | Uint8Array,
  ): Promise<R> {
    const { refusal } = this
    if (refusal !== undefined) return Promise.reject(refusal)

    const writeAll = (out: BufferOutput): void => {
      writeOperationHeader(out, tag, this.id)
      write(out)
    }

    const { client } = this
    const scope = { resource: this.id, key }
    const call =
      tag === ManagerTag.query
        ? client.submitQuery(writeAll, decode, options, scope)
        : client.submitCommand(writeAll, decode, options, scope)
    return namingCall(operation, this.path, call)
  }

  private callOptions(options: OperationOptions | undefined): OperationOptions | undefined {
    const { callDefaults } = this
    if (callDefaults === noDefaults) return options
    return options === undefined ? callDefaults : { ...callDefaults, ...definedOptions(options) }
  }
}

/** Why the calls of a client get no answer. */
export function unavailableReasonOf(client: OperationClient): string {
  return client.unavailableReason ?? 'the cluster has not answered'
}

/**
 * Adds context to the errors of a call: a timeout names the operation and the path, and the stack has the line of the caller.
 * Errors about the resource get their path and class, because servers know it only by its number.
 */
export function namingCall<R>(operation: string, path: string, call: Promise<R>): Promise<R> {
  return call.catch((error: unknown) => {
    if (CopycatError.is(error, 'COPYCAT_RESOURCE_DELETED')) throw new ResourceDeletedError(path, { cause: error })
    if (CopycatError.is(error, 'COPYCAT_RESOURCE_HELD')) throw new ResourceHeldError(path, { cause: error })
    throw errorForCaller(error, `${operation} on ${path}`)
  })
}
