import type { ClientDrainOptions } from '@copycat/client'
import type { Copycat } from '@copycat/core'
import {
  bindAsyncContext,
  checkBoolean,
  checkCallback,
  checkDuration,
  checkOptions,
  CopycatError,
  type Duration,
  type Listener,
  type Logger,
  loggerOf,
  type LoggerTarget,
  type OptionRules,
  SystemContext,
  type Timer,
  withoutAsyncContext,
  withoutTemporal,
} from '@copycat/utils'
import { shareState } from '@copycat/utils/internal'
import { IdleConnections } from './idle-connections.ts'
import { handleStopSignals } from './stop-signals.ts'

/** Options for {@link drainOnSignals}. */
export interface SignalDrainOptions extends ClientDrainOptions {
  /**
   * Milliseconds for `before` and the drain together. `before` may take up to half of them.
   * @default `drainTimeout`
   */
  readonly timeout?: Duration | undefined
  /**
   * Called first. Draining begins when the promise that it returns has settled. It is the place to close an HTTP server whose
   * requests use the replica. The idle connections of a closed HTTP server are closed, so that they do not hold it up.
   */
  readonly before?: (() => unknown) | undefined
  /**
   * Gives `before` a limit of its own, in milliseconds, after which draining begins. The drain then gets all of `timeout`.
   * @default none
   */
  readonly beforeTimeout?: Duration | undefined
  /**
   * Whether the process exits a second after the drain if something still keeps it alive, and whether a failure of the replica or
   * client ends it. With false, both are up to the application.
   * @default true
   */
  readonly exit?: boolean | undefined
  /** Receives warnings about what delays the exit of the process. */
  readonly logger?: LoggerTarget | undefined
}

const optionRules: OptionRules<SignalDrainOptions> = Object.freeze({
  timeout: (option, value) => checkDuration(option, value, { allowZero: true }),
  before: checkCallback,
  beforeTimeout: (option, value) => checkDuration(option, value),
  exit: checkBoolean,
  logger: true,
})

/** Milliseconds between two checks for idle connections. A request in transit has this long to arrive. */
const idleInterval = 250

/** Milliseconds for `before` if the drain's timeout is unknown. */
const defaultBeforeTimeout = 5_000

/** Milliseconds after the drain in which the application can finish, for instance the code after a `watch` loop. */
const exitDelay = 1_000

/** Readable names for the types that `process.getActiveResourcesInfo()` returns. */
const resourceNames: Readonly<Record<string, string>> = Object.freeze({
  Timeout: 'timers',
  TCPServerWrap: 'listening servers',
  TCPSocketWrap: 'connections',
  ProcessWrap: 'child processes',
  MessagePort: 'threads',
})

/** What our replicas and clients have besides `drain`. An application's own object may lack it. */
interface OwnTarget {
  readonly '~drainTimeout'?: number
  '~announceDrain'?(): void
}

/** Drains in progress. A process with several replicas or clients exits after the last one. */
const drains = /* @__PURE__ */ shareState('drains', { inFlight: 0 })

/**
 * Drains a replica or a client when the process is asked to stop, and then exits with code 0. That means SIGTERM and SIGINT, and
 * also SIGHUP and SIGUSR2 unless the application listens for them. A second signal exits immediately, with code 128 plus the
 * signal's number. When the replica or client fails permanently, the process shuts down in the same way with exit code 1, so that
 * its supervisor restarts it, unless the member was removed on purpose.
 * @param copycat need not be open yet: opening is then aborted, and rejects with `COPYCAT_CLOSED`.
 * @returns a listener; after its `close()`, signals have their usual effect again.
 * @throws {ConfigurationError}
 *
 * @example
 * ```ts
 * import { createServer } from 'node:http'
 *
 * const server = createServer().listen(3000)
 * drainOnSignals(copycat, { before: () => new Promise((resolve) => server.close(resolve)) })
 * ```
 */
export function drainOnSignals(
  copycat: Pick<Copycat, 'drain'> & Partial<Pick<Copycat, 'onFailure'>>,
  options: SignalDrainOptions = {},
): Listener {
  checkOptions(options, optionRules, 'drainOnSignals(options)')

  const shutdown = new Shutdown(copycat, { ...options, ...(options.before && { before: bindAsyncContext(options.before) }) })
  const removeListeners = handleStopSignals({ isRequested: true, drain: () => shutdown.begin() })
  const failures = withoutAsyncContext(() =>
    options.exit === false ? undefined : copycat.onFailure?.((failure) => shutdown.handleFailure(failure)),
  )

  const close = (): void => {
    removeListeners()
    failures?.close()
    shutdown.cancel()
  }
  return { close, [Symbol.dispose]: close }
}

/** The steps from a signal or a failure to the end of the process. Each has a time limit. */
class Shutdown {
  private readonly copycat: Pick<Copycat, 'drain'>
  private readonly options: SignalDrainOptions
  private readonly logger: Logger
  private readonly context = new SystemContext()
  private readonly idleConnections = new IdleConnections()
  private running: Promise<void> | undefined
  private isCancelled = false

  constructor(copycat: Pick<Copycat, 'drain'>, options: SignalDrainOptions) {
    this.copycat = copycat
    this.options = options
    // `process.emitWarning` would write too late for a process that exits.
    this.logger = loggerOf(options.logger ?? console, 'shutdown')
  }

  begin(): Promise<void> {
    this.running ??= this.run()
    return this.running
  }

  handleFailure(failure: Error): void {
    // Do not exit after a removal: a supervisor would restart the member, which would then rejoin or crash in a loop.
    if (CopycatError.is(failure, 'COPYCAT_REMOVED')) return

    this.report('Copycat has failed and cannot recover, so the process is exiting', failure)
    void this.begin()
  }

  /** Stops handling the shutdown: a drain that has begun continues, but no longer exits the process. */
  cancel(): void {
    this.isCancelled = true
    this.idleConnections.stopWatching()
  }

  private async run(): Promise<void> {
    drains.inFlight += 1
    const closing = setInterval(() => this.idleConnections.close(), idleInterval).unref()

    // Members that got the same signal may be done with their own `before` long before this one is.
    const own = this.copycat as OwnTarget
    own['~announceDrain']?.()

    const { before, beforeTimeout, timeout = own['~drainTimeout'] } = withoutTemporal(this.options)
    const start = this.context.monotonic()
    const beforeLimit = beforeTimeout ?? (timeout === undefined ? defaultBeforeTimeout : timeout / 2)
    await this.runBefore(beforeLimit).catch((error: unknown) => this.report('the `before` function failed', error))

    // If `before` has blocked the event loop past its limit, running jobs still need their half.
    const isShared = before !== undefined && beforeTimeout === undefined
    const spent = isShared ? Math.min(this.context.monotonic() - start, beforeLimit) : 0
    await this.drain(timeout === undefined ? {} : { timeout: timeout - spent }).catch((error: unknown) =>
      this.report('the drain failed', error),
    )

    // This timer fires only if something else keeps the process alive.
    setTimeout(() => {
      clearInterval(closing)
      drains.inFlight -= 1
      if (drains.inFlight === 0 && !this.isCancelled) this.end()
    }, exitDelay).unref()
  }

  private async drain(options: ClientDrainOptions): Promise<void> {
    // A failed instance of `openCopycat` closes by itself. Draining it would let a request open a new one just before the exit.
    const { unhandledFailure, closed } = this.copycat as { unhandledFailure?: Error; closed?: Promise<void> }
    if (unhandledFailure !== undefined) return closed

    await this.copycat.drain(options)
  }

  private async runBefore(beforeTimeout: number): Promise<void> {
    const { before } = this.options
    let timer: Timer | undefined
    const late = new Promise<void>((resolve) => {
      timer = this.context.timer(this.context.monotonic() + beforeTimeout, () => {
        this.logger.warn(`the \`before\` function did not finish within ${beforeTimeout} ms, so the drain is starting without it`)
        resolve()
      })
    })

    try {
      await Promise.race([before?.(), late])
    } finally {
      timer?.cancel()
    }
  }

  private end(): void {
    const { exit = true } = this.options
    this.logger.warn(`the drain finished, but the process is being kept alive by ${holders()}${exit ? '; exiting now' : ''}`)
    if (exit) process.exit()
  }

  private report(message: string, error: unknown): void {
    this.logger.error(message, error)
    process.exitCode = 1
  }
}

/** Describes what keeps the process alive. */
function holders(): string {
  // The standard streams are listed too, but they do not keep the process alive.
  const active = process.getActiveResourcesInfo().filter((type) => type !== 'PipeWrap' && type !== 'TTYWrap')
  const kinds = [...new Set(active)].map(
    (type) => `${resourceNames[type] ?? type} (${active.filter((one) => one === type).length})`,
  )
  if (process.connected) kinds.push('the channel to its parent process')
  return kinds.length === 0 ? 'a pipe or the standard input' : kinds.join(', ')
}
