import type { ClientDrainOptions, ClientStall, RaftSession, SessionRecovery, SessionState } from '@copycat/client'
import { timeoutOfDrain } from '@copycat/client/internal'
import {
  type CallOptions,
  type Copycat,
  CopycatClient,
  ForwardingCopycat,
  type Resource,
  type ResourceCalls,
  type ResourceType,
} from '@copycat/core'
import { DrainingLifecycle } from '@copycat/core/internal'
import type { Health, HealthProblem } from '@copycat/protocol'
import { type DrainOptions, RaftServer } from '@copycat/raft'
import { createDeterminismGuard } from '@copycat/raft/internal'
import { defaultLimits } from '@copycat/replicated-state'
import { ResourceManager } from '@copycat/resource-manager'
import {
  bindAsyncContext,
  ClosedError,
  type Context,
  ContextFreeAbortController,
  definedOptions,
  type InstanceTest,
  type Listener,
  Listeners,
  type Logger,
  loggerOf,
  shareClass,
  SystemContext,
  toError,
  toMilliseconds,
  warningLogger,
  withoutTemporal,
} from '@copycat/utils'
import { listenerLogger } from '@copycat/utils/internal'
import { tuned } from '@copycat/utils/flow'
import { CopycatReplicaBuilder } from './copycat-replica-builder.ts'
import {
  type AnyReplicaOptions,
  checkIsListed,
  checkReplicaOptions,
  type CopycatReplicaOptions,
  picked,
  serverOptionsOf,
  threadStart,
  type WorkerReplicaOptions,
} from './options.ts'
import { type HostedServer, hostInThisThread, ownAddress, type ReplicaServer } from './replica-server.ts'
import { load } from './thread/module-reference.ts'
import { ServerThread } from './thread/server-thread.ts'
import type { ThreadStart } from './thread/thread-messages.ts'

/** Maximum milliseconds of a drain that are spent on the leadership transfer. */
const transferTimeout = 2_000

/** The parts of an open replica. */
interface Running {
  readonly host: HostedServer
  readonly client: CopycatClient
}

/**
 * Starts the server of a replica, in this thread or in a worker, until the signal aborts that.
 * @param begun called with the server before it has opened.
 */
type StartServer = (signal: AbortSignal, onBegun: (opening: OpeningServer) => void) => Promise<HostedServer>

type OpeningServer = Pick<HostedServer, 'server' | 'health'>

/**
 * A member of a cluster, embedded in an application. It votes, stores the log and runs the resources. The application uses the
 * resources through it, as through any {@link Copycat}; the replica's own client reaches the server without a socket.
 *
 * @example
 * ```ts
 * const replica = await CopycatReplica.open({
 *   memberId: 1,
 *   members: [1, 2, 3].map((id) => ({ id, host: '127.0.0.1', port: 5000 + id })),
 *   transport: new TcpTransport(),
 *   storage: new Storage({ directory: 'data/1' }),
 *   resources: [DistributedMap],
 * })
 * ```
 */
export class CopycatReplica extends ForwardingCopycat implements Copycat {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'CopycatReplica')

  // The options of a worker thread hold secrets. In a `#private` field, printing this object does not show them.
  readonly #options: AnyReplicaOptions
  private readonly context: Context
  private readonly logger: Logger
  private readonly startServer: StartServer
  private readonly lifecycle: DrainingLifecycle
  private readonly states: Listeners<SessionState>
  private readonly failures: Listeners<Error>
  /** Aborts the opening. Closing a replica must not wait until an opening has found the other members. */
  private readonly opening = new ContextFreeAbortController()
  /** Ends the time for which a draining member stays for the others. */
  private readonly staying = new ContextFreeAbortController()
  /** Set when the replica has opened, and kept after it has closed. */
  private running: Running | undefined
  /** The server while it is opening. */
  private openingServer: OpeningServer | undefined

  /**
   * Constructs a replica that is not open yet.
   * @throws {ConfigurationError}
   */
  constructor(options: AnyReplicaOptions) {
    super()
    const defined = withoutTemporal(definedOptions(options))
    checkReplicaOptions(defined)

    this.context = defined.context ?? new SystemContext()
    this.logger = loggerOf(defined.logger ?? warningLogger(), `member ${defined.memberId}`, this.context)

    const { recovery } = defined
    const named = {
      ...defined,
      logger: this.logger,
      ...(typeof recovery === 'function' && { recovery: bindAsyncContext(recovery) }),
    }
    this.#options = Object.freeze(named)
    this.startServer = named.thread === 'worker' ? inWorker(named, this.context, this.logger) : inThisThread(named)

    this.states = new Listeners(listenerLogger(this.logger, this.context))
    this.failures = new Listeners(listenerLogger(this.logger, this.context))
    this.lifecycle = new DrainingLifecycle(`replica ${defined.memberId}`, this.context)
  }

  /**
   * Starts a replica. Resolves when it has recovered its log, knows a leader and has a session.
   * @throws (rejects) {ConfigurationError}, and as `RaftServer.open` and `CopycatClient.open` do.
   */
  static open(options: AnyReplicaOptions): Promise<CopycatReplica> {
    try {
      return new CopycatReplica(options).open()
    } catch (error) {
      return Promise.reject(toError(error))
    }
  }

  /** A builder with one method for each common option. */
  static builder(): CopycatReplicaBuilder<CopycatReplica> {
    return new CopycatReplicaBuilder((options) => new CopycatReplica(options))
  }

  /**
   * Starts the replica, as {@link CopycatReplica.open} does. A closed replica cannot be opened again.
   * @param begun called as soon as {@link server} is available, which may be long before the cluster is.
   */
  async open(begun?: () => void): Promise<this> {
    const bound = begun && bindAsyncContext(begun)
    await this.lifecycle.open(() => this.start(bound))
    return this
  }

  get isOpen(): boolean {
    return this.lifecycle.isOpen && this.client.isOpen
  }

  get session(): RaftSession {
    return this.client.session
  }

  /**
   * The Raft server of this replica, for its status and for operators. It is available even while the replica is opening,
   * in a worker thread once that has started.
   * @throws {ClosedError} before that.
   */
  get server(): ReplicaServer {
    const server = (this.running?.host ?? this.openingServer)?.server
    if (server === undefined) throw new ClosedError('the replica is not open', { outcome: 'not-applied' })
    return server
  }

  /** The health of this replica. Resolves within about a second, no matter what is wrong. */
  async health(): Promise<Health> {
    const { running, openingServer } = this
    const { phase } = this.lifecycle
    if (phase === 'starting' && openingServer !== undefined)
      return { ...(await openingServer.health()), isReady: false, canWrite: false }
    if (phase !== 'open') return running?.host.server.state === 'failed' ? running.host.health() : this.lifecycle.health(phase)

    const { host, client } = running!
    const ofServer = await host.health()
    const ended = this.sessionProblem(client)
    if (ended === undefined) return ofServer

    // With `recovery: 'close'`, an expired session makes the replica unusable for the application, so it must be restarted.
    const isLive = ofServer.isLive && client.isOpen
    return { ...ofServer, isLive, isReady: false, canWrite: false, problems: [ended, ...ofServer.problems] }
  }

  override async create<R extends Resource>(path: string, type: ResourceType<R>, options?: CallOptions): Promise<R> {
    const { client } = this
    checkIsListed(type, this.#options)
    return client.create(path, type, options)
  }

  /**
   * Calls `callback` when a new session has replaced the one of the replica's own client, like `RaftClient.onRecover`.
   * Only with the `recovery` option.
   * @throws {ClosedError} unless the replica is open.
   */
  onRecover(callback: (recovery: SessionRecovery) => void): Listener {
    return this.client.onRecover(callback)
  }

  /**
   * Calls `callback` with each new state of the replica's session, including after a recovery. A listener may be registered
   * before the replica opens; it gets `CONNECTED` once the session is registered.
   */
  onStateChange(callback: (state: SessionState) => void): Listener {
    return this.states.add(callback)
  }

  onFailure(callback: (failure: Error) => void): Listener {
    return this.failures.add(callback)
  }

  /**
   * Calls `callback` after the event loop of the application was blocked, like `RaftClient.onStall`.
   * @throws {ClosedError} unless the replica is open.
   */
  onStall(callback: (stall: ClientStall) => void): Listener {
    return this.client.onStall(callback)
  }

  /**
   * Stops starting new work, which is the first step of a drain: workers and map watches stop, and election listeners are
   * signaled to stop. Calls are accepted until {@link drain} or {@link close}.
   */
  quiesce(): void {
    this.running?.client.quiesce()
  }

  /** @internal The default timeout of a drain, in milliseconds. */
  get '~drainTimeout'(): number {
    return toMilliseconds('drainTimeout', this.#options.drainTimeout ?? 10_000)
  }

  /** @internal Lets members that drain know of a drain that has not begun yet. */
  '~announceDrain'(): void {
    this.running?.client['~announceDrain']()
  }

  /**
   * Shuts the replica down gracefully, as described under {@link Copycat.drain}. It waits for the application's work in progress,
   * ends the session, which releases what it holds, transfers leadership if it is the leader, and closes. A voter stays while
   * other members or clients drain and need it for a majority. All that takes at most about a second longer than `timeout`, even
   * without a majority.
   * @throws (rejects) {ConfigurationError}
   */
  async drain(options: ClientDrainOptions = {}): Promise<void> {
    const timeout = timeoutOfDrain(options, this['~drainTimeout'])
    const transfer = Math.min(timeout / 2, transferTimeout)

    // Stay longer than the other members work, but leave time to close before a supervisor with the same timeout kills us.
    const stayEnd = this.context.monotonic() + timeout - transfer / 2
    const depart = (): DrainOptions => ({
      timeout: transfer,
      stayTimeout: Math.max(0, stayEnd - this.context.monotonic()),
      signal: this.staying.signal,
    })

    const client = this.running?.client
    if (client === undefined) return this.close()

    await this.lifecycle.drain(() => {
      // Start the client's drain at once, before the lifecycle runs `stop`, so that workers fetch no more jobs.
      const left = client.drain({ ...options, timeout: timeout - transfer })
      return this.lifecycle.close(() => this.stop(() => left, depart))
    })
  }

  /**
   * Finishes the writes that were already made, as described under {@link Copycat.close}. Then it ends the session and stops the
   * server, which stays a member of the cluster. Aborts opening if it is still in progress, and cuts short a {@link drain}.
   * Closing twice does nothing. If the disk does not respond, closing takes 3 seconds, and the directory stays locked until the
   * disk responds or the process exits.
   */
  close(): Promise<void> {
    return this.end()
  }

  protected forward<T>(_options: CallOptions | undefined, call: (target: ResourceCalls) => Promise<T>): Promise<T> {
    return call(this.client)
  }

  /** While the replica drains, its client decides which calls it still accepts. */
  private get client(): CopycatClient {
    if (!this.lifecycle.hasBegunDrain) this.lifecycle.assertOpen()
    if (this.running === undefined) throw new ClosedError('the replica is not open', { outcome: 'not-applied' })
    return this.running.client
  }

  private sessionProblem({ session }: CopycatClient): HealthProblem | undefined {
    if (session.state === 'CONNECTED') return undefined

    const message = `the replica's own session is ${session.state}`
    // Date the problem from when the last acknowledged message was sent.
    return { code: `COPYCAT_SESSION_${session.state}`, message, since: Math.floor(this.context.wall() - session.age) }
  }

  private async start(onBegun: (() => void) | undefined): Promise<void> {
    const { signal: given } = this.#options
    const abort = (): void => this.opening.abort(given?.reason)
    given?.addEventListener('abort', abort, { once: true })
    if (given?.aborted === true) abort()

    try {
      await this.run(this.opening.signal, onBegun)
    } catch (error) {
      if (this.lifecycle.state === 'closing')
        throw new ClosedError('the replica was closed before it finished opening', { outcome: 'not-applied', cause: error })
      throw error
    } finally {
      given?.removeEventListener('abort', abort)
    }
  }

  private async run(signal: AbortSignal, onBegun: (() => void) | undefined): Promise<void> {
    const host = await this.startServer(signal, (server) => {
      this.openingServer = server
      onBegun?.()
    })

    host.server.onStateChange((state) => {
      if (state === 'failed') this.handleServerFailure()
    })

    try {
      if (host.server.state === 'failed') this.handleServerFailure()
      const client = await CopycatClient.open({
        // The client must ignore the member addresses that it learns: only the replica's own server is on this in-process
        // network.
        members: [ownAddress],
        transport: host.transport,
        strategy: () => [ownAddress],
        ...tuned({ followsServer: true }),
        context: this.context,
        logger: this.logger,
        signal,
        // A lower value is left to the server, because an operator may have raised the cluster's limit since the first start.
        maxEntrySize: Math.max(this.#options.maxEntrySize ?? 0, defaultLimits.maxEntrySize),
        ...(await loadSerializer(this.#options)),
        ...picked(
          this.#options,
          'sessionTimeout',
          'openTimeout',
          'callTimeout',
          'drainTimeout',
          'stallThreshold',
          'recovery',
          'name',
        ),
      })

      this.running = { host, client }
      host.watchWork?.(client)
      client.onStateChange((state) => this.states.notify(state))
      client.onFailure((failure) => this.failures.notify(failure))
      this.states.notify(client.session.state)
      if (host.server.state === 'failed') this.handleServerFailure()
    } catch (error) {
      const { failure } = host.server.status
      await host.close()
      throw failure ?? error
    }
  }

  /** The server has failed permanently. Closing the client rejects the calls that wait. */
  private handleServerFailure(): void {
    this.opening.abort()
    if (this.running === undefined) return

    const failure = this.running.host.server.status.failure ?? new Error("the replica's server failed")
    const wasOpen = this.lifecycle.isOpen
    this.end(failure).catch((error: unknown) =>
      this.logger.error('the replica could not be closed after its server failed', error),
    )
    if (wasOpen) this.failures.notify(failure)
  }

  /**
   * Closes the replica.
   * @param failure the permanent error that forces this; undefined if the application closes it.
   */
  private end(failure?: Error): Promise<void> {
    this.opening.abort()
    this.staying.abort()
    if (this.lifecycle.hasBegunDrain)
      this.client.close(failure).catch((error: unknown) => this.logger.error('the draining replica could not be closed', error))
    return this.lifecycle.close(() => this.stop((client) => client.close(failure)))
  }

  /**
   * Ends the client with `leave`, then closes the server.
   * @param depart if given, the server drains with the options that it returns.
   */
  private async stop(leave: (client: CopycatClient) => Promise<void>, depart?: () => DrainOptions): Promise<void> {
    const { running } = this
    if (running === undefined) return

    try {
      await leave(running.client)
    } finally {
      await running.host.close(depart?.())
    }
  }
}

/**
 * Runs the server in this thread.
 * @throws {ConfigurationError}
 */
function inThisThread(options: CopycatReplicaOptions): StartServer {
  const { resources, serializer } = options
  const determinismGuard = createDeterminismGuard(options)
  const make = (): ResourceManager =>
    new ResourceManager(resources, {
      ...(serializer === undefined ? {} : { serializer }),
      ...(options.logger === undefined ? {} : { logger: options.logger }),
      ...(determinismGuard && { determinismGuard }),
    })

  // Construct it once here, so that invalid resource types make the replica's constructor throw.
  make()

  return async (signal, onBegun) => {
    const server = await RaftServer.open({ ...serverOptionsOf(options), signal, stateMachine: make() }, (opening) =>
      onBegun({ server: opening, health: () => Promise.resolve(opening.health) }),
    )
    return hostInThisThread(server, picked(options, 'context', 'logger'))
  }
}

/**
 * Runs the server in a worker thread.
 * @throws {ConfigurationError} naming an option that cannot be sent to a thread.
 */
function inWorker(options: WorkerReplicaOptions, context: Context, logger: Logger): StartServer {
  const start: Omit<ThreadStart, 'port'> = threadStart(options)
  return (signal, onBegun) => ServerThread.open(start, options.threadOptions ?? {}, context, logger, { signal, onBegun })
}

/** The serializer of the replica's own client. */
async function loadSerializer(
  options: AnyReplicaOptions,
): Promise<{ readonly serializer?: NonNullable<CopycatReplicaOptions['serializer']> }> {
  if (options.serializer === undefined) return {}
  if (options.thread !== 'worker') return { serializer: options.serializer }
  return { serializer: (await load(options.serializer, 'serializer')) as NonNullable<CopycatReplicaOptions['serializer']> }
}
