import { encodeClockChange, type ReplicatedState } from '@copycat/replicated-state'
import type { Context, MemberId, Timer } from '@copycat/utils'
import type { Incarnation } from '@copycat/raft-types'
import { isUnsetClock } from '../base/unset-clock.ts'
import type { Driver } from '../replication/driver.ts'
import type { ClockSpread } from './clock-spread.ts'

/** Milliseconds for which the leader collects the voters' clock readings before it compares them with the time of day. */
const roundMillis = 1_000

/**
 * The leader logs a clock correction only if the voters' median wall clock differs from the cluster's time of day by more than
 * this many milliseconds.
 */
const tolerance = 1_000

/** The smaller tolerance, in milliseconds, of a new leader's first clock check. A difference below it may be network latency. */
const precision = 100

/**
 * Milliseconds by which a single clock may set the time of day back. This corrects a leader whose clock runs fast, and is too
 * little for a schedule to fire again.
 */
const driftLimit = 2 * tolerance

/** Milliseconds from which a step is reported. A new leader also makes up for idle time and downtime, which is normal. */
const largeStep = 60_000
const largeFirstStep = 30 * 86_400_000

/**
 * Keeps the cluster's time of day at the median of the voters' wall clocks, so that a minority of wrong clocks cannot move it,
 * not even if the leader's clock is among them. Followers send their wall clock in each AppendEntries response. The leader logs
 * the offset of the median from logged time. A clock that has not been set counts as unknown.
 */
export class ClockSync {
  private readonly context: Context
  private readonly driver: Driver
  private readonly state: ReplicatedState
  private readonly spread: ClockSpread
  private readonly warn: (message: string) => void
  /**
   * For each follower, the milliseconds by which its wall clock is ahead of logged time, measured in this round. Network delay
   * can only lower a reading, so the highest one is kept.
   */
  private readings = new Map<Incarnation, number>()
  /** Time of day minus logged time, in milliseconds, as of the last entry in this leader's log. */
  private offset = 0
  private isFirstRound = false
  private timer: Timer | undefined
  private onStep: ((passed: number) => void) | undefined

  constructor(context: Context, driver: Driver, state: ReplicatedState, spread: ClockSpread, warn: (message: string) => void) {
    this.warn = warn
    this.context = context
    this.driver = driver
    this.state = state
    this.spread = spread
  }

  /** On the leader, the time of day that an entry would get now. It includes a correction that is logged but not applied yet. */
  get timeOfDay(): number {
    return this.driver.clock.now() + this.offset
  }

  /**
   * Called when this leader starts to serve. A majority has acknowledged its first entry, and so has reported its clocks. So
   * before it accepts commands, the leader can advance the time of day by the time that passed without a leader.
   * @param onStep is called after each later step, with the least milliseconds of it that are no correction.
   * @returns the least milliseconds that the log lacks according to the clocks, given that its time of day may have lagged.
   */
  start(onStep: (passed: number) => void): number {
    this.offset = this.state.clockOffset.millis
    this.isFirstRound = true
    this.adjust(precision)
    this.arm()

    this.onStep = onStep
    return this.passedUntil(this.offset) - tolerance
  }

  /** Called when leadership is lost. */
  stop(): void {
    this.timer?.cancel()
    this.onStep = undefined
    this.isFirstRound = false
    this.readings = new Map()
    this.spread.reset()
  }

  /** Records the wall clock reading `wall` that came with a follower's AppendEntries response. */
  recordReading(follower: Incarnation, wall: number): void {
    if (this.driver.core.role !== 'leader' || isUnsetClock(wall)) return

    const best = this.readings.get(follower)
    const reading = wall - this.driver.clock.now()
    if (best === undefined || reading > best) this.readings.set(follower, reading)

    // A new leader starts with the clocks of a bare majority. Each further clock may move the median.
    if (best === undefined && this.isFirstRound) this.adjust(tolerance)
  }

  private arm(): void {
    this.timer = this.context.timer(this.context.monotonic() + roundMillis, () => {
      this.arm()
      this.adjust(tolerance)
      this.spread.check(this.readClocks(), this.driver.clock.now())
      this.isFirstRound = false
      this.readings = new Map()
    })
  }

  /** The milliseconds by which each voter's clock is ahead of logged time, or undefined if this round has no reading. */
  private readClocks(): Map<MemberId, number | undefined> {
    const { core, clock } = this.driver
    const wall = Math.floor(this.context.wall())
    const own = isUnsetClock(wall) ? undefined : wall - clock.now()

    const voters = core.configuration.servers.filter(({ role }) => role === 'voter')
    const clockOf = (incarnation: Incarnation): number | undefined =>
      incarnation === core.incarnation ? own : this.readings.get(incarnation)
    return new Map(voters.map(({ id, incarnation }) => [id, clockOf(incarnation)]))
  }

  /** Logs a clock correction if the voters' median clock is more than `margin` milliseconds from the cluster's time of day. */
  private adjust(margin: number): void {
    const clocks = [...this.readClocks().values()]
    const change = { from: this.offset, to: medianClock(clocks, this.offset, driftLimit) }
    if (Math.abs(change.to - change.from) <= margin) return

    this.reportStep(change.to - change.from)
    this.offset = change.to

    // No retry is needed: the entry is lost only if leadership is, and the next leader compares the clocks again.
    this.driver.openBlock.add('tick', encodeClockChange(change), 1, () => undefined)
    this.onStep?.(this.passedUntil(change.to) - this.passedUntil(change.from) - tolerance)
  }

  /** The milliseconds that have passed between the applied offset and this one. Several steps may not be applied yet. */
  private passedUntil(offset: number): number {
    return this.state.control.passedIn(offset - this.state.clockOffset.millis)
  }

  private reportStep(millis: number): void {
    if (millis > -largeStep && millis < (this.isFirstRound ? largeFirstStep : largeStep)) return

    const [from, to] = [this.timeOfDay, this.timeOfDay + millis].map((time) => new Date(time).toJSON())
    const effect = millis > 0 ? 'Jobs and schedules with a date in between are due now' : 'Jobs and schedules may have run early'
    this.warn(
      `the cluster's time of day has jumped from ${from} to ${to}, following the members' clocks. ${effect}. `
        + 'If this is unexpected, check that the machines set their clocks before the application starts',
    )
  }
}

/**
 * The median of the voters' clocks. There can be several candidates: both middle values of an even number, and more if some
 * clocks are unknown. The one nearest to the current time of day wins.
 * @param clocks one for each voter, or undefined where it is unknown.
 * @param maxDrift a step back by more than this takes a majority of the clocks.
 * @returns `present` unless a majority of the clocks is known.
 */
export function medianClock(clocks: readonly (number | undefined)[], present: number, maxDrift: number): number {
  const known = clocks.filter((clock) => clock !== undefined).sort((a, b) => a - b)
  const outliers = known.length - (Math.floor(clocks.length / 2) + 1)
  if (outliers < 0) return present

  const candidates = known.slice(outliers, known.length - outliers)
  const nearest = candidates.reduce((best, clock) => (Math.abs(clock - present) < Math.abs(best - present) ? clock : best))

  // A new leader's time lags, so a slow clock can be the nearest. Stepping back to it would make schedules fire again.
  const isFarBehind = present - nearest > maxDrift
  const isMajorityBehind = candidates.every((clock) => clock < present)
  return isFarBehind && !isMajorityBehind ? present : nearest
}
