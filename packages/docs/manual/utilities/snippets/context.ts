import assert from 'node:assert/strict'
import { type Context, SystemContext, type Timer } from '@copycat/utils'

// #region watchdog
type Clock = Pick<Context, 'monotonic' | 'timer'>

/** Calls `alarm` one second after the most recent call to `feed()`. */
class Watchdog {
  private readonly clock: Clock
  private readonly alarm: () => void
  private timer: Timer | undefined

  constructor(clock: Clock, alarm: () => void) {
    this.clock = clock
    this.alarm = alarm
  }

  feed(): void {
    this.timer?.cancel()
    const { clock, alarm } = this
    this.timer = clock.timer(clock.monotonic() + 1_000, alarm)
  }

  stop(): void {
    this.timer?.cancel()
  }
}

// In an application:
const watchdog = new Watchdog(new SystemContext(), () => assert.fail())
watchdog.feed()
watchdog.stop()
// #endregion watchdog

// #region test
/** A clock that only advances when the test tells it to. */
class TestClock implements Clock {
  private now = 0
  private readonly timers = new Map<object, { at: number; callback: () => void }>()

  monotonic(): number {
    return this.now
  }

  timer(at: number, callback: () => void): Timer {
    const timer = { cancel: () => void this.timers.delete(timer) }
    this.timers.set(timer, { at, callback })
    return timer
  }

  advance(milliseconds: number): void {
    this.now += milliseconds
    for (const [timer, { at, callback }] of [...this.timers]) {
      if (at > this.now || !this.timers.delete(timer)) continue
      callback()
    }
  }
}

const clock = new TestClock()
let alarms = 0
const tested = new Watchdog(clock, () => (alarms += 1))
tested.feed()
clock.advance(999)
tested.feed()
clock.advance(999)
assert.equal(alarms, 0)
clock.advance(1)
assert.equal(alarms, 1)
// #endregion test
