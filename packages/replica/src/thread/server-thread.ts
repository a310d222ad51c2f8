import { type ResourceLimits, Worker } from 'node:worker_threads'
import type { Health, Member } from '@copycat/protocol'
import { Cluster, type DrainOptions, type MemberChange, type ServerState, type ServerStatus } from '@copycat/raft'
import type { ClusterPorts } from '@copycat/raft/internal'
import { defaultLimits } from '@copycat/replicated-state'
import type { Connection } from '@copycat/transport'
import { ThreadTransport } from '@copycat/transport-local'
import {
  AbortedError,
  ClosedError,
  ConfigurationError,
  type Context,
  CopycatError,
  type Listener,
  Listeners,
  type Logger,
  type MemberId,
  messageOf,
  TimeoutError,
  toMilliseconds,
} from '@copycat/utils'
import { listenerLogger } from '@copycat/utils/internal'
import { threadModule } from '@copycat/utils/thread'
import type { HostedServer, ReplicaServer } from '../replica-server.ts'
import { plainData } from './module-reference.ts'
import { ThreadMetrics } from './thread-metrics.ts'
import type { FromThread, ServerUpdate, ThreadCall, ThreadCalls, ThreadStart } from './thread-messages.ts'
import { restoreError } from './thrown-error.ts'

/** Options for the worker thread. */
export interface ThreadOptions {
  /**
   * Modules that the thread imports first, as URLs: for instance a loader for TypeScript, or instrumentation.
   * @default []
   */
  readonly imports?: readonly (URL | string)[]
  /**
   * Node.js options for the thread, as `new Worker` takes them.
   * @default those of this process
   */
  readonly execArgv?: readonly string[]
  /** Memory limits of the thread, as `new Worker` takes them. */
  readonly resourceLimits?: ResourceLimits
}

/** Milliseconds in which the thread must answer when it is asked about its health. */
const healthTimeout = 1_000

/** A thread that does not exit by itself is terminated this many milliseconds after its drain timeout. */
const closeTimeout = 4_000

interface Call {
  resolve(value: unknown): void
  reject(error: Error): void
}

/** The application's side of a Raft server that runs in a worker thread. */
export class ServerThread implements ReplicaServer, HostedServer {
  readonly cluster: Cluster
  readonly transport: ThreadTransport
  private readonly context: Context
  private readonly logger: Logger
  private readonly worker: Worker
  private readonly stateListeners: Listeners<ServerState>
  private readonly memberListeners: Listeners<MemberChange>
  private readonly measurements: ThreadMetrics
  private readonly calls = new Map<number, Call>()
  private readonly ended: Promise<void>
  private lastCall = 0
  private update: ServerUpdate | undefined
  private own: Member | undefined
  private failure: Error | undefined
  private failedAt = 0
  /** When the oldest unanswered health check was sent to the thread; undefined: all are answered. */
  private unansweredSince: number | undefined
  private hasEnded = false
  private isClosing = false
  private settleOpen: Call | undefined
  private onBegun: ((thread: ServerThread) => void) | undefined

  private constructor(start: Omit<ThreadStart, 'port'>, settings: ThreadOptions, context: Context, logger: Logger) {
    this.context = context
    this.logger = logger
    this.stateListeners = new Listeners(listenerLogger(logger, context))
    this.memberListeners = new Listeners(listenerLogger(logger, context))

    const ports: ClusterPorts = {
      memberId: start.options.memberId,
      members: () => this.update?.members ?? start.options.members.map((member) => ({ ...member, type: 'voter' })),
      term: () => this.status.term,
      leader: () => this.leader,
      leaseReadsEnabled: () => this.update?.leaseReadsEnabled === true,
      limits: () => this.update?.limits ?? defaultLimits,
      onMemberChange: (callback) => this.memberListeners.add(callback),
    }
    this.cluster = new Cluster(ports, async ({ method, args }) =>
      this.call('operate', { method, args: args.map((arg) => plainData(arg, method)) }),
    )

    const { port1, port2 } = new MessageChannel()
    this.worker = startWorker({ ...start, port: port2 }, settings)
    // Create this after the worker, whose constructor may throw: a port with a listener would keep the process alive.
    this.transport = new ThreadTransport({ port: port1, context, logger })

    // Ignore a rejection: it means that the worker thread has ended, so there are no metrics to switch on or off.
    this.measurements = new ThreadMetrics(context, (isOn) => void this.call('measure', isOn).catch(() => undefined))
    this.measurements.start()

    this.worker.on('message', (message: FromThread) => this.receive(message))
    this.worker.on('error', (error: Error) => this.fail(error))
    this.ended = new Promise((resolve) => {
      this.worker.on('exit', (code) => {
        this.hasEnded = true
        if (!this.isClosing)
          this.fail(new Error(`the thread of member ${start.options.memberId} exited unexpectedly with code ${code}`))

        this.rejectCalls()
        this.measurements.handleThreadExit(this.isClosing)
        resolve()
      })
    })
  }

  /**
   * Starts the thread. Resolves when its server is open.
   * @param signal aborts the start.
   * @param onBegun called as soon as the server exists, before it has opened.
   * @throws (rejects) the error that kept the server from opening.
   */
  static async open(
    start: Omit<ThreadStart, 'port'>,
    settings: ThreadOptions,
    context: Context,
    logger: Logger,
    { signal, onBegun }: { readonly signal: AbortSignal; readonly onBegun: (thread: ServerThread) => void },
  ): Promise<ServerThread> {
    const thread = new ServerThread(start, settings, context, logger)
    thread.onBegun = onBegun
    const abandon = (): void => thread.abandon(signal)

    try {
      await new Promise((resolve, reject) => {
        thread.settleOpen = { resolve, reject }
        signal.addEventListener('abort', abandon, { once: true })
        if (signal.aborted) abandon()
      })
      return thread
    } catch (error) {
      thread.isClosing = true
      await thread.transport.close()
      await thread.worker.terminate()
      throw error
    } finally {
      signal.removeEventListener('abort', abandon)
      thread.settleOpen = undefined
    }
  }

  /** Asks the thread to exit cleanly, so that it unlocks its directory, and gives it {@link closeTimeout} for that. */
  private abandon(signal: AbortSignal): void {
    const rejectOpening = (): void =>
      this.settleOpen?.reject(
        new AbortedError('opening the replica was aborted', { outcome: 'not-applied', cause: signal.reason }),
      )

    const ended = this.call('abandon', undefined).then(() => this.ended)
    this.inTime(ended, closeTimeout).then(rejectOpening, rejectOpening)
  }

  get server(): ReplicaServer {
    return this
  }

  get memberId(): MemberId {
    return this.own!.id
  }

  get state(): ServerState {
    if (this.failure !== undefined) return 'failed'
    return this.hasEnded ? 'closed' : (this.update?.status.state ?? 'starting')
  }

  get leader(): MemberId | undefined {
    return this.hasEnded ? undefined : this.update?.status.leader
  }

  get address(): Member {
    return this.own!
  }

  get status(): ServerStatus {
    return { ...this.update!.status, state: this.state, leader: this.leader, failure: this.failure }
  }

  accept(connection: Connection): void {
    throw new ConfigurationError(
      'thread',
      'worker',
      `must be 'main' for accept(): the connection to ${connection.remoteAddress} cannot be sent to a thread`,
    )
  }

  onStateChange(callback: (state: ServerState) => void): Listener {
    return this.stateListeners.add(callback)
  }

  async health(): Promise<Health> {
    const gone = (code: string, message: string, since: number): Health => ({
      isLive: false,
      isReady: false,
      canWrite: false,
      problems: [{ code, message, since }],
    })

    if (this.failure !== undefined)
      return gone(CopycatError.is(this.failure) ? this.failure.code : 'COPYCAT_FAILED', this.failure.message, this.failedAt)
    if (this.hasEnded || this.isClosing) return gone('COPYCAT_CLOSED', 'the server was closed', Math.round(this.context.wall()))

    this.unansweredSince ??= Math.round(this.context.wall())
    const since = this.unansweredSince
    // Clear `unansweredSince` whenever the thread answers, even after the timeout below.
    const answer = this.call('health', undefined).finally(() => {
      this.unansweredSince = undefined
    })

    try {
      return await this.inTime(answer, healthTimeout)
    } catch (error) {
      const reason = messageOf(error)
      const message = `the thread of member ${this.memberId} is not responding: ${reason}`
      return { isLive: true, isReady: false, canWrite: false, problems: [{ code: 'COPYCAT_THREAD_STALLED', message, since }] }
    }
  }

  async close(drain?: DrainOptions): Promise<void> {
    if (!this.isClosing && !this.hasEnded) {
      this.isClosing = true
      try {
        await this.closeServer(drain)
        await this.inTime(this.ended, closeTimeout)
      } catch (error) {
        this.logger.warn("the replica's thread did not exit in time and is being terminated", error)
        await this.worker.terminate()
      }
    }

    await this.transport.close()
    await this.ended
  }

  private async closeServer(drain: DrainOptions | undefined): Promise<void> {
    const { signal, timeout = 0, stayTimeout = 0 } = drain ?? {}
    const limit = Math.max(toMilliseconds('timeout', timeout), toMilliseconds('stayTimeout', stayTimeout))

    // A signal cannot be sent to a thread.
    const abandon = (): void => void this.call('abandon', undefined).catch(() => undefined)
    if (signal?.aborted === true) abandon()
    else signal?.addEventListener('abort', abandon, { once: true })

    await this.inTime(this.call('close', drain && { timeout, stayTimeout }), closeTimeout + limit)
  }

  private call<M extends keyof ThreadCalls>(
    method: M,
    argument: Parameters<ThreadCalls[M]>[0],
  ): Promise<ReturnType<ThreadCalls[M]>> {
    if (this.hasEnded) return Promise.reject(this.closedError('not-applied'))

    return new Promise((resolve, reject) => {
      this.lastCall += 1
      const call = this.lastCall
      this.calls.set(call, { resolve, reject })
      this.worker.postMessage({ call, method, argument } satisfies ThreadCall)
    })
  }

  private receive(message: FromThread): void {
    switch (message.type) {
      case 'begun':
      case 'opened':
        this.own = message.address
        this.update = message.update
        if (message.type === 'begun') this.onBegun?.(this)
        else this.settleOpen?.resolve(undefined)
        break
      case 'failed':
        this.settleOpen?.reject(restoreError(message.error))
        break
      case 'answer':
        this.take(message.call)?.resolve(message.value)
        break
      case 'refusal':
        this.take(message.call)?.reject(restoreError(message.error))
        break
      case 'update':
        this.handleUpdate(message.update, message.changedTo)
        break
      case 'member':
        this.memberListeners.notify(message.change)
        break
      case 'measured':
        this.measurements.publish(message.measurements)
        break
      case 'log':
        this.logger[message.level](message.message, message.details)
    }
  }

  private take(call: number): Call | undefined {
    const taken = this.calls.get(call)
    this.calls.delete(call)
    return taken
  }

  private handleUpdate(update: ServerUpdate, changedTo: ServerState | undefined): void {
    this.update = update
    if (update.failure !== undefined) this.setFailure(restoreError(update.failure))
    if (changedTo !== undefined) this.stateListeners.notify(changedTo)
  }

  /** Handles a worker thread that has thrown, or has exited unexpectedly. */
  private fail(error: Error): void {
    if (this.failure !== undefined || this.isClosing) return

    this.setFailure(error)
    this.logger.error("the replica's thread failed", error)
    this.settleOpen?.reject(error)
    this.stateListeners.notify('failed')
  }

  private setFailure(error: Error): void {
    if (this.failure !== undefined) return
    this.failure = error
    this.failedAt = Math.round(this.context.wall())
  }

  private rejectCalls(): void {
    const open = [...this.calls.values()]
    this.calls.clear()
    for (const { reject } of open) reject(this.closedError('unknown'))
  }

  private closedError(outcome: 'not-applied' | 'unknown'): ClosedError {
    return new ClosedError("the replica's thread has exited", { outcome, cause: this.failure })
  }

  private inTime<T>(promise: Promise<T>, milliseconds: number): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer = this.context.timer(this.context.monotonic() + milliseconds, () =>
        reject(new TimeoutError(`no answer within ${milliseconds} ms`)),
      )
      promise.then(resolve, reject).finally(() => timer.cancel())
    })
  }
}

/** @throws {ConfigurationError} when Node.js refuses the settings. */
function startWorker(workerData: ThreadStart, settings: ThreadOptions): Worker {
  const { imports = [], execArgv, resourceLimits } = settings
  try {
    // `__filename` exists only in CommonJS, where `import.meta.url` is empty. Outside of a `try`, esbuild would warn of that.
    const file = typeof __filename === 'string' ? __filename : import.meta.url
    const threadUrl = threadModule('@copycat/replica/replica-thread', file)
    return new Worker(program([...imports.map(String), threadUrl]), {
      eval: true,
      name: `copycat member ${workerData.options.memberId}`,
      workerData,
      transferList: [workerData.port],
      ...(execArgv === undefined ? {} : { execArgv: [...execArgv] }),
      ...(resourceLimits === undefined ? {} : { resourceLimits }),
    })
  } catch (error) {
    if (error instanceof ConfigurationError) throw error
    throw new ConfigurationError('threadOptions', settings, `must be settings that Node.js accepts (${messageOf(error)})`)
  }
}

/** A program that imports these modules one after the other. */
function program(urls: readonly string[]): string {
  return urls.reduce((before, url) => `${before}.then(() => import(${JSON.stringify(url)}))`, 'Promise.resolve()')
}
