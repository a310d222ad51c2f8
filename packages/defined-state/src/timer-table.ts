import { ScheduledCommand } from '@copycat/protocol'
import { type Executor, KeyTable, type MemoryUser, type Scheduled } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import { decodeValue, encodeValue } from './stored-form.ts'

/** Estimated bytes of memory of the empty table, and of its entry per timer. The executor counts the timers themselves. */
const emptyBytes = 1_000
const timerBytes = 150

/** Delays and dates of timers must be below this many milliseconds. */
// Decides replicated state.
export const maxTimerMillis: number = 2 ** 50

/** What is known of a timer besides its key and its time. */
export interface TimerDetails {
  /** The session whose end makes the timer fire early (`orSessionEnd`), or 0. */
  readonly owner: SessionId
  /** How many times the timer's handler has failed so far. */
  readonly attempts: number
  /** The time of day at which its handler first failed, or 0. */
  readonly failedSince: number
}

/** How an outcome sets a timer. */
export interface TimerSetting extends TimerDetails {
  /** Whether {@link millis} is a date, and not a delay from the outcome's entry. */
  readonly isByDate: boolean
  readonly millis: number
}

/** The value that an outcome writes to a timer's key in order to set the timer. */
export function encodeTimer({
  isByDate = false,
  millis,
  owner = 0,
  attempts = 0,
  failedSince = 0,
}: Partial<TimerSetting> & { readonly millis: number }): string {
  return encodeValue([isByDate, millis, owner, attempts, failedSince])
}

export function decodeTimer(value: string): TimerSetting {
  const [isByDate, millis, owner, attempts, failedSince] = decodeValue(value) as [boolean, number, number, number, number]
  return { isByDate, millis, owner, attempts, failedSince }
}

/** A timer of a defined resource. Firing only marks it as due, and the leader then runs its handler. */
export class FireTimer extends ScheduledCommand implements TimerDetails {
  // No operation of a definition has a dot in its name.
  static readonly operation = 'defined.timer'
  /** The result of `timerKey`. */
  readonly key: string
  readonly owner: SessionId
  readonly attempts: number
  readonly failedSince: number
  /** Whether it has fired, and waits for the leader. */
  readonly isDue: boolean

  constructor(key: string, { owner, attempts, failedSince }: TimerDetails, isDue: boolean) {
    super()
    this.key = key
    this.owner = owner
    this.attempts = attempts
    this.failedSince = failedSince
    this.isDue = isDue
  }
}

/** Indexes a resource's timers. It is not in snapshots, but is rebuilt from the executor's timers. */
export class TimerTable implements MemoryUser {
  /** The timers whose handlers have failed. */
  readonly failed: Set<FireTimer> = new Set()
  /** The timers that wait for the leader to run their handlers, in the order in which they came due. */
  readonly due: Set<FireTimer> = new Set()
  /** The `orSessionEnd` timers of each session. All members have them in the order in which they were set. */
  readonly byOwner: Map<SessionId, Set<FireTimer>> = new Map()
  private readonly byKey = new KeyTable<Scheduled>()

  get size(): number {
    return this.byKey.size
  }

  memoryBytes(): number {
    return emptyBytes + this.size * timerBytes
  }

  get(key: string): FireTimer | undefined {
    return this.byKey.get(key)?.operation as FireTimer | undefined
  }

  /** The time of day at which a timer that has fired was due, if {@link markDue} has kept it. */
  dueDateOf(key: string): number | undefined {
    const marker = this.byKey.get(key)
    return marker !== undefined && marker.due > maxTimerMillis ? marker.due - maxTimerMillis : undefined
  }

  /** Sets a timer in place of the one with its key. */
  set(executor: Executor, key: string, setting: TimerSetting): void {
    const { isByDate, millis } = setting
    const timer = new FireTimer(key, setting, false)
    this.cancel(key)
    this.add(isByDate ? executor.scheduleAt(millis, timer) : executor.schedule(millis, timer))
  }

  /**
   * Keeps a timer that has fired until an outcome cancels it or sets it again. It stays among the executor's timers, with a date
   * that never comes, so that snapshots keep it and the resource is not passivated.
   * @param firedAt the time of day. If it is given, the date at which the timer was due is added to the one that never comes.
   */
  markDue(executor: Executor, { key, attempts, failedSince }: FireTimer, firedAt?: number): void {
    // If the time of day has jumped over a timer's date, it fires at the time of the jump.
    const fired = this.byKey.get(key)
    const date = firedAt !== undefined && fired?.isByDate === true ? fired.due : (firedAt ?? 0)

    this.cancel(key)
    this.add(
      executor.scheduleAt(maxTimerMillis + Math.max(0, date), new FireTimer(key, { owner: 0, attempts, failedSince }, true)),
    )
  }

  cancel(key: string): void {
    const scheduled = this.byKey.get(key)
    if (scheduled === undefined) return

    const timer = scheduled.operation as FireTimer
    scheduled.cancel()
    this.byKey.delete(key)
    this.failed.delete(timer)
    this.due.delete(timer)

    const owned = this.byOwner.get(timer.owner)
    if (owned?.delete(timer) === true && owned.size === 0) this.byOwner.delete(timer.owner)
  }

  /** Adds one of the executor's timers to the index. Ignores other kinds of timers, such as those of `Subscribers`. */
  add(scheduled: Scheduled): void {
    const timer = scheduled.operation
    if (!(timer instanceof FireTimer)) return

    this.byKey.set(timer.key, scheduled)
    if (timer.isDue) this.due.add(timer)
    if (timer.failedSince !== 0) this.failed.add(timer)
    if (timer.owner === 0) return

    const owned = this.byOwner.get(timer.owner) ?? new Set<FireTimer>()
    owned.add(timer)
    this.byOwner.set(timer.owner, owned)
  }

  clear(): void {
    for (const table of [this.byKey, this.byOwner, this.failed, this.due]) table.clear()
  }
}
