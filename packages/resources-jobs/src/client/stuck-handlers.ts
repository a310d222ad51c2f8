import type { ResourceContext } from '@copycat/core'
import type { Timer } from '@copycat/utils'
import type { WorkerLog } from './worker-log.ts'

/** Minutes that a handler may spend outside of steps. A replay has nothing slow to do, but other handlers may have. */
const patience = { replaying: 1, otherwise: 10 }

/** Every job may have a name of its own. */
const maxNames = 1_000

/** What the check knows of a running attempt. */
export interface WatchedAttempt {
  readonly description: string
  readonly name: string
  /** Whether its handler is running, and none of its steps. */
  readonly isBetweenSteps: boolean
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
  private readonly timers = new Map<WatchedAttempt, Timer>()
  private isClosed = false

  constructor(context: ResourceContext, log: WorkerLog, running: () => Iterable<WatchedAttempt>) {
    this.context = context
    this.log = log
    this.running = running
  }

  /** Called for a handler that was left, and has not used `job.suspended`. */
  onLeft(name: string): void {
    if (this.leftNames.has(name) || this.leftNames.size === maxNames) return

    this.leftNames.add(name)
    for (const attempt of this.running()) if (attempt.name === name) this.watch(attempt)
  }

  /** Called when a handler begins, and when one of its steps has settled. */
  watch(attempt: WatchedAttempt): void {
    if (this.isClosed || !this.leftNames.has(attempt.name) || !attempt.isBetweenSteps) return
    if (attempt.isReplaying && this.timers.has(attempt)) return

    const minutes = attempt.isReplaying ? patience.replaying : patience.otherwise
    const timer = this.context.after(minutes * 60_000, () => this.check(attempt, minutes))
    this.unwatch(attempt)
    this.timers.set(attempt, timer)
  }

  unwatch(attempt: WatchedAttempt): void {
    this.timers.get(attempt)?.cancel()
    this.timers.delete(attempt)
  }

  /** The timers would keep the process alive. */
  close(): void {
    this.isClosed = true
    for (const attempt of this.timers.keys()) this.unwatch(attempt)
  }

  private check(attempt: WatchedAttempt, minutes: number): void {
    this.timers.delete(attempt)
    if (!attempt.isBetweenSteps) return

    this.close()
    this.log.warn(
      `${attempt.description} has reached no step for ${minutes} min. If it waits for a pool or a limiter, an earlier handler `
        + 'may still hold its place, because a sleep or wait runs no finally block. Take such things inside a step, or release '
        + 'them when job.suspended resolves',
    )
  }
}
