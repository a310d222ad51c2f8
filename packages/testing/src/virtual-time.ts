import {
  type Channel,
  type Context,
  type Random,
  SystemContext,
  TimeoutError,
  type Timer,
  withoutAsyncContext,
} from '@copycat/utils'
import type { ElapsedClock } from '@copycat/utils/internal'
import { VirtualClock } from '@copycat/utils/testing'
import type { PassingTime } from './passing-time.ts'
import { briefPause, minSkippedSpan, type QuietPeriods } from './quiet-periods.ts'
import { RealIo } from './real-io.ts'

/** The cluster counts as idle after this many turns of the event loop without work. Promises and in-memory storage need a few. */
const idleTurns = 3

/** The last milliseconds of a span are never skipped, so that the test finds health reports and the like up to date. */
const endMargin = 5_000

/** The wall clock always starts at the same time, so that runs repeat exactly. */
const wallStart = 1_700_000_000_000

/** What one call of `advance` or `until` may let pass. */
interface Span {
  /** By the time that includes skipped periods. */
  readonly end: number
  readonly maySkip: boolean
}

/**
 * A clock that stands still except while a test lets time pass. Then it jumps from timer to timer, and lets all other work finish
 * in between. Messages and storage take no time, so most calls complete while the clock stands still.
 */
export class VirtualTime extends VirtualClock implements PassingTime, Context {
  private readonly system = new SystemContext()
  private readonly io: RealIo
  private readonly quietPeriods: QuietPeriods | undefined
  /** Milliseconds of quiet periods that have passed everywhere but on the monotonic clock. */
  private skipped = 0
  /** Monotonic time of the next check for a quiet period. */
  private nextSkipAt = 0
  /** The timers by {@link elapsed} time, each with the monotonic timer that stands for it until the next skip. */
  private readonly elapsedTimers = new Map<() => void, { readonly at: number; timer: Timer }>()
  private readonly awaitedTimers = new Set<Timer>()
  private turnsAhead = 0
  readonly '~elapsed': ElapsedClock = { monotonic: () => this.elapsed, timer: (at, callback) => this.elapsedTimer(at, callback) }
  /** Settles when the current `advance` or `until` is done. Later calls wait for it. */
  private passing: Promise<void> = Promise.resolve()

  /**
   * @param ioTimeout real milliseconds for which the clock waits for a handler that does real I/O.
   * @param quietPeriods without it, no time is skipped.
   */
  constructor(ioTimeout = 0, quietPeriods?: QuietPeriods) {
    super()
    this.now = 1_000
    this.quietPeriods = quietPeriods
    this.io = new RealIo(this.system, ioTimeout)
  }

  get context(): Context {
    return this
  }

  /** Virtual time, including the skipped periods. */
  private get elapsed(): number {
    return this.now + this.skipped
  }

  wall(): number {
    return wallStart + this.elapsed
  }

  '~awaitedTimer'(at: number, callback: () => void): Timer {
    const timer = this.timer(at, () => {
      this.awaitedTimers.delete(timer)
      callback()
    })
    this.awaitedTimers.add(timer)

    return {
      cancel: () => {
        this.awaitedTimers.delete(timer)
        timer.cancel()
      },
    }
  }

  random(): Random {
    return this.system.random()
  }

  nextTurn(callback: () => void): void {
    this.turnsAhead += 1
    this.system.nextTurn(() => {
      this.turnsAhead -= 1
      callback()
    })
  }

  execute(callback: () => void): void {
    this.system.execute(callback)
  }

  checksum(bytes: Uint8Array, seed?: number): number {
    return this.system.checksum(bytes, seed)
  }

  channel(name: string): Channel {
    return this.io.channel(name)
  }

  advance(milliseconds: number): Promise<void> {
    return this.runAlone(async () => {
      const span = await this.begin(milliseconds)
      while (await this.step(span));
    })
  }

  until<T>(promise: PromiseLike<T>, timeout: number): Promise<T> {
    let isSettled = false
    const done = (): void => {
      isSettled = true
    }
    promise.then(done, done)

    return this.runAlone(async () => {
      const span = await this.begin(timeout)

      // Check first: often the promise settles without any virtual time passing.
      while (!isSettled && (await this.step(span)));
      await this.io.waitFor(() => isSettled)
      if (!isSettled) throw lateError(timeout)
      return promise
    })
  }

  /** Serializes calls of `advance` and `until`, so that only one moves the clock at a time. */
  private runAlone<T>(work: () => Promise<T>): Promise<T> {
    const result = this.passing.then(work)
    this.passing = withoutAsyncContext(() =>
      result.then(
        () => undefined,
        () => undefined,
      ),
    )
    return result
  }

  private async begin(milliseconds: number): Promise<Span> {
    const span = { end: this.elapsed + milliseconds, maySkip: milliseconds >= minSkippedSpan }
    this.quietPeriods?.disturb(this.now)
    await this.settle()
    return span
  }

  /**
   * Waits a moment for real I/O, or jumps to the next timer that is due within the span and runs it.
   * @returns false when there is nothing to do; then the clock is at its end.
   */
  private async step({ end, maySkip }: Span): Promise<boolean> {
    if (this.io.holdsUpTime) {
      await this.io.pause()
      await this.settle()
      return true
    }

    if (maySkip && this.now >= this.nextSkipAt) this.skipQuietPeriod(end)
    const next = this.takeNext(end - this.skipped)
    if (next === undefined) return false

    // Run the timer in its own turn of the event loop, so that an error in it is reported like that of any other callback.
    this.nextTurn(next.callback)
    await this.settle()
    return true
  }

  private skipQuietPeriod(end: number): void {
    const { now, elapsedTimers } = this
    this.nextSkipAt = now + briefPause / 2

    const timers = this.timers.filter(({ callback }) => !elapsedTimers.has(callback))
    const quiet = this.quietPeriods?.lengthAt({ now, wall: this.wall(), timers, isAwaited: this.awaitedTimers.size > 0 }) ?? 0
    const length = Math.floor(Math.min(quiet, end - endMargin - this.elapsed))
    if (length <= 0) return

    this.skipped += length
    for (const [fire, entry] of elapsedTimers) {
      entry.timer.cancel()
      entry.timer = this.timer(entry.at - this.skipped, fire)
    }
  }

  private elapsedTimer(at: number, callback: () => void): Timer {
    const fire = (): void => {
      this.elapsedTimers.delete(fire)
      callback()
    }
    const entry = { at, timer: this.timer(at - this.skipped, fire) }
    this.elapsedTimers.set(fire, entry)

    return {
      cancel: () => {
        this.elapsedTimers.delete(fire)
        entry.timer.cancel()
      },
    }
  }

  private async settle(): Promise<void> {
    for (let idle = 0; idle < idleTurns;) {
      await new Promise<void>((resolve) => this.system.nextTurn(resolve))
      idle = this.turnsAhead === 0 ? idle + 1 : 0
    }
  }
}

function lateError(timeout: number): TimeoutError {
  return new TimeoutError(
    `the promise is still pending after ${timeout} ms of virtual time. If the cluster needs more time, pass a longer timeout `
      + "to until(). If the promise is waiting for real I/O, raise ioTimeout, or open the TestCluster with time: 'real'",
  )
}
