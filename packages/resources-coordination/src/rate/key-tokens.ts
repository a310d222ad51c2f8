import type { Timer } from '@copycat/utils'
import type { Block, Grant, Refusal, TokenRequest } from './token-operations.ts'

/** Whether a rate limit allows a call. */
export interface RateLimitResult {
  readonly allowed: boolean
  /** Tokens that the key has left, as far as this instance knows. Other instances may have taken some since it last asked. */
  readonly remaining: number
  /** Milliseconds after which a refused call is worth trying again. 0 if the call is allowed. */
  readonly retryAfter: number
  /**
   * True if the cluster could not count the call, so the `onUnreachable` option decided the result. With `'local'`, the other
   * fields then come from the count of this instance alone. Otherwise `remaining` is 0.
   */
  readonly isUnreachable: boolean
}

/** A call that waits for the response of the cluster. */
export interface WaitingCall {
  readonly cost: number
  readonly resolve: (result: RateLimitResult) => void
  readonly reject: (error: unknown) => void
}

/** How many tokens this instance requests for a key. */
export type Demand = Pick<TokenRequest, 'key' | 'least' | 'needed' | 'wanted'>

/** A block of tokens that the cluster has granted, with its expiry time on this process's monotonic clock. */
export interface TimedGrant extends Grant {
  /** Monotonic time from which the tokens must not be spent. It may already be in the past when the grant arrives. */
  readonly end: number
}

/** The outcome of a request for tokens. */
export type TokenResponse = TimedGrant | Refusal | 'unreachable'

/** What {@link KeyTokens} needs from the rate limit that it belongs to. */
export interface TokenSource {
  /** The usual lifetime of a block in milliseconds, which is also how old a reported `remaining` may be. */
  readonly usualLife: number
  now(): number
  after(milliseconds: number, callback: () => void): Timer
  request(demand: Demand): Promise<TokenResponse>
  /** Allows or refuses a call according to `onUnreachable`, while the cluster cannot count it. */
  fallback(key: string, cost: number): RateLimitResult
  returnTokens(key: string, unused: Block): void
  /** The key has no block, refusal or waiting call any more, so it can be removed. */
  onIdle(key: string): void
}

/** What one instance knows of one key: its block of tokens, its last refusal, and the calls that wait. */
export class KeyTokens {
  private readonly key: string
  private readonly source: TokenSource
  private readonly calls = new Set<WaitingCall>()
  private block: { readonly grant: TimedGrant; readonly begin: number; used: number } | undefined
  /** The cached refusal: before the time `until`, calls that cost at least `cost` are refused without asking the cluster. */
  private refusal: { readonly cost: number; readonly until: number; readonly retryAt: number } | undefined
  /** Tokens to request next: twice the number used from the last block. So a key with few calls takes no spare tokens. */
  private wanted = 0
  /** Monotonic time until which an idle key stays in memory, so that its next request can still use `wanted`. */
  private wantedUntil = 0
  private timer: Timer | undefined
  private isRequesting = false
  private isDropped = false

  constructor(key: string, source: TokenSource) {
    this.key = key
    this.source = source
  }

  /** Decides a call from the current block or the cached refusal. Returns undefined if the cluster must be asked. */
  decide(cost: number): RateLimitResult | undefined {
    const { block, refusal } = this
    const now = this.source.now()
    if (block !== undefined && now < block.grant.end && block.used + cost <= block.grant.tokens) {
      block.used += cost
      return {
        allowed: true,
        remaining: block.grant.remaining + block.grant.tokens - block.used,
        retryAfter: 0,
        isUnreachable: false,
      }
    }

    if (refusal === undefined || now >= refusal.until || cost < refusal.cost) return undefined
    return refused({ remaining: 0, retryAfter: Math.ceil(refusal.retryAt - now) })
  }

  /** Settles the call when the cluster has responded. Calls that come meanwhile share the next request. */
  wait(call: WaitingCall): void {
    this.calls.add(call)
    if (!this.isRequesting) void this.requestForAll()
  }

  withdraw(call: WaitingCall): void {
    this.calls.delete(call)
  }

  /** Returns the unused tokens and forgets the refusal, as soon as the waiting calls are settled. */
  drop(): void {
    this.isDropped = true
    this.refusal = undefined
    this.expire()
  }

  private async requestForAll(): Promise<void> {
    this.isRequesting = true
    while (this.calls.size > 0) {
      try {
        await this.request()
      } catch (error) {
        for (const call of this.calls) call.reject(error)
        this.calls.clear()
      }
    }

    this.isRequesting = false
    this.expire()
  }

  /** Requests tokens. The response settles at least the oldest waiting call, unless the granted tokens have already expired. */
  private async request(): Promise<void> {
    this.endBlock()

    const costs = Array.from(this.calls, ({ cost }) => cost)
    const least = costs[0]!
    const needed = costs.reduce((sum, cost) => sum + cost)

    const begin = this.source.now()
    const response = await this.source.request({ key: this.key, least, needed, wanted: this.isDropped ? 0 : this.wanted })

    if (response === 'unreachable') this.settle((cost) => this.source.fallback(this.key, cost))
    else if ('tokens' in response) {
      this.block = { grant: response, begin, used: 0 }
      this.refusal = undefined
      this.settle((cost) => this.decide(cost))
    } else {
      if (!this.isDropped) this.cacheRefusal(response, least, begin)
      this.settle((cost) => (cost < least ? undefined : refused(response)))
    }
  }

  /** @param sentAt `retryAfter` counts from the request, because this process may have paused since the cluster responded. */
  private cacheRefusal({ remaining, retryAfter }: Refusal, cost: number, sentAt: number): void {
    // Any instance may take the remaining tokens unnoticed, so only a count of 0 can be cached.
    this.refusal = undefined
    if (remaining > 0) return

    // If the call needs several tokens, the first of them comes back before `retryAfter`.
    const life = cost === 1 ? retryAfter : Math.min(retryAfter, this.source.usualLife)
    this.refusal = { cost, until: sentAt + life, retryAt: sentAt + retryAfter }
  }

  private settle(decide: (cost: number) => RateLimitResult | undefined): void {
    for (const call of this.calls) {
      const result = decide(call.cost)
      if (result === undefined) continue

      this.calls.delete(call)
      call.resolve(result)
    }
  }

  private endBlock(): void {
    if (this.block === undefined) return

    const { grant, begin, used } = this.block
    this.block = undefined
    if (used < grant.tokens) this.source.returnTokens(this.key, { ...grant, tokens: grant.tokens - used })

    this.wanted = 2 * used
    this.wantedUntil = used > 1 ? grant.end + (grant.end - begin) : 0
  }

  /** Ends an expired block. Then sets a timer for the next expiry, or reports that the key is idle. */
  private expire(): void {
    this.timer?.cancel()
    if (this.isRequesting) return

    const now = this.source.now()
    if (this.isDropped || now >= (this.block?.grant.end ?? 0)) this.endBlock()
    if (this.isDropped) return

    const next = this.block?.grant.end ?? Math.max(this.refusal?.until ?? 0, this.wantedUntil)
    if (next > now) this.timer = this.source.after(next - now, () => this.expire())
    else this.source.onIdle(this.key)
  }
}

function refused({ remaining, retryAfter }: Refusal): RateLimitResult {
  return { allowed: false, remaining, retryAfter, isUnreachable: false }
}
