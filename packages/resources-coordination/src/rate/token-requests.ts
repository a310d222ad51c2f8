import type { OperationOptions, ResourceContext } from '@copycat/core'
import type { Command, ResultOf } from '@copycat/protocol'
import { CopycatError, type Duration, type WithoutTemporal } from '@copycat/utils'
import type { Demand, RateLimitResult, TokenResponse } from './key-tokens.ts'
import { LocalCounter } from './local-counter.ts'
import { type Block, maxDuration, ResetKey, ReturnTokens, TakeTokens } from './token-operations.ts'

/** The rule of a rate limit. */
export interface RateLimitOptions {
  /** The maximum number of tokens that a key may spend in any window. */
  readonly max: number
  /** Length of the window, from 100 ms to 366 days. */
  readonly duration: Duration
  /**
   * What happens to calls that the cluster cannot count.
   * - `'deny'`: all are refused.
   * - `'local'`: each instance allows `max` on its own, so the total grows with the number of instances.
   * - `'allow'`: there is no limit.
   * @default 'deny'
   */
  readonly onUnreachable?: 'local' | 'allow' | 'deny' | undefined
  /**
   * Milliseconds without a response after which the cluster counts as unreachable. From then on, calls are decided at once by
   * `onUnreachable`, until the cluster responds again. A pause of this process uses up at most half of this time.
   * @default 1,000
   */
  readonly unreachableTimeout?: Duration | undefined
}

/** A rule whose durations are in milliseconds. */
export type ResolvedLimitOptions = WithoutTemporal<RateLimitOptions>

/** Sends a command to the rate limiter. */
export type Submit = <C extends Command<unknown>>(command: C, options?: OperationOptions) => Promise<ResultOf<C>>

/** Errors that mean that the cluster cannot count now. Nothing is wrong with the call itself. */
const transientCodes = [
  'COPYCAT_TIMEOUT',
  'COPYCAT_SESSION_EXPIRED',
  'COPYCAT_INDETERMINATE',
  'COPYCAT_OVERLOADED',
  'COPYCAT_QUOTA',
] as const

/** No call timeout, because `unreachableTimeout` applies. Allowed while draining, when the process still serves requests. */
const requestOptions: OperationOptions = Object.freeze({ timeout: Infinity, whileDraining: true })

/** The fraction of a token block's lifetime in which an instance may spend it. The rest is a margin for clock drift. */
const usablePart = 0.8

/** Maximum lifetime of a token block in milliseconds (normally 1 % of the window). Slow round trips can extend it. */
const maxUsualLife = 1_000

const fallbackTexts = {
  local: 'is counting calls only on this instance',
  allow: 'is allowing calls without counting them',
  deny: 'is rejecting all calls',
} as const

/** Sends the requests of one limit to the cluster, and decides calls while the cluster is unreachable. */
export class TokenRequests {
  /** The usual lifetime of a block, in milliseconds. */
  readonly minLife: number
  private readonly name: string
  private readonly options: ResolvedLimitOptions
  private readonly context: ResourceContext
  private readonly submit: Submit
  private readonly onUnreachable: keyof typeof fallbackTexts
  private readonly unreachableTimeout: number
  private readonly localCounter: LocalCounter
  /** Lifetime in milliseconds to request for the next block of tokens. */
  private life: number
  /** Requests that have timed out and are still in flight. While there are some, no further tokens are requested. */
  private overdue = 0
  private hasWarned = false

  constructor(name: string, options: ResolvedLimitOptions, context: ResourceContext, submit: Submit) {
    this.name = name
    this.options = options
    this.context = context
    this.submit = submit
    this.onUnreachable = options.onUnreachable ?? 'deny'
    this.unreachableTimeout = options.unreachableTimeout ?? 1_000
    this.localCounter = new LocalCounter(options)
    this.minLife = Math.min(Math.floor(options.duration / 100), maxUsualLife)
    this.life = this.minLife
  }

  /** Requests a block. */
  async request(demand: Demand): Promise<TokenResponse> {
    // Resolve in a later turn of the event loop. Otherwise a loop of calls would keep the overdue response from being read.
    if (this.overdue > 0) return new Promise((resolve) => this.context.after(0, () => resolve('unreachable')))

    const response = this.send(demand)
    const inTime = await this.withinTimeout(response)
    if (inTime !== undefined) return inTime

    void this.awaitOverdue(demand.key, response)
    return this.reportUnreachable(this.context.unavailableReason)
  }

  /** The result of a call that the cluster cannot count. */
  fallback(key: string, cost: number): RateLimitResult {
    if (this.onUnreachable === 'local') return this.localCounter.take(key, cost, this.context.client.monotonic())

    const allowed = this.onUnreachable === 'allow'
    return { allowed, remaining: 0, retryAfter: allowed ? 0 : this.unreachableTimeout, isUnreachable: true }
  }

  /** If the command fails, the tokens count as used. It is not retried, because that could return them twice. */
  returnTokens(key: string, unused: Block): void {
    this.submit(new ReturnTokens({ name: this.name, key, ...unused }), requestOptions).catch(() => undefined)
  }

  reset(key: string, options: OperationOptions | undefined): Promise<void> {
    this.localCounter.reset(key, this.context.client.monotonic())
    return this.submit(new ResetKey({ name: this.name, key }), options)
  }

  /**
   * Resolves with undefined after `unreachableTimeout`. After a pause of the process, timers fire before sockets are read, so a
   * single timer would miss a response that arrived long ago. Two timers in a row let the event loop read it in between.
   */
  private withinTimeout(response: Promise<TokenResponse>): Promise<TokenResponse | undefined> {
    const { context } = this
    const half = this.unreachableTimeout / 2
    return new Promise((resolve, reject) => {
      let timer = context.after(half, () => {
        timer = context.after(half, () => resolve(undefined))
      })
      void response.then(resolve, reject).finally(() => timer.cancel())
    })
  }

  private async send(demand: Demand, isRetry: boolean = false): Promise<TokenResponse> {
    const { name, life, context } = this
    const { max, duration } = this.options
    // The lifetime counts from `sentAt`. The leader's timestamp is later, and logged time never runs faster than real time, so
    // the block expires on this client before it does in the cluster.
    const sentAt = context.client.monotonic()

    try {
      const response = await this.submit(new TakeTokens({ ...demand, name, max, duration, life }), requestOptions)
      const now = context.client.monotonic()

      // A block must last two round trips. Its lifetime at most doubles, because one slow response may be a pause of this
      // process.
      const roundTrip = Math.ceil(now - sentAt)
      this.life = Math.max(this.minLife, Math.min(2 * roundTrip, 2 * life, maxDuration))

      this.hasWarned = false
      this.localCounter.clearIfExpired(now)
      return 'tokens' in response ? { ...response, end: sentAt + life * usablePart } : response
    } catch (error) {
      // A client that has lost its session for good would never reach the cluster again, so throw instead of falling back.
      const isLost = !context.client.isOpen && !context.closing.aborted
      if (isLost || !transientCodes.some((code) => CopycatError.is(error, code))) throw error

      // A long pause of this process can expire its session although the cluster is healthy. Retry once in the new session.
      if (!isRetry && CopycatError.is(error, 'COPYCAT_SESSION_EXPIRED')) return this.send(demand, true)
      return this.reportUnreachable((error as Error).message)
    }
  }

  private async awaitOverdue(key: string, request: Promise<TokenResponse>): Promise<void> {
    this.overdue += 1
    const response = await request.catch(() => 'unreachable' as const)
    this.overdue -= 1
    if (response !== 'unreachable' && 'tokens' in response) this.returnTokens(key, response)
  }

  private reportUnreachable(reason: string): 'unreachable' {
    const { name, context, onUnreachable, hasWarned } = this
    if (!hasWarned)
      context.logger.warn(`the rate limit '${name}' of '${context.path}' ${fallbackTexts[onUnreachable]}: ${reason}`)
    this.hasWarned = true
    return 'unreachable'
  }
}
