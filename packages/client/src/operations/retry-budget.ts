import type { Context } from '@copycat/utils'
import { TokenBucket } from '@copycat/utils/flow'

/** Retries may be this fraction of the frames that are sent. */
const ratio = 0.1

/** Time alone refills the bucket up to `reserve` retries, at `reservePerSecond`, so that a quiet client can retry too. */
const reserve = 10
const reservePerSecond = 1

/** Maximum retries that a client can accumulate. */
const maxTokens = 1_000

/** Average wait in milliseconds before the client submits a refused operation again. */
const backoffMillis = 100

/** Resolves after a random wait around `average` milliseconds, so that refused clients do not all return at the same moment. */
export function backoff(
  context: Pick<Context, 'monotonic' | 'random' | 'timer'>,
  average: number = backoffMillis,
): Promise<void> {
  const wait = average * (0.5 + context.random('client-back-off').float())
  return new Promise((resolve) => {
    context.timer(context.monotonic() + wait, resolve)
  })
}

/**
 * Limits how many frames a client sends again after an overload, to a tenth of what it sends (a token bucket). Without the limit,
 * retries can keep an overload alive after its cause is gone.
 */
export class RetryBudget {
  private readonly context: Pick<Context, 'monotonic'>
  private readonly bucket: TokenBucket

  constructor(context: Pick<Context, 'monotonic'>) {
    this.context = context
    this.bucket = new TokenBucket({ capacity: reserve, perSecond: reservePerSecond }, context.monotonic())
  }

  /** Credits a tenth of a retry for a frame that is sent for the first time. */
  deposit(): void {
    this.bucket.tokens = Math.min(maxTokens, this.bucket.tokens + ratio)
  }

  /**
   * Takes tokens to resend `frames` frames.
   * @returns false, and takes nothing, if there are too few.
   */
  trySpend(frames: number): boolean {
    this.bucket.refill(this.context.monotonic())
    return this.bucket.tryTake(frames)
  }

  /** Takes tokens even if the balance becomes negative. For frames that must be resent because their outcome is unknown. */
  forceSpend(frames: number): void {
    this.bucket.refill(this.context.monotonic())
    this.bucket.tokens = Math.max(-maxTokens, this.bucket.tokens - frames)
  }
}
