import type { Alarm } from '@copycat/client-service'
import type { Incarnation } from '@copycat/raft-types'
import { type Context, CopycatError, type Logger, messageOf } from '@copycat/utils'

/** A read that takes this many milliseconds counts as failed. */
const maxReadMillis = 10_000

/** A failure is reported for this many milliseconds. A former leader no longer reads, so it cannot see its disk recover. */
const reportMillis = 60_000

interface ReadFailure {
  readonly message: string
  readonly time: number
}

/** Tracks whether this member can read its log and its snapshots. All times are monotonic. */
export class DiskReads {
  private readonly context: Pick<Context, 'monotonic'>
  private readonly logger: Pick<Logger, 'warn'>
  /** The reads in progress, oldest first. */
  private readonly running = new Set<{ startedAt: number }>()
  /** Kept for each follower, because only one of them may need the part of the disk that is broken. */
  private readonly failures = new Map<Incarnation, ReadFailure>()

  constructor(context: Pick<Context, 'monotonic'>, logger: Pick<Logger, 'warn'>) {
    this.context = context
    this.logger = logger
  }

  /** What to report in the member's health. */
  get problems(): Alarm[] {
    const message = this.problemSince(-Infinity)
    return message === undefined ? [] : [{ code: 'COPYCAT_DISK_UNREADABLE', message }]
  }

  /**
   * Observes a read, and returns it.
   * @param follower the server that needs the data, unless this member does.
   */
  watch<T>(read: Promise<T>, follower?: Incarnation): Promise<T> {
    const running = { startedAt: this.context.monotonic() }
    this.running.add(running)

    read.then(
      () => {
        this.running.delete(running)
        if (follower !== undefined) this.failures.delete(follower)
      },
      (error: unknown) => {
        this.running.delete(running)
        if (follower !== undefined) this.recordFailure(follower, error)
      },
    )
    return read
  }

  /** Restarts the time limit of the running reads, because the disk is not to blame for their delay so far. */
  excuseDelay(): void {
    for (const read of this.running) read.startedAt = this.context.monotonic()
  }

  /** Describes a read that hangs, or one that has failed since the time `from` and has not succeeded afterwards. */
  problemSince(from: number): string | undefined {
    const now = this.context.monotonic()

    for (const [follower, { message, time }] of this.failures) {
      if (now - time > reportMillis) this.failures.delete(follower)
      else if (time >= from) return message
    }

    const [oldest] = this.running
    if (oldest === undefined || now - oldest.startedAt < maxReadMillis) return undefined
    return `a read of the log or a snapshot has not finished after ${Math.round(now - oldest.startedAt)} ms`
  }

  private recordFailure(follower: Incarnation, error: unknown): void {
    // The callers have their own remedies for corrupt data.
    if (CopycatError.is(error, 'COPYCAT_STORAGE_CORRUPTION')) return
    // Without an error of the system, the file was merely removed or closed during the read.
    if (CopycatError.is(error, 'COPYCAT_STORAGE_FAILED') && error.cause === undefined) return

    const reason = messageOf(error)
    const message = `a follower needs data that this member failed to read: ${reason}`
    if (!this.failures.has(follower)) this.logger.warn(message, error)
    this.failures.set(follower, { message, time: this.context.monotonic() })
  }
}
