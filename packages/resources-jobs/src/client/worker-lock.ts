import type { OperationClient, ResourceContext } from '@copycat/core'
import type { Listener, Timer } from '@copycat/utils'

/** Fraction of `lockDuration` without contact after which a worker aborts its jobs. The rest covers stopping and clock drift. */
const trustedPart = 0.75

/** What a {@link WorkerLock} tells its worker. */
export interface WorkerLockEvents {
  /** The session lease has ended. The worker should check with the cluster, and register again if there is a new session. */
  suspended(): void
  /** The lock is about to expire, so the cluster may soon give the worker's jobs to other workers. */
  lost(): void
}

/**
 * Tracks on the client whether a worker still owns its jobs. The cluster keeps the jobs with the worker for `lockDuration` after
 * its session has ended, and a session cannot end before its last keep-alive. So it is safe to count `lockDuration` from the last
 * acknowledged keep-alive of the session in which the worker was registered.
 */
export class WorkerLock {
  /** Whether {@link WorkerLockEvents.lost} was called since the lock was last held. */
  isLost = false
  private readonly context: ResourceContext
  private readonly duration: number
  private readonly events: WorkerLockEvents
  private lease: OperationClient['lease'] | undefined
  private leaseEnd: Listener | undefined
  private timer: Timer | undefined

  constructor(context: ResourceContext, duration: number, events: WorkerLockEvents) {
    this.context = context
    this.duration = duration
    this.events = events
  }

  /** Whether the session in which the worker is registered has a valid lease. Handlers start only while this is true. */
  get isHeld(): boolean {
    return this.lease?.isValid() === true
  }

  /** Records that the worker is registered in the current session, and ties the lock to that session's lease. */
  confirm(): void {
    this.leaseEnd?.close()
    this.lease = this.context.lease
    this.leaseEnd = this.context.onLeaseEnd(() => this.onLeaseEnded())
    if (!this.isHeld) return

    this.timer?.cancel()
    this.isLost = false
  }

  close(): void {
    this.leaseEnd?.close()
    this.timer?.cancel()
  }

  /** Starts the timer for `lost`. Runs before the client opens a new session, so `millisSinceLastAck` refers to the old one. */
  private onLeaseEnded(): void {
    const { context } = this
    this.timer?.cancel()
    if (context.client.isClosed) return

    this.timer = context.after(Math.max(0, trustedPart * this.duration - context.millisSinceLastAck), () => {
      this.isLost = true
      this.events.lost()
    })

    this.events.suspended()
  }
}
