import { SeededRandom } from '@copycat/utils/testing'
import type { Scheduler } from '../time/scheduler.ts'
import type { EventKind, SimEvent } from '../time/sim-event.ts'
import { SimClock } from './sim-clock.ts'

/** Thrown by every call of a process that has ended, so that its code cannot affect anything any more. */
export class ProcessEnded extends Error {
  constructor(name: string) {
    super(`${name} has ended`)
    this.name = 'ProcessEnded'
  }
}

/** Whether an error is a {@link ProcessEnded} or was caused by one. */
export function isOfProcessEnd(error: unknown): boolean {
  return error instanceof ProcessEnded || (error instanceof Error && error.cause !== undefined && isOfProcessEnd(error.cause))
}

/** Callbacks through which simulated processes report what happens to them. */
export interface ProcessEvents {
  /** A callback threw, and nothing caught the error. */
  uncaught(process: SimProcess, error: unknown): void
  /** Called when the process has exited or was killed. */
  ended(process: SimProcess): void
  /** The process has published a message on a diagnostics channel. */
  published(process: SimProcess, channel: string, message: unknown): void
  /** Whether this channel has a subscriber. */
  hasSubscribers(channel: string): boolean
}

/** The process of a simulated machine. It can be started, killed and paused. Each start begins another *life*. */
export class SimProcess {
  /** Host name on the simulated network. */
  readonly name: string
  /** Unique small integer, for traces. */
  readonly number: number
  readonly clock: SimClock
  readonly scheduler: Scheduler
  /** Number of the current life: it grows with each start. Events, contexts, files and connections are valid for one life. */
  life = 0
  isUp = false
  isPaused = false
  /** When the process was last started or resumed, by its own clock. */
  resumedAt = 0
  /** Duration of one turn of the event loop, in microseconds. */
  turnMicros = 20
  private readonly seed: number
  private readonly events: ProcessEvents
  private deferred: SimEvent[] = []
  private pause = 0
  /** Remaining {@link checkAlive} calls until the process is killed, as set by {@link killAfterCalls}; otherwise `Infinity`. */
  private callsLeft = Infinity

  constructor(scheduler: Scheduler, seed: number, name: string, number: number, events: ProcessEvents) {
    this.scheduler = scheduler
    this.seed = seed
    this.name = name
    this.number = number
    this.events = events
    this.clock = new SimClock(scheduler)
  }

  /** Starts the process, or restarts it after it has ended. */
  start(): void {
    this.life += 1
    this.isUp = true
    this.isPaused = false
    this.resumedAt = this.clock.monotonic()
    this.callsLeft = Infinity
    this.deferred = []
    this.clock.onFaster.clear()
  }

  /** Kills the process immediately. No further callback runs, and code after an `await` can have no effect. */
  kill(): void {
    if (!this.isUp) return

    this.isUp = false
    this.isPaused = false
    this.deferred = []
    this.events.ended(this)
  }

  /**
   * Kills the process at its `count`-th call of {@link checkAlive} from now. So a process can end between any two of its effects,
   * also in the middle of a function.
   */
  killAfterCalls(count: number): void {
    this.callsLeft = count
  }

  /**
   * Pauses the process for `micros` microseconds, like SIGSTOP or a blocked event loop. Events that are due meanwhile run
   * afterwards, timers first.
   */
  pauseFor(micros: number): void {
    if (!this.isUp) return

    this.isPaused = true
    const pause = ++this.pause
    const { life } = this
    this.scheduler.at(this.scheduler.now + micros, 'timer', undefined, () => {
      if (this.life === life && this.pause === pause) this.resume()
    })
  }

  /** The code that runs now takes `micros` microseconds of virtual time. Nothing else of this process runs meanwhile. */
  work(micros: number): void {
    const { clock, scheduler } = this
    const isIdle = clock.busyUntil <= scheduler.now
    clock.busyUntil = Math.max(clock.busyUntil, scheduler.now) + micros
    if (isIdle) this.finishWork()
  }

  private finishWork(): void {
    const { clock, life, scheduler } = this
    this.isPaused = true

    const pause = ++this.pause
    scheduler.at(clock.busyUntil, 'timer', undefined, () => {
      if (this.life !== life || this.pause !== pause) return
      if (clock.busyUntil > scheduler.now) this.finishWork()
      else this.resume()
    })
  }

  resume(): void {
    if (!this.isPaused) return

    this.isPaused = false
    this.resumedAt = this.clock.monotonic()
    const { deferred, scheduler } = this
    this.deferred = []

    const inOrder = (kinds: readonly EventKind[], tie: number): void => {
      for (const event of deferred) {
        if (kinds.includes(event.kind) && !event.isCancelled) {
          // Reinsert the same event object, so that the timer that refers to it can still cancel it.
          event.time = scheduler.now
          event.tie = tie
          scheduler.reinsert(event)
        }
      }
    }

    inOrder(['timer'], -2)
    inOrder(['io', 'turn'], -1)
  }

  /** For the scheduler: keeps an event that was due while the process was paused. */
  defer(event: SimEvent): void {
    this.deferred.push(event)
  }

  /** Calls `run` after `micros` microseconds, unless the process ends earlier. */
  after(micros: number, kind: EventKind, run: () => void): SimEvent {
    return this.scheduler.at(this.scheduler.now + micros, kind, this, run)
  }

  /** A seeded random generator for the purpose `name`, separate for each start of the process. */
  random(name: string): SeededRandom {
    return SeededRandom.of(this.seed, 'process', this.name, this.life, name)
  }

  /** Runs a callback of this process as the event loop would. */
  run(callback: () => void): void {
    try {
      callback()
    } catch (error) {
      this.threw(error)
    }
  }

  threw(error: unknown): void {
    if (!isOfProcessEnd(error)) this.events.uncaught(this, error)
  }

  /**
   * Every call with an effect outside of the process begins with this check.
   * @throws {ProcessEnded} when `life` is over, or ends now because of {@link killAfterCalls}.
   */
  checkAlive(life: number): void {
    if (this.life !== life || !this.isUp) throw new ProcessEnded(this.name)
    if (this.callsLeft === Infinity) return

    this.callsLeft -= 1
    if (this.callsLeft > 0) return

    this.kill()
    throw new ProcessEnded(this.name)
  }

  publish(channel: string, message: unknown): void {
    this.events.published(this, channel, message)
  }

  hasSubscribers(channel: string): boolean {
    return this.events.hasSubscribers(channel)
  }
}
