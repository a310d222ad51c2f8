import { LockLostError, type OperationClient, type ResourceContext } from '@copycat/core'
import { withoutAsyncContext } from '@copycat/utils'

/** How many lost locks are released in one turn of the event loop. */
const holdsPerSlice = 500

/** Something that is held only during a session lease. */
export interface Hold {
  /** Shows the loss to the application, and leaves the costly part to {@link lose}. */
  abort(reason: LockLostError): void
  /** Marks the hold as lost, and releases it in the cluster. It must then be removed from its {@link LeaseHolds}. */
  lose(reason: LockLostError): void
}

const byLease = new WeakMap<OperationClient['lease'], LeaseHolds>()

/** The locks and permits that a client holds under one session lease. There may be so many that losing them takes slices. */
export class LeaseHolds {
  readonly all: Set<Hold> = new Set()
  readonly lease: OperationClient['lease']
  readonly client: OperationClient
  /** The holds that are aborted, and wait for their slice. */
  private readonly aborted: [Hold, LockLostError][] = []
  private error: LockLostError | undefined

  private constructor(context: ResourceContext) {
    this.client = context.client
    this.lease = context.lease
    context.onLeaseEnd(() => {
      for (const hold of this.all) this.lose(hold, this.reason)
    })
  }

  /** The holds under the client's current lease. */
  static of(context: ResourceContext): LeaseHolds {
    return byLease.getOrInsertComputed(context.lease, () => new LeaseHolds(context))
  }

  /** Why the holds are lost once the lease has ended. They share it, because capturing a stack for each would take seconds. */
  get reason(): LockLostError {
    this.error ??= new LockLostError('the lock may have been lost: the session may have ended', {
      cause: this.lease.signal.reason,
    })
    return this.error
  }

  /** Loses a hold for a reason that may hit all the others in the same moment. */
  lose(hold: Hold, reason: LockLostError): void {
    if (this.all.size <= holdsPerSlice) return hold.lose(reason)

    hold.abort(reason)
    this.aborted.push([hold, reason])
    if (this.aborted.length === 1) this.scheduleSlice()
  }

  private scheduleSlice(): void {
    withoutAsyncContext(() => this.client.after(0, () => this.loseSlice()))
  }

  private loseSlice(): void {
    // A closed client has nothing to release.
    if (this.client.isClosed) return

    const slice = this.aborted.splice(0, holdsPerSlice)
    if (this.aborted.length > 0) this.scheduleSlice()
    for (const [hold, reason] of slice) hold.lose(reason)
  }
}
