import type { CallOptions, ResourceContext } from '@copycat/core'
import { ManagerTag, type ResourceCopies } from '@copycat/core/internal'
import { CopycatError, type Listener, listenerOf, withoutAsyncContext } from '@copycat/utils'

/** The running checks of each resource, by their intervals. */
const running = new WeakMap<ResourceCopies, Map<number, FreshnessChecks>>()

/** Regularly confirms that the local copies of a resource are up to date, with one query for all of them. */
export class FreshnessChecks {
  private readonly context: ResourceContext
  private readonly copies: ResourceCopies
  private readonly sleeper: Sleeper
  private users = 0

  private constructor(context: ResourceContext, copies: ResourceCopies) {
    this.context = context
    this.copies = copies
    this.sleeper = new Sleeper(context)
  }

  /** Checks every `interval` milliseconds until the result is closed. */
  static join(context: ResourceContext, copies: ResourceCopies, interval: number): Listener {
    const byInterval = running.getOrInsertComputed(copies, () => new Map())
    const checks = byInterval.getOrInsertComputed(interval, () => new FreshnessChecks(context, copies))

    checks.users += 1
    if (checks.users === 1) void withoutAsyncContext(() => checks.run(interval))

    return listenerOf(() => {
      checks.users -= 1
      if (checks.users > 0) return

      byInterval.delete(interval)
      checks.sleeper.wake()
    })
  }

  /** It never rejects. */
  private async run(interval: number): Promise<void> {
    const { context, sleeper } = this
    // After a gap, each copy confirms itself when it has reloaded. So only a loop without a timer needs waking.
    let delay = interval
    const gaps = context.onGap(() => {
      if (delay === Infinity) sleeper.wake()
    })

    while (this.users > 0 && !context.client.isClosed) {
      await sleeper.sleep(delay)
      delay = interval
      await this.check().catch((error: unknown) => (delay = retryDelay(context, error, interval)))
    }
    gaps.close()
  }

  private async check(): Promise<void> {
    const { context, copies } = this
    while (this.users > 0 && copies.unloaded.size < copies.index.size) {
      const sentAt = context.client.monotonic()
      await sendProbe(context, { timeout: Infinity })

      if (!context.lease.signal.aborted) {
        copies.confirmedAt = Math.max(copies.confirmedAt, sentAt)
        return
      }
      await context.client.backoff()
    }
  }
}

/** The pauses of a background loop. */
export class Sleeper {
  private readonly context: ResourceContext
  private resolve: (() => void) | undefined

  constructor(context: ResourceContext) {
    this.context = context
  }

  readonly wake = (): void => this.resolve?.()

  /** Waits until {@link wake} is called. A finite wait also ends with the session lease, so that no timer outlives the client. */
  async sleep(milliseconds: number): Promise<void> {
    const { context, wake } = this
    const { promise, resolve } = Promise.withResolvers<void>()
    this.resolve = resolve
    if (milliseconds === Infinity) return promise

    const timer = context.client.after(milliseconds, wake, true)
    const leaseEnd = context.lease.signal.aborted ? undefined : context.onLeaseEnd(wake)

    await promise
    timer.cancel()
    leaseEnd?.close()
  }
}

/** Any linearizable query proves freshness. `exists` is the cheapest one that also checks the read permission. */
export function sendProbe({ client, path, id }: ResourceContext, limits: CallOptions): Promise<void> {
  return client.submitQuery(
    (out) => out.writeUint8(ManagerTag.exists).writeString(path),
    () => undefined,
    limits,
    { resource: id },
  )
}

/** Without a session, a loop sets no timer, which would keep the process alive. The gap callback of a new session wakes it. */
export function retryDelay(context: ResourceContext, error: unknown, interval: number): number {
  const isEndOfSession = CopycatError.is(error, 'COPYCAT_SESSION_EXPIRED') || CopycatError.is(error, 'COPYCAT_CLOSED')
  return isEndOfSession && context.lease.signal.aborted ? Infinity : interval
}
