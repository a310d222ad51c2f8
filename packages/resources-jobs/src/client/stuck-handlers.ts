import type { ResourceContext } from '@copycat/core'
import { type Timer, withoutAsyncContext } from '@copycat/utils'
import type { WorkerLog } from './worker-log.ts'

/** Milliseconds that a handler may spend outside of steps. A replay has nothing slow to do, but other handlers may have. */
const patience = { replaying: 60_000, otherwise: 600_000 }

/** Every job may have a name of its own. */
const maxNames = 1_000

/** What the check knows of a running attempt. */
export interface WatchedAttempt {
  readonly description: string
  readonly name: string
  /** By the monotonic clock, since when the handler has been outside of steps. `Infinity`: it is in one, or isn't running. */
  readonly idleSince: number
  readonly isReplaying: boolean
}

/**
 * A handler that is left at a wait never releases a connection or a slot that it holds, and later handlers then wait for it for
 * ever. Nothing shows that for certain, so this warns once if a handler stalls after one of its kind was left.
 */
export class StuckHandlers {
  private readonly context: ResourceContext
  private readonly log: WorkerLog
  private readonly running: () => Iterable<WatchedAttempt>
  private readonly leftNames = new Set<string>()
  private timer: Timer | undefined
  private isClosed = false

  constructor(context: ResourceContext, log: WorkerLog, running: () => Iterable<WatchedAttempt>) {
    this.context = context
    this.log = log
    this.running = running
  }

  /** Called for a handler that was left, and has not used `job.suspended`. */
  onLeft(name: string): void {
    if (this.leftNames.size < maxNames) this.leftNames.add(name)
    this.watch()
  }

  /** Called when a handler begins. */
  watch(): void {
    if (this.leftNames.size === 0 || this.timer !== undefined || this.isClosed) return
    this.timer = withoutAsyncContext(() => this.context.after(patience.replaying, () => this.check()))
  }

  close(): void {
    this.isClosed = true
    this.timer?.cancel()
  }

  private check(): void {
    const now = this.context.client.monotonic()
    const suspects = [...this.running()].filter(({ name }) => this.leftNames.has(name))
    const stuck = suspects.find(
      ({ idleSince, isReplaying }) => now - idleSince >= patience[isReplaying ? 'replaying' : 'otherwise'],
    )

    this.timer = undefined
    if (stuck === undefined) return suspects.length > 0 ? this.watch() : undefined

    this.close()
    this.log.warn(
      `${stuck.description} has reached no step for ${Math.round((now - stuck.idleSince) / 1_000)} s. If it waits for a pool or a `
        + 'limiter, an earlier handler may still hold its place, because a sleep or wait runs no finally block. '
        + 'Take such things inside a step, or race the handler with job.suspended',
    )
  }
}
