import type { Position } from '@copycat/state-machine'
import { type ClockOffset, noClockOffset } from '@copycat/state-machine/runtime'
import { assert, type LogIndex } from '@copycat/utils'
import { Heap } from '@copycat/utils/internal'
import { type Due, isBefore } from './timer-order.ts'
import { sliceWork, WorkMeter } from './work-meter.ts'

/** Units of work (see `WorkMeter`) that all deferrable timers together may use before one log entry is applied. */
// Decides replicated state.
const entryWork = 2 * sliceWork

/** Units of work charged for firing a timer, in addition to the steps that its handler counts. */
// Decides replicated state.
const timerWork = 2

/** For estimating memory growth: one unit of work counts like a command of this many bytes. */
const bytesPerUnit = 16

/** A timer in the queue. */
export interface QueuedTimer {
  /** When it fires: a logged time, or a time of day if {@link isByDate}. */
  due: number
  readonly isByDate: boolean
  /** Creation sequence number. Timers that are due at the same time fire in this order. */
  readonly order: number
  /** Milliseconds between firings. 0: it fires once. */
  readonly interval: number
  /** Runs the timer. `due` is the logged time at which it was due; `index` is the entry that is applied next. */
  readonly fire: (due: number, index: LogIndex) => void
  readonly lane: TimerLane
  /** The timer's index in its lane's heap; -1 while it is not queued. */
  place: number
}

/** How the timers of a state machine fire. */
export interface TimerRules {
  /** Whether the timers may be deferred until after later log entries, if too many are due at once. */
  readonly mayBeLate?: boolean
  /** Called just before the queue takes a timer out to fire it, while the state is still that of the entry before. */
  readonly before?: (() => void) | undefined
}

/**
 * A lane holds the timers of one state machine: either those with a delay or those with a date. It is due when its first timer
 * is.
 */
export class TimerLane {
  readonly timers: Heap<QueuedTimer> = new Heap<QueuedTimer>(isBefore)
  readonly isByDate: boolean
  readonly rules: TimerRules
  due = 0
  order = 0
  place = -1
  /** Units of work that this lane's timers have used since the last log entry. At `sliceWork`, the lane must yield. */
  work = 0

  constructor(isByDate: boolean, rules: TimerRules = {}) {
    this.isByDate = isByDate
    this.rules = rules
  }
}

/** Lanes ordered by due time. Lanes with dates have their own heap, so that a change of the clock offset needs no reordering. */
class Lanes {
  readonly byDelay = new Heap<TimerLane>(isBefore)
  readonly byDate = new Heap<TimerLane>(isBefore)
}

/**
 * Timers in the order (due time, creation). A million of them may be due at once, and must not stop the server. So a lane whose
 * timers may be late does one slice of work before each entry, and then lets the other lanes and the entry go first.
 */
export class TimerQueue {
  /** The `order` (creation sequence number) of the next timer. Snapshots include it, so that all replicas number timers alike. */
  nextOrder = 1
  /** Converts between dates and logged time. */
  clockOffset: ClockOffset = noClockOffset
  /** Counts the work of all state machines that share this queue. */
  readonly work: WorkMeter = new WorkMeter()
  /** Milliseconds between the due time of the timer that fires now and the time of its entry. 0 while none fires. */
  lateness = 0
  private readonly punctual = new Lanes()
  private readonly deferrable = new Lanes()
  private count = 0
  /** The place in the order of the timer that fires now. */
  private firing: Due | undefined
  /** Units of work of all timers fired so far, without the steps that `work` has counted. */
  private timerUnits = 0

  /**
   * Estimated memory that all timers and steps so far have allocated, in equivalent command bytes. The steps of commands count
   * too, because a small command can store much. It is not replicated.
   */
  get backgroundBytes(): number {
    return bytesPerUnit * (this.timerUnits + this.work.steps)
  }

  get size(): number {
    return this.count
  }

  /** Logged time at which the earliest timer is due, or Infinity. It lies in the past while timers are late. */
  get nextDue(): number {
    return this.count === 0 ? Infinity : this.dueOf(this.first(true))
  }

  /** Like {@link nextDue}, but only of the timers that were set with a delay rather than for a date. */
  get nextDelayDue(): number {
    return Math.min(this.dueOf(this.punctual.byDelay.first), this.dueOf(this.deferrable.byDelay.first))
  }

  /** @param due a time of day if the lane is by date, and else a logged time. */
  add(due: number, interval: number, fire: QueuedTimer['fire'], lane: TimerLane = new TimerLane(false)): QueuedTimer {
    return this.restore({ due, interval, order: this.nextOrder }, fire, lane)
  }

  /** The `order` for a timer that continues the work of the one that fires now: the same, if both are due at the same time. */
  orderAt(due: number): number {
    return this.firing?.due === due ? this.firing.order : this.nextOrder
  }

  /** Adds a timer from a snapshot. It keeps its order among all timers. */
  restore(
    { due, interval, order }: Pick<QueuedTimer, 'due' | 'interval' | 'order'>,
    fire: QueuedTimer['fire'],
    lane: TimerLane = new TimerLane(false),
  ): QueuedTimer {
    assert(Number.isSafeInteger(due) && Number.isSafeInteger(interval) && interval >= 0, 'a timer is due at an integer time')

    const timer: QueuedTimer = { due, isByDate: lane.isByDate, order, interval, fire, lane, place: -1 }
    this.nextOrder = Math.max(this.nextOrder, order + 1)
    this.count += 1

    lane.timers.put(timer)
    this.sort(lane)
    return timer
  }

  cancel(timer: QueuedTimer): void {
    if (!timer.lane.timers.remove(timer)) return
    this.count -= 1
    this.sort(timer.lane)
  }

  /** Moves all timers of a lane, which keeps their order. */
  move(lane: TimerLane, timers: readonly QueuedTimer[], millis: number): void {
    for (const timer of timers) timer.due += millis
    this.sort(lane)
  }

  /** Cancels the timers of a lane. It takes the same short time whatever their number. */
  cancelAll(lane: TimerLane): void {
    this.count -= lane.timers.size
    lane.timers.clear()
    this.sort(lane)
  }

  /**
   * Fires the timers that are due at `time`, in order, before the entry at `index` is applied. They may add and cancel timers. An
   * error of one timer goes to `failed`, and the next timer fires, unless `failed` throws.
   * @param withLate if false, deferrable timers (`mayBeLate`) do not fire now, and wait for a later entry.
   */
  fireDue(time: number, index: LogIndex, failed: (error: unknown) => void, withLate: boolean = true): void {
    const fired = new Set<TimerLane>()
    let total = withLate ? 0 : entryWork

    for (let lane = this.first(withLate); lane !== undefined && this.dueOf(lane) <= time; lane = this.first(total < entryWork)) {
      const work = this.fireFirst(lane, time, index, failed)
      if (lane.rules.mayBeLate !== true) continue

      fired.add(lane)
      total += work
      lane.work += work
      this.sort(lane)
    }

    for (const lane of fired) {
      lane.work = 0
      this.sort(lane)
    }
  }

  /** Fires overdue timers of one state machine's lanes, until they have used `maxWork` units of work. Errors go to `failed`. */
  fireLate(lanes: readonly TimerLane[], { time, index }: Position, maxWork: number, failed: (error: unknown) => void): void {
    for (let work = 0; work < maxWork;) {
      const [one, other] = lanes.filter(({ timers }) => timers.size > 0)
      const lane = this.earlier(one, other)
      if (lane === undefined || this.dueOf(lane) > time) return
      work += this.fireFirst(lane, time, index, failed)
    }
  }

  /**
   * Fires the earliest timer of the lane.
   * @returns the units of work that it used.
   */
  private fireFirst(lane: TimerLane, time: number, index: LogIndex, failed: (error: unknown) => void): number {
    lane.rules.before?.()
    const timer = lane.timers.first!
    const due = this.dueOf(lane)

    if (timer.interval === 0) this.cancel(timer)
    else {
      // Reschedule a repeating timer before it fires, so that its own handler can cancel it.
      timer.due += timer.interval
      lane.timers.put(timer)
      this.sort(lane)
    }

    const { steps } = this.work
    this.work.begin()
    this.lateness = time - due
    this.firing = { due, order: timer.order }
    try {
      timer.fire(due, index)
    } catch (error) {
      failed(error)
    } finally {
      this.lateness = 0
      this.firing = undefined
    }

    const work = timerWork + this.work.used
    this.timerUnits += work - (this.work.steps - steps)
    return work
  }

  /** Updates a lane's position in the heap. It is removed while it is empty or has used up its slice. */
  private sort(lane: TimerLane): void {
    const lanes = lane.rules.mayBeLate === true ? this.deferrable : this.punctual
    const heap = lane.isByDate ? lanes.byDate : lanes.byDelay
    const { first } = lane.timers
    if (first === undefined || lane.work >= sliceWork) {
      heap.remove(lane)
      return
    }

    lane.due = first.due
    lane.order = first.order
    heap.put(lane)
  }

  private first(withLate: boolean): TimerLane | undefined {
    const { punctual, deferrable } = this
    const first = this.earlier(punctual.byDelay.first, punctual.byDate.first)
    return withLate ? this.earlier(first, this.earlier(deferrable.byDelay.first, deferrable.byDate.first)) : first
  }

  private earlier(a: TimerLane | undefined, b: TimerLane | undefined): TimerLane | undefined {
    if (a === undefined || b === undefined) return a ?? b
    return isBefore({ due: this.dueOf(a), order: a.order }, { due: this.dueOf(b), order: b.order }) ? a : b
  }

  /**
   * The logged time at which a lane is due. If the time of day has jumped over a date, that is the moment of the jump; otherwise
   * the timer would run with a logged time in the past.
   */
  private dueOf(lane: TimerLane | undefined): number {
    if (lane === undefined) return Infinity
    return lane.isByDate ? Math.max(lane.due - this.clockOffset.millis, this.clockOffset.since) : lane.due
  }
}
