import type { ScheduledCommand } from '@copycat/protocol'
import type { Executor, Scheduled } from './state-machine.ts'

/**
 * What every executor offers to a state machine that keeps many deadlines in an index of its own, with a timer only for the
 * first. If each firing handles one deadline, they are sliced and deferred as if each had its own timer.
 */
export interface DeadlineExecutor extends Executor {
  /**
   * Counts a new deadline as a timer that the handler has set, so that a writer cannot add deadlines faster than late ones fire.
   * @returns the logged time at which a timer with this delay would be due.
   * @throws {TypeError} as `schedule` does.
   */
  addDeadline(delay: number): number
  /**
   * Like `schedule`, for a time that {@link addDeadline} has returned, which may have passed. If the running timer was due at the
   * same time, the new one takes its place before other timers. So the handler must make progress, or it fires forever.
   */
  scheduleDeadline(due: number, operation: ScheduledCommand<unknown>): Scheduled
}
