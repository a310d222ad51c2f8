import type { Operation, OperationType } from '@copycat/protocol'
import {
  type DatedPosition,
  type Delay,
  hashNumber,
  hashText,
  memoryOf,
  mixHash,
  type Position,
  type Scheduled,
} from '@copycat/state-machine'
import type { ClockOffset } from '@copycat/state-machine/runtime'
import { type LogIndex, toMilliseconds } from '@copycat/utils'
import { ChunkedSet } from './chunked-set.ts'
import { isBefore } from './timer-order.ts'
import { type QueuedTimer, TimerLane, TimerQueue, type TimerRules } from './timer-queue.ts'
import type { WorkMeter } from './work-meter.ts'

/** Bytes of memory that a timer takes without its operation. */
const timerBytes = 480

const invalidDelay = 'delay and interval must be finite numbers of milliseconds, and the interval must not be negative'

/** A timer in a snapshot. */
export interface CapturedTimer {
  readonly due: number
  readonly isByDate: boolean
  readonly interval: number
  /** Breaks ties between timers with the same due time, also across state machines that share a queue. */
  readonly order: number
  readonly operation: Operation<unknown>
}

/** Fires a timer: runs its operation. */
export type FireTimer = (operation: Operation<unknown>, due: number, index: LogIndex) => void

type CopyOperation = (operation: Operation<unknown>) => Operation<unknown>

/** The timers of one state machine, in a queue that several state machines may share. */
export class MachineTimers {
  private readonly shared: TimerQueue
  /** The shared queue, except while the entries of a snapshot are replayed. */
  private queue: TimerQueue
  private readonly fire: FireTimer
  private readonly checkCancel: () => void
  private readonly rules: TimerRules
  private readonly copy: CopyOperation | undefined
  /** This machine's timer heaps, one for delays and one for dates. Created lazily: most state machines never set a timer. */
  private readonly lanes: TimerLane[] = []
  private readonly own = new ChunkedSet<MachineTimer>()
  private hash = 0
  private bytes = 0

  /**
   * @param checkCancel throws when no timer may be cancelled now.
   * @param copy needed if a handler may change the operation of its timer.
   */
  constructor(queue: TimerQueue, fire: FireTimer, checkCancel: () => void, rules: TimerRules, copy?: CopyOperation) {
    this.shared = queue
    this.queue = queue
    this.fire = fire
    this.checkCancel = checkCancel
    this.rules = rules
    this.copy = copy
  }

  get nextDue(): number {
    return this.queue.nextDue
  }

  get nextDelayDue(): number {
    return this.queue.nextDelayDue
  }

  get lateness(): number {
    return this.queue.lateness
  }

  get size(): number {
    return this.own.size
  }

  get backgroundBytes(): number {
    return this.shared.backgroundBytes
  }

  get work(): WorkMeter {
    return this.queue.work
  }

  get clockOffset(): ClockOffset {
    return this.queue.clockOffset
  }

  set clockOffset(offset: ClockOffset) {
    this.queue.clockOffset = offset
  }

  /** Bytes of memory that the timers take, with their operations. */
  memoryBytes(): number {
    return this.bytes
  }

  /** Equal for equal sets of timers, in any order. Only the class of each operation is hashed, not its fields. */
  get stateHash(): number {
    return this.hash
  }

  /** @throws {TypeError} on a delay that is not finite. */
  add(given: Delay, operation: Operation<unknown>, now: number): Scheduled {
    const delay = toMilliseconds('delay', given)
    const due = dueAfter(typeof delay === 'number' ? delay : toMilliseconds('delay', delay.delay), now)
    const interval = typeof delay === 'number' ? 0 : Math.ceil(toMilliseconds('interval', delay.interval))
    if (!Number.isSafeInteger(interval) || interval < 0) throw new TypeError(invalidDelay)

    const timer = this.createTimer(operation)
    this.enqueue(timer, (fire) => this.queue.add(due, interval, fire, this.lane(false)))
    return timer
  }

  /**
   * Uses up the number of a timer without setting one.
   * @returns when it would be due.
   * @throws as {@link add}.
   */
  addDeadline(delay: number, now: number): number {
    const due = dueAfter(delay, now)
    this.queue.nextOrder += 1
    return due
  }

  /** Sets a timer for a result of {@link addDeadline}. */
  addForDeadline(due: number, operation: Operation<unknown>): Scheduled {
    const timer = this.createTimer(operation)
    this.restore({ due, isByDate: false, interval: 0, order: this.queue.orderAt(due), operation }, timer)
    return timer
  }

  /** @throws {TypeError} on a date that is not finite. */
  addAt(timeOfDay: number, operation: Operation<unknown>, now: number): Scheduled {
    const date = Math.ceil(timeOfDay)
    if (!Number.isSafeInteger(date)) throw new TypeError('the time of day must be a finite number of milliseconds since 1970')
    if (date <= now + this.clockOffset.millis) return this.add(1, operation, now)

    const timer = this.createTimer(operation)
    this.enqueue(timer, (fire) => this.queue.add(date, 0, fire, this.lane(true)))
    return timer
  }

  /** Adds the time of day to a position. */
  dated({ index, time, elapsed = 0 }: Position): DatedPosition {
    return { index, time, timeOfDay: this.dateOf(time) + elapsed }
  }

  /** The time of day at a logged time. */
  dateOf(time: number): number {
    return time + this.queue.clockOffset.millis
  }

  /** Fires the timers that are due, of all state machines that share the queue. */
  fireDue(time: number, index: LogIndex, onError: (error: unknown) => void): void {
    this.queue.fireDue(time, index, onError)
  }

  /** Fires overdue timers of this state machine, until they have used `maxWork` units of work (see `WorkMeter`). */
  fireLate(position: Position, maxWork: number, onError: (error: unknown) => void): void {
    this.queue.fireLate(this.lanes, position, maxWork, onError)
  }

  /**
   * The timers in the order in which they fire, those by date last. Snapshots need an order that does not depend on the clock
   * offset.
   */
  list(): MachineTimer[] {
    return this.own.toArray().sort(({ queued: a }, { queued: b }) => {
      const isFirst = a.isByDate === b.isByDate ? isBefore(a, b) : b.isByDate
      return isFirst ? -1 : 1
    })
  }

  /** The timers in the order in which they were set. A snapshot keeps this order. */
  each(): Iterable<MachineTimer> {
    return this.own
  }

  /** The timers as they are now. There may be very many, so one that can never change stands for itself. */
  capture(): CapturedTimer[] {
    return this.own.toArray().map((timer) => {
      if (timer.interval !== 0 || this.copy !== undefined) return timer.capture()
      return timer.isByDate ? timer : timer.fields()
    })
  }

  /** Brings the timers that wait for a delay forward. Only for built-in state machines, whose captures are not shared. */
  shortenDelays(millis: number): void {
    const moved: QueuedTimer[] = []
    for (const timer of this.own) {
      if (timer.isByDate) continue

      this.hash = (this.hash - timer.hashAt(timer.due) + timer.hashAt(timer.due - millis)) | 0
      moved.push(timer.queued)
    }

    if (moved.length > 0) this.queue.move(this.lane(false), moved, -millis)
  }

  /**
   * Adds a timer from a snapshot.
   * @param timer an existing handle that the state machine has stored.
   * @default a new handle
   */
  restore(captured: CapturedTimer, timer: MachineTimer = this.createTimer(captured.operation)): void {
    this.enqueue(timer, (fire) => this.queue.restore(captured, fire, this.lane(captured.isByDate)))
  }

  /** Starts the replay of a snapshot's entries. It uses a private queue, so that other state machines' timers do not fire. */
  beginReplay(): void {
    this.clear()
    this.queue = new TimerQueue()
  }

  /**
   * Ends a replay, and replaces the timers by `captured`. Existing handles are reused, because the state machine may have stored
   * them.
   * @param keyOf returns equal strings for equal operations, to match captured timers with handles.
   */
  endReplay(captured: readonly CapturedTimer[], keyOf: (operation: Operation<unknown>) => string): void {
    const handles = new Map<string, MachineTimer[]>()
    const key = ({ due, interval, operation }: CapturedTimer | Scheduled): string => `${due} ${interval} ${keyOf(operation)}`
    for (const timer of this.list()) {
      const same = handles.get(key(timer))
      if (same === undefined) handles.set(key(timer), [timer])
      else same.push(timer)
    }

    this.clear()
    this.queue = this.shared
    for (const timer of [...captured].sort((a, b) => a.order - b.order)) this.restore(timer, handles.get(key(timer))?.shift())
  }

  /** Cancels all timers of this state machine. */
  clear(): void {
    for (const lane of this.lanes) this.queue.cancelAll(lane)
    this.own.clear()
    this.hash = 0
    this.bytes = 0
  }

  private lane(isByDate: boolean): TimerLane {
    let lane = this.lanes.find((each) => each.isByDate === isByDate)
    if (lane === undefined) {
      lane = new TimerLane(isByDate, this.rules)
      this.lanes.push(lane)
    }

    return lane
  }

  private createTimer(operation: Operation<unknown>): MachineTimer {
    return new MachineTimer(operation, (timer) => {
      this.checkCancel()
      this.queue.cancel(timer.queued)
      this.remove(timer)
    })
  }

  private enqueue(timer: MachineTimer, add: (fire: QueuedTimer['fire']) => QueuedTimer): void {
    const queued = add((due, index) => {
      if (queued.interval === 0) this.remove(timer)
      else this.hash = (this.hash - timer.hashAt(due) + timer.hashAt(queued.due)) | 0

      timer.detachCapture(this.copy)
      this.fire(timer.operation, due, index)
    })

    timer.queued = queued
    timer.chunk = this.own.add(timer)
    this.bytes += timerBytes + memoryOf(timer.operation)
    this.hash = (this.hash + timer.hashAt(queued.due)) | 0
  }

  private remove(timer: MachineTimer): void {
    if (!this.own.delete(timer, timer.chunk)) return
    this.bytes -= timerBytes + memoryOf(timer.operation)
    this.hash = (this.hash - timer.hashAt(timer.due)) | 0
  }
}

/**
 * The logged time at which a delay ends.
 * @throws {TypeError} on a delay that is not finite.
 */
function dueAfter(delay: number, now: number): number {
  // The delay is at least 1 ms, for two reasons. A timer that reschedules itself would otherwise loop forever. And all
  // entries of a log block (a batch) share one timestamp, but servers may split blocks differently, so a timer due within a
  // block would fire at different indexes on different servers.
  const due = now + Math.max(1, Math.ceil(delay))
  if (!Number.isSafeInteger(due)) throw new TypeError(invalidDelay)
  return due
}

/** The handle that `schedule` returns, with which a state machine inspects or cancels its timer. */
export class MachineTimer implements Scheduled, CapturedTimer {
  readonly operation: Operation<unknown>
  /** A `#private` field, so that the queue does not count as memory of a machine that stores the handle. */
  #queued: QueuedTimer | undefined
  #chunk = 0
  /** Shared by all snapshots that began since the timer last fired. */
  #captured: (CapturedTimer & { operation: Operation<unknown> }) | undefined
  readonly #cancel: (timer: MachineTimer) => void

  constructor(operation: Operation<unknown>, cancel: (timer: MachineTimer) => void) {
    this.operation = operation
    this.#cancel = cancel
  }

  get queued(): QueuedTimer {
    return this.#queued!
  }

  set queued(queued: QueuedTimer) {
    this.#queued = queued
  }

  /** The number of the chunk of `MachineTimers.own` that has this timer. It may differ between servers. */
  get chunk(): number {
    return this.#chunk
  }

  set chunk(chunk: number) {
    this.#chunk = chunk
  }

  get due(): number {
    return this.queued.due
  }

  get isByDate(): boolean {
    return this.queued.isByDate
  }

  get interval(): number {
    return this.queued.interval
  }

  get order(): number {
    return this.queued.order
  }

  cancel(): void {
    this.#cancel(this)
  }

  /** The timer as it is now. Its operation is copied only if the timer fires, so that a snapshot begins without a pause. */
  capture(): CapturedTimer {
    this.#captured ??= this.fields()
    return this.#captured
  }

  fields(): CapturedTimer {
    const { due, isByDate, interval, order, operation } = this
    return { due, isByDate, interval, order, operation }
  }

  /** Gives snapshots their own copy of the operation, because the handler that is about to run may change it. */
  detachCapture(copy: CopyOperation | undefined): void {
    const captured = this.#captured
    this.#captured = undefined
    if (captured === undefined || copy === undefined) return

    try {
      captured.operation = copy(captured.operation)
    } catch {
      // The timer must fire as it does on members without a snapshot. The snapshot fails too, and reports the reason.
    }
  }

  /** The hash of this timer while it is due at `due`. */
  hashAt(due: number): number {
    const { operation } = this.operation.constructor as unknown as OperationType<Operation<unknown>>
    return mixHash(mixHash(hashText(operation), hashNumber(due)), hashNumber(this.isByDate ? -1 : this.interval))
  }
}
