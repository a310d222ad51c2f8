import type { LogIndex } from '@copycat/utils'

/**
 * The work budget of one handler before it must yield (a slice). A unit costs about as much CPU as removing one value: some
 * microseconds.
 */
// Decides replicated state.
export const sliceWork = 1_000

/** The limits of one log entry: events to all sessions together, and their bytes. The bytes of a shared event count once. */
// Decides replicated state.
const maxEvents = 200_000
// Decides replicated state.
const maxEventBytes = 16 * 1024 * 1024

/**
 * Counts the work of state machines, so that long work can be cut into slices. All servers must cut at the same place, so it
 * counts steps and bytes instead of time.
 */
export class WorkMeter {
  /** Units of work used since the current slice began. */
  used = 0
  /** How often {@link consumeStep} was called in all. It is not replicated. */
  steps = 0
  /** Whether several handlers share one slice now, as the commands of a transaction do. */
  isShared = false
  /**
   * The latest log entry, and the events that it and its timers have published. Not in snapshots: each entry counts from zero.
   */
  private index: LogIndex = 0
  private events = 0
  private eventBytes = 0

  /** The index of the current entry if it has reached a limit on events. */
  get eventLimitReachedAt(): LogIndex | undefined {
    return this.events >= maxEvents || this.eventBytes >= maxEventBytes ? this.index : undefined
  }

  /** A handler of the entry at `index` begins. One entry can run many: the parts of a transaction, timers and session hooks. */
  enter(index: LogIndex): void {
    if (index === this.index) return
    this.index = index
    this.events = 0
    this.eventBytes = 0
  }

  /** Starts a new slice for a handler. */
  begin(): void {
    if (!this.isShared) this.used = 0
  }

  /** Runs several handlers, such as those of one transaction, under one shared work budget. */
  share<T>(run: () => T): T {
    this.begin()
    this.isShared = true
    try {
      return run()
    } finally {
      this.isShared = false
    }
  }

  /**
   * Counts one unit of work.
   * @returns whether it still fits into the current slice's budget.
   */
  consumeStep(): boolean {
    this.steps += 1
    this.used += 1
    return this.used <= sliceWork
  }

  /** Charges the slice for an event of `bytes` bytes to one session: a quarter of a unit, plus one unit per 2 KiB. */
  published(bytes: number): void {
    // These numbers decide replicated state.
    this.used += 0.25 + (bytes >>> 11)
  }

  /**
   * Counts an event towards the limits of the entry.
   * @param newBytes 0 if another session has got the same event.
   */
  countEvent(newBytes: number): void {
    this.events += 1
    this.eventBytes += newBytes
  }
}
