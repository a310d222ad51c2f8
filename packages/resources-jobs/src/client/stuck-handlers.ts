import type { ResourceContext } from '@copycat/core'
import { type Timer, withoutAsyncContext } from '@copycat/utils'
import type { WorkerLog } from './worker-log.ts'

const minute = 60_000

/** Minutes that a handler may spend outside of steps. A replay has nothing slow to do, but other handlers may have. */
const patience = { replaying: 1, otherwise: 10 }

/** Every job may have a name of its own. */
const maxNames = 1_000

/** What the check knows of a running attempt. */
export interface WatchedAttempt {
  readonly description: string
  readonly name: string
  /** How many of the handler's steps have settled. Undefined: it is in a step, or isn't running. */
  readonly settledCalls: number | undefined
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
  /** What the last check saw of each attempt, and for how many minutes that had not changed. */
  private readonly seen = new WeakMap<WatchedAttempt, { settledCalls: number | undefined; minutes: number }>()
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
    this.timer = withoutAsyncContext(() => this.context.after(minute, () => this.check()))
  }

  close(): void {
    this.isClosed = true
    this.timer?.cancel()
  }

  private check(): void {
    this.timer = undefined

    for (const attempt of this.running()) {
      if (!this.leftNames.has(attempt.name)) continue

      const { settledCalls, isReplaying } = attempt
      const before = this.seen.get(attempt)
      const minutes = settledCalls !== undefined && before?.settledCalls === settledCalls ? before.minutes + 1 : 0
      if (minutes >= (isReplaying ? patience.replaying : patience.otherwise)) return this.warn(attempt, minutes)

      this.seen.set(attempt, { settledCalls, minutes })
      this.watch()
    }
  }

  private warn({ description }: WatchedAttempt, minutes: number): void {
    this.close()
    this.log.warn(
      `${description} has reached no step for ${minutes} min. If it waits for a pool or a limiter, an earlier handler may still `
        + 'hold its place, because a sleep or wait runs no finally block. Take such things inside a step, or race the handler '
        + 'with job.suspended',
    )
  }
}
