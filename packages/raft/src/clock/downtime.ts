import type { RoleEffect } from '@copycat/consensus'
import { encodeControlRecord, type ReplicatedState } from '@copycat/replicated-state'
import { type Context, hasRule, type LogIndex } from '@copycat/utils'
import type { Driver } from '../replication/driver.ts'

/** Milliseconds of downtime below which none is logged, so that an ordinary election costs no further entry. */
const minDowntime = 1_000

/** Milliseconds after an outage within which a machine without a clock battery is expected to get the right time. */
const clockSetupMillis = 300_000

/**
 * Logs how long the cluster was off, so that times to live can catch up. Only the wall clocks can measure the time in which no
 * member ran, but they may also have jumped. So a member that saw the last leader at work counts no more than its own monotonic
 * clock has measured since.
 *
 * The clocks may be set only after the start, so a step forward in the next minutes counts as if they had shown it from the
 * beginning.
 */
export class Downtime {
  private readonly context: Context
  private readonly driver: Driver
  private readonly state: ReplicatedState
  /** The term of the current leader, if there is one. */
  private ledTerm: number | undefined
  /** The monotonic time at which this member lost the last leader that served. */
  private runningAt = -Infinity
  /** The index of this leader's downtime entry; Infinity until it has one. */
  private entryIndex: LogIndex = 0
  /** The term that this member had stored when it started, or 0 if it is new. */
  private readonly storedTerm: number
  /** Until which monotonic time a step counts towards the last outage, and how many of its milliseconds may be uncounted. */
  private outage = { openUntil: -Infinity, uncounted: 0 }

  constructor(context: Context, driver: Driver, state: ReplicatedState) {
    this.context = context
    this.driver = driver
    this.state = state
    this.storedTerm = driver.core.currentTerm
  }

  /** Whether downtime is logged but not applied yet. A read could then return a value that has expired. */
  get isPending(): boolean {
    return this.state.lastApplied < this.entryIndex
  }

  handleRole({ term, leader }: RoleEffect): void {
    // A leader that never served has not logged the downtime before it.
    if (this.ledTerm === this.state.servedTerm) this.runningAt = this.context.monotonic()
    this.ledTerm = leader === undefined ? undefined : term

    // Each voter notes a cold start, because it may lead by the time that the clocks are set. A member that restarts in a running
    // cluster finds a leader without having voted since.
    const hasVoted = term > this.storedTerm && this.driver.core.votedFor !== undefined
    if (hasVoted && leader !== undefined && this.storedTerm > 0 && this.runningAt === -Infinity)
      this.outage = { openUntil: this.context.monotonic() + clockSetupMillis, uncounted: Infinity }
  }

  /**
   * Called when this leader starts to serve.
   * @param missing the milliseconds that have passed since the last entry, at least, if the wall clocks are right.
   */
  log(missing: number): void {
    const now = this.context.monotonic()
    const isAfterColdStart = this.outage.uncounted === Infinity && now < this.outage.openUntil
    if (!isAfterColdStart) this.outage = { openUntil: now + clockSetupMillis, uncounted: now - this.runningAt }

    // Without a pending delay, a later step could only shorten those that have begun since the outage.
    if (this.state.nextDelayDue === Infinity) this.outage.openUntil = -Infinity

    const millis = this.take(missing)
    this.entryIndex = millis > 0 ? Infinity : 0
    if (millis > 0) this.append(millis, (index) => void (this.entryIndex = index ?? 0))
  }

  /**
   * Called when this leader has logged a later step of the clocks.
   * @param passed the milliseconds of the step that are no correction, at least.
   */
  logStep(passed: number): void {
    const millis = this.context.monotonic() < this.outage.openUntil ? this.take(passed) : 0
    if (millis > 0) this.append(millis, () => undefined)
  }

  /**
   * Counts as much of `passed` as the last outage can explain.
   * @returns the milliseconds to log, or 0.
   */
  private take(passed: number): number {
    const { state, outage } = this
    const millis = Math.floor(Math.min(passed, outage.uncounted))
    const isUnderstood = hasRule(state.control.revision, 'loggedDowntime')
    if (millis < minDowntime || !isUnderstood || state.nextDelayDue === Infinity) return 0

    outage.uncounted -= millis
    return millis
  }

  private append(millis: number, onAppended: (index: LogIndex | undefined) => void): void {
    this.driver.openBlock.add('control', encodeControlRecord({ kind: 'downtime', millis }), 1, onAppended)
  }
}
