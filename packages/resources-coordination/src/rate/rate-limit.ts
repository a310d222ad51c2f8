import type { CallOptions, ResourceContext } from '@copycat/core'
import { callRules, deletion } from '@copycat/kit'
import {
  AbortedError,
  checkInteger,
  checkOptions,
  ConfigurationError,
  type Listener,
  type OptionRules,
  withoutAsyncContext,
} from '@copycat/utils'
import { KeyTokens, type RateLimitResult, type TokenSource, type WaitingCall } from './key-tokens.ts'
import { accountId, maxTextLength, tokensFreed } from './token-operations.ts'
import { type ResolvedLimitOptions, type Submit, TokenRequests } from './token-requests.ts'

/**
 * Options of {@link RateLimit.take}.
 * @inline
 */
export interface RateOptions extends CallOptions {
  /**
   * Tokens that the call spends, from 1 to the `max` of the limit.
   * @default 1
   */
  readonly cost?: number | undefined
}

/** One rule, such as 100 calls per minute. Each key, such as a user, has its own tokens. Keys have up to 1,024 characters. */
export interface RateLimit {
  /**
   * Spends tokens of this key if it has enough left. A refused call spends none. The call sends nothing if this instance has a
   * block of tokens or remembers a refusal.
   * @throws (rejects) {ConfigurationError}; {AbortedError} and {TimeoutError} according to the call's options; and when the
   * client has ended, lacks the permission, or the resource was deleted. An unreachable cluster is not an error.
   */
  take(key: string, options?: RateOptions): Promise<RateLimitResult>
  /**
   * Makes all tokens of the key available again, and clears the refusals that instances have cached. Other instances can still
   * spend the blocks of tokens that they hold.
   */
  reset(key: string, options?: CallOptions): Promise<void>
}

/** What a limit needs from its resource. */
export interface LimitHost {
  readonly context: ResourceContext
  readonly submit: Submit
  /** Applies the signal and the timeout of a call. */
  withinLimit(options: CallOptions, run: (limits: CallOptions) => Promise<RateLimitResult>): Promise<RateLimitResult>
}

const rateRules: OptionRules<RateOptions> = Object.freeze({ ...callRules, cost: true })

const loneSurrogate = /\p{Surrogate}/u

/**
 * Maximum keys whose blocks and refusals an instance caches for one limit. Keys from untrusted input must not fill the memory.
 */
const maxKeys = 100_000

/**
 * Checks a key, or the name of a limit.
 * @throws {ConfigurationError}
 */
export function checkText(option: string, value: unknown): void {
  if (typeof value !== 'string' || value.length > maxTextLength || loneSurrogate.test(value))
    throw new ConfigurationError(option, value, `must be a well-formed string of at most ${maxTextLength} characters`)
}

/** The client side of a rate limit. It caches token blocks and refusals for recently used keys. */
export class LocalRateLimit implements RateLimit {
  /** The prefix shared by the {@link accountId} of every key of this limit. */
  private readonly prefix: string
  private readonly max: number
  private readonly host: LimitHost
  private readonly requests: TokenRequests
  private readonly source: TokenSource
  private readonly keys = new Map<string, KeyTokens>()
  /** Registered only while `keys` is not empty. Otherwise these listeners would keep an unused limit from being collected. */
  private listeners: Listener[] = []

  constructor(name: string, options: ResolvedLimitOptions, host: LimitHost) {
    const { context } = host
    const requests = new TokenRequests(name, options, context, host.submit)
    this.prefix = accountId(name, '')
    this.max = options.max
    this.host = host
    this.requests = requests

    this.source = {
      usualLife: requests.minLife,
      now: () => context.client.monotonic(),
      after: (milliseconds, callback) => context.after(milliseconds, callback),
      request: (demand) => requests.request(demand),
      fallback: (key, cost) => requests.fallback(key, cost),
      returnTokens: (key, unused) => requests.returnTokens(key, unused),
      onIdle: (key) => this.drop(key),
    }
  }

  async take(key: string, options: RateOptions = {}): Promise<RateLimitResult> {
    checkText('take(key)', key)
    checkOptions(options, rateRules, 'take(options)')
    const { cost = 1, ...callOptions } = options
    checkInteger('cost', cost, 1, this.max)

    const decided = this.keys.get(key)?.decide(cost)
    if (decided !== undefined) return decided

    // All callers share the requests, timers and listeners of a wait, so these must not keep this caller's async context.
    return this.host.withinLimit(callOptions, ({ signal }) => withoutAsyncContext(() => this.wait(key, cost, signal)))
  }

  async reset(key: string, options?: CallOptions): Promise<void> {
    checkText('reset(key)', key)
    checkOptions(options, callRules, 'reset(options)')

    this.drop(key)
    await this.requests.reset(key, options)
  }

  private wait(key: string, cost: number, signal: AbortSignal | undefined): Promise<RateLimitResult> {
    const aborted = (): Error => new AbortedError('the call was aborted', { outcome: 'not-applied', cause: signal?.reason })
    if (signal?.aborted === true) return Promise.reject(aborted())

    const { context } = this.host
    const tokens = this.keys.get(key) ?? this.add(key)
    let aborting: Listener | undefined
    return new Promise<RateLimitResult>((resolve, reject) => {
      const call: WaitingCall = { cost, resolve, reject }
      const abort = (): void => {
        tokens.withdraw(call)
        reject(aborted())
      }

      if (signal !== undefined) aborting = context.onAbort(signal, abort)
      tokens.wait(call)
      if (context.closing.aborted) this.drop(key)
    }).finally(() => aborting?.close())
  }

  private add(key: string): KeyTokens {
    if (this.keys.size >= maxKeys) this.dropOldest(maxKeys / 100)
    if (this.keys.size === 0) this.listen()

    const tokens = new KeyTokens(key, this.source)
    this.keys.set(key, tokens)
    return tokens
  }

  /** Drops cached keys when the cluster frees their tokens. Drops all keys when such events may be lost, or the client closes. */
  private listen(): void {
    const { context } = this.host
    const dropAll = (): void => this.dropOldest(Infinity)
    const onEvent = (event: unknown): void => {
      const freed = tokensFreed.match(event)
      if (freed?.value.startsWith(this.prefix) === true) this.drop(freed.value.slice(this.prefix.length))
      else if (deletion.match(event) !== undefined) dropAll()
    }

    this.listeners = [context.onEvent(onEvent), context.onGap(dropAll), context.onLeaseEnd(dropAll)]
    if (!context.closing.aborted) this.listeners.push(context.onAbort(context.closing, dropAll))
  }

  private dropOldest(count: number): void {
    let dropped = 0
    for (const key of this.keys.keys()) {
      if (dropped === count) return
      this.drop(key)
      dropped += 1
    }
  }

  private drop(key: string): void {
    this.keys.get(key)?.drop()
    this.keys.delete(key)
    if (this.keys.size > 0) return

    for (const listener of this.listeners.splice(0)) listener.close()
  }
}
