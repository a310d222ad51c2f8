import { LockLostError, type OperationClient, type ResourceContext } from '@copycat/core'

/** How many lost locks are released in one turn of the event loop. */
const holdsPerSlice = 500

/** Something that is held only during a session lease. */
export interface Hold {
  /** Fires the signal of the hold, if the application has asked for one. */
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
  private error: LockLostError | undefined

  private constructor(context: ResourceContext) {
    this.client = context.client
    this.lease = context.lease
    context.onLeaseEnd(() => {
      this.loseSlice()
      for (const hold of this.all) hold.abort(this.reason)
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

  private loseSlice(): void {
    for (const hold of this.all.values().take(holdsPerSlice)) hold.lose(this.reason)

    // A closed client has nothing to release, and its other handles notice the end of the lease when they are used.
    if (this.all.size > 0 && !this.client.isClosed) this.client.after(0, () => this.loseSlice())
  }
}
