import type {
  ClientDrainOptions,
  ClientStall,
  RaftClientOptions,
  RaftSession,
  SessionRecovery,
  SessionState,
} from '@copycat/client'
import { ClientCore, type ResolvedRaftClientOptions, resolveRaftClientOptions, timeoutOfDrain } from '@copycat/client/internal'
import { type Health, type HealthProblem, SessionExpiredError } from '@copycat/protocol'
import {
  ClosedError,
  ContextFreeAbortController,
  CopycatError,
  type InstanceTest,
  type Listener,
  Listeners,
  shareClass,
  toError,
} from '@copycat/utils'
import { listenerLogger } from '@copycat/utils/internal'
import type { Copycat } from './copycat.ts'
import { DrainingLifecycle } from './draining-lifecycle.ts'
import { ForwardingCopycat, type ResourceCalls } from './forwarding-copycat.ts'
import type { CallOptions } from './operation-client.ts'
import { ResourceClient } from './resource-client.ts'

/** Milliseconds in which the cluster must answer when the client checks its health. */
const healthTimeout = 1_000

/** Codes of errors from which this client cannot recover: the application must open a new client. */
const terminalCodes = ['COPYCAT_SESSION_EXPIRED', 'COPYCAT_CLOSED'] as const

/** The components that exist once the client is open. */
interface Parts {
  readonly client: ClientCore
  readonly resources: ResourceClient
}

/**
 * A {@link Copycat} that is only a client: it runs no server and stores nothing.
 *
 * @example
 * ```ts
 * const copycat = await CopycatClient.open({ members: ['127.0.0.1:5001'], transport: new TcpTransport() })
 * const lock = await copycat.create('/invoices', DistributedLock)
 * ```
 */
export class CopycatClient extends ForwardingCopycat implements Copycat {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'CopycatClient')

  private readonly options: ResolvedRaftClientOptions
  private readonly lifecycle: DrainingLifecycle
  /** Aborts a pending `open()`, so that `close()` does not wait until a server is found. */
  private readonly opening = new ContextFreeAbortController()
  private readonly states: Listeners<SessionState>
  private readonly failures: Listeners<Error>
  private parts: Parts | undefined

  /**
   * Constructs a client that is not open yet, so that probes and a shutdown can be set up first.
   * @throws {ConfigurationError}
   */
  constructor(options: RaftClientOptions) {
    super()
    this.options = resolveRaftClientOptions(options)
    const { context, logger } = this.options
    this.states = new Listeners(listenerLogger(logger, context))
    this.failures = new Listeners(listenerLogger(logger, context))
    this.lifecycle = new DrainingLifecycle('the client', context)
  }

  /** Connects to one of the members and registers a session. Rejects as `RaftClient.open` does. */
  static async open(options: RaftClientOptions): Promise<CopycatClient> {
    return new CopycatClient(options).open()
  }

  /**
   * Opens the client, as {@link CopycatClient.open} does. Until then, calls reject with `ClosedError`. A client that was closed,
   * or failed to open, cannot be opened again.
   */
  async open(): Promise<this> {
    await this.lifecycle.open(() => this.start())
    return this
  }

  get isOpen(): boolean {
    return this.parts?.client.isOpen === true
  }

  get session(): RaftSession {
    return this.client.session
  }

  /**
   * Calls `callback` when a new session has replaced one that the cluster had ended, like `RaftClient.onRecover`. Only
   * with the `recovery` option.
   */
  onRecover(callback: (recovery: SessionRecovery) => void): Listener {
    return this.client.onRecover(callback)
  }

  /** Calls `callback` with each new state of the session, including after a recovery. It may be registered before the opening. */
  onStateChange(callback: (state: SessionState) => void): Listener {
    return this.states.add(callback)
  }

  onFailure(callback: (failure: Error) => void): Listener {
    return this.failures.add(callback)
  }

  /** Calls `callback` after the event loop was blocked, like `RaftClient.onStall`. */
  onStall(callback: (stall: ClientStall) => void): Listener {
    return this.client.onStall(callback)
  }

  /**
   * Checks the health with a linearizable read, which may take a second. The client can write if a majority has just confirmed
   * the leader and the session is certain to be alive. Problems: `COPYCAT_NO_RESPONSE`, `COPYCAT_SESSION_SUSPENDED`, or the code
   * of the error with which the read failed. A client that is opening (`COPYCAT_STARTING`) or draining is live, but not ready. A
   * client that is waiting for all members to support a resource type (`COPYCAT_UNKNOWN_RESOURCE`) stays ready.
   */
  async health(): Promise<Health> {
    // A closing client is live while it finishes its writes.
    const { phase } = this.lifecycle
    if (phase === 'starting') return this.lifecycle.health(phase)
    if (phase !== 'open') return this.lifecycle.health(this.parts?.client.session.hasEnded === false ? 'draining' : 'closed')

    const problems: HealthProblem[] = []
    const failure = await this.resources
      .ping({ consistency: 'LINEARIZABLE', timeout: healthTimeout })
      .then(() => undefined, toError)

    const { session } = this
    // Date the problem from when the last acknowledged message was sent.
    const since = Math.floor(this.options.context.wall() - session.age)
    const { strandedBy } = this.client
    const isLive = strandedBy === undefined && !terminalCodes.some((code) => CopycatError.is(failure, code))
    const problem = strandedBy ?? failure
    if (problem !== undefined) problems.push({ code: codeOf(problem), message: problem.message, since })
    if (isLive && session.state !== 'CONNECTED')
      problems.push({ code: `COPYCAT_SESSION_${session.state}`, message: `the session is ${session.state}`, since })
    const isReady = problems.length === 0

    // Resource types that some members still lack must not affect readiness: a rolling update continues only once this
    // process is ready.
    const { context } = this.options
    for (const wait of this.resources.waits) {
      const began = Math.floor(context.wall() - (context.monotonic() - wait.since))
      problems.push({ code: 'COPYCAT_UNKNOWN_RESOURCE', message: wait.message, since: began })
    }

    return { isLive, isReady, canWrite: isReady, problems }
  }

  /**
   * Stops starting new work, which is the first step of a drain: workers and map watches stop, and election listeners are
   * signaled to stop. Calls are accepted until {@link drain} or {@link close}.
   */
  quiesce(): void {
    this.parts?.client.quiesce()
  }

  /** @internal The default timeout of a drain, in milliseconds. */
  get '~drainTimeout'(): number {
    return this.options.drainTimeout
  }

  /** @internal Lets members that drain know of a drain that has not begun yet. */
  '~announceDrain'(): void {
    this.parts?.client.announceDrain()
  }

  /** @internal Whether a drain would probably have to wait. */
  get '~isBusy'(): boolean {
    return this.parts?.client.isBusy === true
  }

  /** Waits for work in progress and calls in flight to finish, then closes, like `RaftClient.drain`. */
  async drain(options: ClientDrainOptions = {}): Promise<void> {
    if (this.parts === undefined) return this.close()

    // Invalid options must leave the client open.
    if (this.lifecycle.phase === 'open') timeoutOfDrain(options, this.options.drainTimeout)
    await this.lifecycle.drain(() => this.client.drain(options).then(() => this.close()))
  }

  /** Closes the client, like `RaftClient.close`. Aborts opening if it is still in progress, and cuts short a {@link drain}. */
  close(failure?: Error): Promise<void> {
    this.opening.abort()

    // The opening may still succeed, if the answer of the server has arrived already. An open client refuses calls at once.
    const closed = this.lifecycle.close(async () => this.parts?.client.close(failure))
    return this.parts?.client.close(failure) ?? closed
  }

  protected forward<T>(_options: CallOptions | undefined, call: (target: ResourceCalls) => Promise<T>): Promise<T> {
    return call(this.resources)
  }

  private get client(): ClientCore {
    return this.opened.client
  }

  private get resources(): ResourceClient {
    return this.opened.resources
  }

  private get opened(): Parts {
    if (this.parts === undefined) throw new ClosedError('the client is not open', { outcome: 'not-applied' })
    return this.parts
  }

  private async start(): Promise<void> {
    const { context, logger, serializer, signal: given } = this.options
    const signal = given === undefined ? this.opening.signal : AbortSignal.any([given, this.opening.signal])
    const client = await ClientCore.open({ ...this.options, signal }).catch((cause: unknown) => {
      if (this.lifecycle.closed === undefined) throw cause
      throw new ClosedError('the client was closed before it finished opening', { outcome: 'not-applied', cause })
    })

    this.parts = { client, resources: new ResourceClient(client, serializer, listenerLogger(logger, context)) }

    client.onStateChange((state) => {
      const hasFailed = state === 'EXPIRED' && this.lifecycle.closed === undefined && !client.closing.aborted && !client.isOpen
      this.states.notify(state)
      if (hasFailed)
        this.failures.notify(
          new SessionExpiredError("the session has ended, and the recovery option is 'close': open a new client"),
        )
    })

    this.states.notify(client.session.state)
  }
}

function codeOf(error: Error): string {
  if (!CopycatError.is(error)) return 'COPYCAT_UNKNOWN'
  return error.code === 'COPYCAT_TIMEOUT' ? 'COPYCAT_NO_RESPONSE' : error.code
}
