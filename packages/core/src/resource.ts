import type { BufferOutput } from '@copycat/buffer'
import {
  Command,
  type Consistency,
  decodeResult,
  type OperationType,
  operationTypeOf,
  Query,
  type ResultOf,
  writeOperation,
} from '@copycat/protocol'
import {
  checkOptions,
  CopycatError,
  definedOptions,
  type InstanceTest,
  type Listener,
  type Logger,
  type LogIndex,
  shareClass,
  TimeoutError,
  type Timer,
  toError,
  toMilliseconds,
} from '@copycat/utils'
import { errorForCaller } from '@copycat/client/internal'
import { type AwaitWithinLimit, withinLimit } from './waiting/call-limit.ts'
import { retryInTurns } from './waiting/conflict-retries.ts'
import type { EventType } from './events/event-type.ts'
import type { TopicFilter } from './events/interest-index.ts'
import { type EventRequest, EventWait, type WaitOptions } from './waiting/event-wait.ts'
import type {
  CallOptions,
  OperationOptions,
  QueryRequirements,
  ReadOptions,
  OperationClient,
  ListenerOptions,
} from './operation-client.ts'
import { callRules, defaultRules, readRules } from './option-rules.ts'
import type { WriteOptions } from './persistence.ts'
import type { ResourceContext } from './resource-context.ts'
import { Subscription } from './subscription.ts'

/** Codes of errors after which this client holds nothing in the resource any more, so there is nothing to release. */
const terminalCodes = ['COPYCAT_SESSION_EXPIRED', 'COPYCAT_RESOURCE_DELETED', 'COPYCAT_CLOSED'] as const

const strongestFirst: readonly Consistency[] = ['LINEARIZABLE', 'LINEARIZABLE_LEASE', 'SERIALIZABLE']

/**
 * Base class of replicated objects. A subclass has methods that {@link submit} operations to the state machine that its class
 * names (see `ResourceType`). It has no state of its own: all instances of a path work on the same replicated state.
 *
 * An instance is tied to the resource that existed when it was opened. After `copycat.delete(path)`, its calls fail with
 * `ResourceDeletedError`, even if the path was created again.
 */
export abstract class Resource {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'Resource')

  /**
   * Whether {@link withOptions} accepts `ttl` and `persistence`. A resource that reads them from {@link callDefaults} overrides
   * this with true. All others reject them, so that they are not ignored silently.
   */
  protected readonly supportsRetention: boolean = false

  readonly #context: ResourceContext

  /** Called by `create` and `get` of a `Copycat`. */
  constructor(context: ResourceContext) {
    this.#context = context
  }

  get path(): string {
    return this.#context.path
  }

  /**
   * The resource's connection to its state machine. Authors of resources may use it, for example in helpers that can't reach the
   * protected methods, and it is as stable as this class. The tilde sorts it last in an editor, since applications don't need it.
   */
  get '~context'(): ResourceContext {
    return this.#context
  }

  /**
   * The same resource with default options, for calls that do not set them.
   * @throws {ConfigurationError} also for `ttl` and `persistence`, if the values of this resource do not expire.
   */
  withOptions(options: ReadOptions & WriteOptions): this {
    checkOptions(options, this.supportsRetention ? defaultRules : readRules, 'withOptions(options)')
    return new (this.constructor as new (context: ResourceContext) => this)(this.#context.withOptions(options))
  }

  /**
   * Resolves when the resource exists. That is immediate, unless `create` returned it while members lacked its type, as they
   * do in a rolling update. Do not make a member's readiness depend on this: the update would never reach the other members.
   * @param options without a `timeout`, it waits as long as the client is open.
   * @throws (rejects) {TimeoutError} {AbortedError} {ClosedError}; {ResourceTypeError} when another type has taken the path
   * in the meantime; {ResourceDeletedError} when this client has deleted the path; {ForbiddenError}
   */
  async waitUntilCreated(options?: CallOptions): Promise<void> {
    checkOptions(options, callRules, 'waitUntilCreated(options)')
    return this.#context.waitUntilCreated(options)
  }

  /**
   * Index of the log entry that created the resource. All versions in the resource are higher; those of an earlier resource at
   * the same path are lower.
   */
  protected get created(): LogIndex {
    return this.#context.id
  }

  /**
   * Whether the resource is not created yet, because members lack its type. Until it is, operations reject. A long-lived object,
   * such as a worker, should skip its first operation then: {@link onGap} is called when it can begin.
   */
  protected get isCreationPending(): boolean {
    return this.#context.isCreationPending
  }

  /** Encodes keys, values and other fields of operations. */
  protected get serializer(): ResourceContext['serializer'] {
    return this.#context.serializer
  }

  /** Options for calls that do not set them. */
  protected get callDefaults(): ResourceContext['callDefaults'] {
    return this.#context.callDefaults
  }

  /** Receives errors that listeners throw. */
  protected get logger(): Logger {
    return this.#context.logger
  }

  /** The current session lease: for how long the client may rely on its session's locks and ephemeral values. */
  protected get lease(): OperationClient['lease'] {
    return this.#context.lease
  }

  /** Calls `callback` once when the current {@link lease} ends. If it has already ended, calls it in a later microtask. */
  protected onLeaseEnd(callback: () => void): Listener {
    return this.#context.onLeaseEnd(callback)
  }

  /**
   * Whether the application has begun to drain or close its client on purpose. From then on, endless iterations finish without an
   * error, and nothing asks the cluster for more work.
   */
  protected get isClosing(): boolean {
    return this.#context.closing.aborted
  }

  /** Calls `callback` after this many milliseconds by this process's clock. */
  protected after(milliseconds: number, callback: () => void): Timer {
    return this.#context.after(milliseconds, callback)
  }

  /** Calls `callback` once when the application begins to drain or close its client; never if it has already begun. */
  protected onClosing(callback: () => void): Listener {
    return this.#context.onAbort(this.#context.closing, callback)
  }

  /**
   * Registers work, such as a running job handler, that draining must wait for. Draining stops waiting for it when the
   * session ends.
   * @returns a function to call when the work is done.
   */
  protected beginWork(): () => void {
    return this.#context.beginWork()
  }

  /**
   * A number that no other request of this client has. For operations that are answered by an event, which repeats the number.
   */
  protected nextRequest(): number {
    return this.#context.nextRequest()
  }

  /**
   * Calls `callback` with each event of this kind that the resource publishes to the client's session, once and in order. Sends
   * nothing to the cluster.
   */
  protected onEvent<T>(type: EventType<T>, callback: (value: T) => void): Listener {
    return this.#context.onEvent((event) => {
      const match = type.match(event)
      return match === undefined ? undefined : callback(match.value)
    })
  }

  /**
   * A cache epoch: changes when events were lost, and when this client learns that the resource was deleted. Data cached in
   * another epoch may be outdated.
   */
  protected get eventEpoch(): number {
    return this.#context.eventEpoch
  }

  /**
   * Calls `callback` at each gap in the event stream: the cluster dropped unacknowledged events, or a new session has
   * replaced one that ended. It is also called when the resource has stopped being pending: see {@link isCreationPending}.
   */
  protected onGap(callback: () => void): Listener {
    return this.#context.onGap(callback)
  }

  /**
   * Sends an operation that must not get lost, and that does no harm when it arrives twice. Default options and their limits do
   * not apply, and the operation is sent again for as long as overloaded servers reject it. It fails only when the session, the
   * resource or the client has ended.
   * @param isWanted called before the operation is sent again. If it returns false, the call rejects with the refusal: a request
   * that was withdrawn in the meantime must not arrive later.
   * @default always true
   */
  protected submitWithRetry<O extends Command<unknown> | Query<unknown>>(
    operation: O,
    isWanted?: () => boolean,
  ): Promise<ResultOf<O>> {
    const { serializer } = this
    return this.#submitDecodedWithRetry(
      operation,
      (bytes) => decodeResult(operationTypeOf(operation), bytes, serializer),
      isWanted,
    )
  }

  /**
   * Sends a command that withdraws or releases something. It must not get lost, and is sent while the client drains too. If the
   * session, the resource or the client has ended, there is nothing left to release, and the call resolves. It also resolves if
   * the session lease has ended or ends in the meantime: whatever was held is then considered lost, and the client keeps trying
   * in the background.
   * @param options limit how long the caller waits, by default for `callTimeout`. The client keeps trying after that.
   * @throws (rejects) {TimeoutError} {AbortedError}
   */
  protected async submitRelease(command: Command<unknown>, options?: CallOptions): Promise<void> {
    try {
      await this.#context.release((out) => writeOperation(command, out, this.serializer), options)
    } catch (error) {
      if (!terminalCodes.some((code) => CopycatError.is(error, code))) throw error
    }
  }

  /**
   * Sends a request that is answered by an event, now or later, and waits for the answer.
   * @throws (rejects) {AbortedError} when the signal fires; {TimeoutError} after the timeout; {SessionExpiredError} when the
   * session ends. Then the request is withdrawn.
   */
  protected awaitEvent<E extends { readonly request: number }, T>(
    request: EventRequest<E, T>,
    options: WaitOptions = {},
  ): Promise<T> {
    const context = this.#context
    const limits = { ...options, signal: options.signal ?? this.callDefaults.signal }
    if (request.isForWork !== true || !context.isCreationPending) return new EventWait(context, request, limits).run()

    // A call that waits for work, such as `take`, also waits for the resource to be created.
    const deadline = context.client.monotonic() + toMilliseconds('timeout', limits.timeout ?? Infinity)
    return context.waitUntilCreated(definedOptions(limits) as CallOptions).then(() => {
      const timeout = limits.timeout === undefined ? undefined : Math.max(1, deadline - context.client.monotonic())
      return new EventWait(context, request, { ...limits, timeout }).run()
    })
  }

  /**
   * Listens to events of this kind that the `Subscribers` of the state machine publish on `topic` (`''`: on all topics). Resolves
   * when the cluster has the subscription. It continues in a new session if the current one ends, and ends when the resource is
   * deleted.
   * @param callback must return what the application's listener returns: if that is a promise, its rejection is logged, and
   * otherwise would crash the process.
   */
  protected subscribe<T>(
    type: EventType<T>,
    topic: string | TopicFilter,
    callback: (value: T) => void,
    options?: ListenerOptions,
  ): Promise<Listener> {
    return Subscription.open(
      {
        context: this.#context,
        send: (command, applied, callOptions) => this.submitDecoded(command, applied, callOptions),
        submitWithRetry: (command, applied, isWanted) => this.#submitDecodedWithRetry(command, applied, isWanted),
      },
      topic,
      (event) => {
        const match = type.match(event)
        return match === undefined ? undefined : callback(match.value)
      },
      options,
    )
  }

  /**
   * Applies `timeout` and `signal` to an operation that consists of several calls and of work of the application between them.
   * @param options with `operation`, the name of the method in errors.
   * @param run receives `limits`, the options to pass to each call, and `meanwhile`, which awaits user code under the same
   *   timeout and signal.
   */
  protected withinLimit<R>(
    options: (CallOptions & { readonly operation?: string }) | undefined,
    run: (limits: CallOptions, meanwhile: AwaitWithinLimit) => Promise<R>,
  ): Promise<R> {
    return this.#runWithinLimit(options, run)
  }

  /**
   * Repeats an optimistic write until it succeeds, under one `timeout` and `signal`, like {@link withinLimit}. Once calls of this
   * client have conflicted on a key, they take turns. A turn lasts at most a second, however many attempts it includes.
   * @param key identifies what is written within this resource.
   * @param options the `timeout` defaults to the client's `callTimeout`.
   * @param attempt reads, and writes unless the value has changed. It resolves with the result, or `undefined` after a conflict.
   */
  protected retryOnConflict<R>(
    key: string,
    options: (CallOptions & { readonly operation?: string }) | undefined,
    attempt: (limits: CallOptions, meanwhile: AwaitWithinLimit) => Promise<{ readonly value: R } | undefined>,
  ): Promise<R> {
    const timeout = options?.timeout ?? this.callDefaults.timeout ?? this.#context.callTimeout
    let conflicts = 0

    const run = (limits: CallOptions, meanwhile: AwaitWithinLimit): Promise<R> =>
      retryInTurns(this.#context, key, meanwhile, async () => {
        const result = await attempt(limits, meanwhile)
        if (result === undefined) conflicts += 1
        return result
      })
    const describeDelay = (): string | undefined =>
      conflicts > 1 && this.lease.isValid() ? `other writes changed the value during ${conflicts} attempts in a row` : undefined

    return this.#runWithinLimit({ ...options, timeout }, run, describeDelay)
  }

  #runWithinLimit<R>(
    options: (CallOptions & { readonly operation?: string }) | undefined,
    run: (limits: CallOptions, meanwhile: AwaitWithinLimit) => Promise<R>,
    describeDelay?: () => string | undefined,
  ): Promise<R> {
    const { signal, timeout, operation = 'a call' } = { ...this.callDefaults, ...definedOptions(options ?? {}) }
    const limits = definedOptions({ signal, timeout }) as CallOptions

    return withinLimit(this.#context, limits, run, describeDelay).catch((error: unknown) => {
      // Other errors may come from the application's function, and keep their stack.
      throw error instanceof TimeoutError ? errorForCaller(error, `${operation} on ${this.path}`) : error
    })
  }

  /** Sends an operation to the resource's state machine. Resolves with the return value of its handler. */
  protected submit<O extends Command<unknown> | Query<unknown>>(operation: O, options?: OperationOptions): Promise<ResultOf<O>> {
    const { serializer } = this
    return this.submitDecoded(operation, (bytes) => decodeResult(operationTypeOf(operation), bytes, serializer), options)
  }

  /**
   * As {@link submit}, but with a custom decoder. For results that servers store as bytes and only clients can decode.
   * @param decode receives a view: copy what is kept. `undefined` means that the result has no bytes.
   */
  protected submitDecoded<R>(
    operation: Command<unknown> | Query<unknown>,
    decode: (bytes: Uint8Array | undefined) => R,
    options?: OperationOptions,
  ): Promise<R> {
    const write = (out: BufferOutput): void => writeOperation(operation, out, this.serializer)
    try {
      const type = operation.constructor as Partial<OperationType<typeof operation>>
      const key = type.singleKey?.(operation as never)
      if (operation instanceof Command) return this.#context.submitCommand(write, decode, options, type.operation, key)

      const requirements = requirementsOf(operation, options, this.callDefaults.consistency)
      return this.#context.submitQuery(write, decode, requirements, type.operation, key)
    } catch (error) {
      return Promise.reject(toError(error))
    }
  }

  #submitDecodedWithRetry<R>(
    operation: Command<unknown> | Query<unknown>,
    decode: (bytes: Uint8Array | undefined) => R,
    isWanted?: () => boolean,
  ): Promise<R> {
    return this.#context.submitWithRetry(
      operation instanceof Query,
      (out) => writeOperation(operation, out, this.serializer),
      decode,
      isWanted,
    )
  }
}

/**
 * The consistency to use for a query: that of the call's options, if set. Otherwise the stronger of the query class's level
 * and the resource's default (`inAdvance`), because each is a minimum.
 */
function requirementsOf(
  { consistency: own, maxStaleness }: Query<unknown>,
  options: OperationOptions | undefined,
  inAdvance: Consistency | undefined,
): QueryRequirements | undefined {
  if (own === undefined && maxStaleness === undefined) return options

  const consistency = options?.consistency ?? strongestFirst.find((level) => level === own || level === inAdvance)
  if (consistency === undefined) return options
  return { ...options, consistency, ...(consistency === 'SERIALIZABLE' && maxStaleness !== undefined ? { maxStaleness } : {}) }
}
