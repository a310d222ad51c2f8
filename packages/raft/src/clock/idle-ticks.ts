import type { ReplicatedState } from '@copycat/replicated-state'
import type { Context, LogIndex, Timer } from '@copycat/utils'
import { type ElapsedClock, elapsedClockOf } from '@copycat/utils/internal'
import type { Driver } from '../replication/driver.ts'

/**
 * The log counts as busy if entries were applied twice within `busyTime` milliseconds. A tick (an empty entry that advances
 * logged time) is then postponed by `tickDelay`, because a regular entry will probably advance the time anyway. A timer may
 * therefore be late by 250 ms.
 */
const busyTime = 200
const tickDelay = 100

/**
 * In a chain of timers, where each handler sets the next timer, the log is busy only with the chain's own entries, so its ticks
 * are not postponed. To keep an endless chain from occupying the disks, only `chainBurst` such ticks come without a pause. After
 * that there is one every `chainInterval` milliseconds.
 */
const chainBurst = 1_000
const chainInterval = 20

/**
 * After a batch of overdue timers, the next batch waits `pausePart` times as long as that one ran, and at most `maxPause`
 * milliseconds. This leaves time for clients: 10 ms of timers are followed by a pause of 50 ms.
 */
const pausePart = 5
const maxPause = 250

/**
 * While a timer waits for a relative delay, an entry is appended after each hundredth of the time that is left, within these
 * bounds in milliseconds. A new leader resumes logged time from the last entry. So a leader's crash extends a delay by at most
 * one interval, plus the time without a leader. Each tick is a sync, which wears out flash storage.
 */
const tickInterval = { min: 1_000, max: 60_000 }

/**
 * Keeps time going on an idle cluster. Logged time advances only with entries, so the leader appends an empty entry, a tick, when
 * the earliest timer is due, and at intervals while timers wait for a delay. Timers that are set for an absolute date need no
 * periodic ticks, because a new leader reads the time of day from the clocks.
 */
export class IdleTicks {
  private readonly context: ElapsedClock
  private readonly driver: Driver
  private readonly state: ReplicatedState
  private readonly mayTick: () => boolean
  private isStarted = false
  /** Whether a tick is postponed until the state's memory is measured again. Timers can grow the state, as commands can. */
  private awaitsCount = false
  /** Whether the scheduled tick is for overdue timers. Such a tick is not rescheduled when the earliest due time changes. */
  private isSliceComing = false
  private timer: Timer | undefined
  /** Fires the periodic tick, once per `tickInterval`. */
  private intervalTimer: Timer | undefined
  /** The logged time at which {@link intervalTimer} fires. */
  private intervalAt = Infinity
  /** The logged time for which the next tick is scheduled, or Infinity if none is. */
  private tickAt = Infinity
  /** The index of the tick that is logged but not applied yet, or Infinity. */
  private tickIndex: LogIndex = Infinity
  /** The monotonic times of the last two calls of {@link handleApplied}. */
  private appliedAt = -Infinity
  private appliedBeforeAt = -Infinity
  private appliedIndex: LogIndex = 0
  /** The monotonic time from which the next tick for a chain of timers is allowed. It lags behind while a burst is available. */
  private chainTickAt = -Infinity

  constructor(context: Context, driver: Driver, state: ReplicatedState, mayTick: () => boolean) {
    this.context = elapsedClockOf(context)
    this.driver = driver
    this.state = state
    this.mayTick = mayTick
  }

  /** Called when this leader starts to serve. */
  start(): void {
    this.isStarted = true
    this.arm()
    this.armInterval()
  }

  /** Called when leadership is lost. */
  stop(): void {
    this.isStarted = false
    this.awaitsCount = false

    this.timer?.cancel()
    this.intervalTimer?.cancel()
    this.intervalAt = Infinity
    this.tickAt = Infinity
    this.tickIndex = Infinity
  }

  /** Entries up to `index` were applied here. */
  handleApplied(index: LogIndex): void {
    // A hash entry follows every change, so it does not show that the log is busy.
    if (index !== this.state.hashes.entryAt || index > this.appliedIndex + 1) {
      this.appliedBeforeAt = this.appliedAt
      this.appliedAt = this.context.monotonic()
    }
    this.appliedIndex = index

    // Forget the applied tick, so that `arm` schedules another one even if the next timer has the same due time.
    if (index >= this.tickIndex) {
      this.tickAt = Infinity
      this.tickIndex = Infinity
    }

    this.arm()
    this.armInterval()
  }

  /** Appends a tick if a timer waits for a delay. A leader calls it before it stops, so that the delay loses no time. */
  logTime(): void {
    if (this.state.nextDelayDue < Infinity) this.tick()
  }

  /** Called after the state's memory was measured. Appends the tick that was waiting for the measurement, if any. */
  handleMemoryCounted(): void {
    if (this.awaitsCount) this.tick()
  }

  /**
   * Schedules the periodic tick. Resetting the timer for every applied block would be costly, so the timer checks when it fires
   * whether entries have arrived meanwhile.
   */
  private armInterval(): void {
    const { context, driver, state } = this
    const { lastTime, nextDelayDue } = state
    const interval = Math.min(Math.max((nextDelayDue - lastTime) / 100, tickInterval.min), tickInterval.max)
    const due = lastTime + interval
    if (nextDelayDue === Infinity || due >= this.intervalAt) return

    this.intervalTimer?.cancel()
    this.intervalAt = due
    this.intervalTimer = context.timer(context.monotonic() + due - driver.clock.now(), () => {
      this.intervalAt = Infinity
      if (state.lastTime > lastTime) this.armInterval()
      // Only an applied entry sets the timer again, so ticks do not pile up while nothing is committed.
      else this.logTime()
    })
  }

  private arm(): void {
    const due = this.state.nextDue
    const isLate = due <= this.state.lastTime
    if (due === this.tickAt || (isLate && this.isSliceComing && this.tickAt < Infinity)) return

    this.timer?.cancel()
    this.tickAt = due
    this.isSliceComing = isLate
    if (due === Infinity) return

    if (isLate) {
      const pause = Math.min(pausePart * this.state.timerMillis, maxPause)
      this.timer = this.context.timer(this.context.monotonic() + pause, () => this.tick())
      return
    }

    const dueAt = this.context.monotonic() + due - this.driver.clock.now()
    this.timer = this.context.timer(dueAt, () => {
      const isBusy = this.context.monotonic() - this.appliedBeforeAt < busyTime
      if (due - this.state.timerOutcomeTime < busyTime) this.tickForChain()
      else if (isBusy) this.timer = this.context.timer(dueAt + tickDelay, () => this.tick())
      else this.tick()
    })
  }

  private tickForChain(): void {
    const now = this.context.monotonic()
    const tick = (): void => {
      this.chainTickAt = Math.max(this.chainTickAt, now - chainBurst * chainInterval) + chainInterval
      this.tick()
    }

    if (now < this.chainTickAt) this.timer = this.context.timer(this.chainTickAt, tick)
    else tick()
  }

  private tick(): void {
    if (!this.isStarted) return

    this.awaitsCount = !this.mayTick()
    if (this.awaitsCount) return

    this.driver.openBlock.add('tick', new Uint8Array(0), 1, (index) => {
      if (index !== undefined) this.tickIndex = index
    })
  }
}
