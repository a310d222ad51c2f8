import type { Scheduler } from '../../env/index.ts'
import type { FaultClass } from './fault-classes.ts'

/** Counts faults, and ends each fault that has a duration when its time is over. */
export class FaultWindows {
  readonly counts: Map<FaultClass, number> = new Map()
  /** Set when the phase with faults is over. The caller that sets it must also end all lasting faults. */
  isOver = false
  private readonly scheduler: Scheduler
  /** Number of active faults for each affected target, such as a link or a disk. */
  private readonly windows = new Map<string, number>()

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler
  }

  /** Like {@link lasting}, and also counts the fault as having happened. */
  during(fault: FaultClass, what: string, duration: number, begin: () => void, end: () => void): void {
    this.count(fault)
    this.lasting(what, duration, begin, end)
  }

  /**
   * Calls `begin` now and `end` after `duration` milliseconds. If several faults of the same target `what` overlap, only the last
   * one to finish calls `end`.
   */
  lasting(what: string, duration: number, begin: () => void, end: () => void): void {
    this.open(what)
    begin()
    this.later(duration, () => {
      if (this.close(what)) end()
    })
  }

  /** Counts one more active fault of the target `what`. */
  open(what: string): void {
    this.windows.set(what, (this.windows.get(what) ?? 0) + 1)
  }

  /** Counts one active fault of the target `what` less. @returns whether none is left. */
  close(what: string): boolean {
    const left = (this.windows.get(what) ?? 1) - 1
    this.windows.set(what, left)
    return left === 0
  }

  /** Calls `end` after `duration` milliseconds, unless the phase with faults is over by then. */
  later(duration: number, end: () => void): void {
    this.scheduler.at(this.scheduler.now + duration * 1_000, 'timer', undefined, () => {
      if (!this.isOver) end()
    })
  }

  count(fault: FaultClass): void {
    this.counts.set(fault, (this.counts.get(fault) ?? 0) + 1)
  }
}
