import type { RoleEffect } from '@copycat/consensus'
import { encodeControlRecord, type ReplicatedState } from '@copycat/replicated-state'
import { type Context, hasRule, type LogIndex } from '@copycat/utils'
import type { Driver } from '../replication/driver.ts'

/** Milliseconds of downtime below which none is logged, so that an ordinary election costs no further entry. */
const minDowntime = 1_000

/**
 * Logs how long the cluster was off, so that times to live can catch up. Only the wall clocks can measure the time in which no
 * member ran, but they may also have jumped. So a member that saw the last leader at work counts no more than its own monotonic
 * clock has measured since.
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

  constructor(context: Context, driver: Driver, state: ReplicatedState) {
    this.context = context
    this.driver = driver
    this.state = state
  }

  /** Whether downtime is logged but not applied yet. A read could then return a value that has expired. */
  get isPending(): boolean {
    return this.state.lastApplied < this.entryIndex
  }

  handleRole({ term, leader }: RoleEffect): void {
    // A leader that never served has not logged the downtime before it.
    if (this.ledTerm === this.state.servedTerm) this.runningAt = this.context.monotonic()
    this.ledTerm = leader === undefined ? undefined : term
  }

  /**
   * Called when this leader starts to serve.
   * @param missing the milliseconds that have passed since the last entry, at least, if the wall clocks are right.
   */
  log(missing: number): void {
    const { context, driver, state } = this
    const millis = Math.floor(Math.min(missing, context.monotonic() - this.runningAt))
    const isUnderstood = hasRule(state.control.revision, 'loggedDowntime')

    this.entryIndex = 0
    if (millis < minDowntime || !isUnderstood || state.nextDelayDue === Infinity) return

    this.entryIndex = Infinity
    driver.openBlock.add('control', encodeControlRecord({ kind: 'downtime', millis }), 1, (index) => {
      this.entryIndex = index ?? 0
    })
  }
}
