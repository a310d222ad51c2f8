import { type Channel, type Context, type Logger, loggerOf, type LoggerTarget, type Random, type Timer } from '@copycat/utils'
import { forwardsFields, type ElapsedClock, elapsedClockOf } from '@copycat/utils/internal'
import { SeededRandom } from '@copycat/utils/testing'

/**
 * The context of one process of a test cluster. The process can be paused, as by SIGSTOP. What becomes due in the meantime
 * happens when it is resumed, timers first.
 */
export class TestProcess implements Context {
  isPaused = false
  readonly '~elapsed': ElapsedClock
  private readonly world: Context
  private readonly seed: number
  private readonly name: string
  private readonly streams = new Map<string, Random>()
  private isKilled = false
  private dueTimers: (() => void)[] = []
  private dueTurns: (() => void)[] = []

  /** @param name must be unique for each start of a process, because it seeds the process's random numbers. */
  constructor(world: Context, seed: number, name: string) {
    this.world = world
    this.seed = seed
    this.name = name

    const clock = elapsedClockOf(world)
    this['~elapsed'] = {
      monotonic: () => clock.monotonic(),
      timer: (at, callback) => this.pausable(callback, (fire) => clock.timer(at, fire)),
    }
  }

  pause(): void {
    this.isPaused = true
  }

  resume(): void {
    this.isPaused = false
    const due = [...this.dueTimers, ...this.dueTurns]
    this.dueTimers = []
    this.dueTurns = []
    for (const callback of due) this.nextTurn(callback)
  }

  /** Lets the process run on, so that it can free what it holds, but drops its log lines: a killed process writes none. */
  kill(): void {
    this.isKilled = true
    this.resume()
  }

  /** A logger that writes to `target` until the process is killed. */
  logger(target: LoggerTarget): LoggerTarget {
    const logger = loggerOf(target, '')
    const write =
      (level: keyof Logger): Logger['warn'] =>
      (...line) => {
        if (!this.isKilled) Reflect.apply(logger[level], logger, line)
      }
    const levels = {
      trace: write('trace'),
      debug: write('debug'),
      info: write('info'),
      warn: write('warn'),
      error: write('error'),
    }
    return Object.assign(levels, { [forwardsFields]: true })
  }

  monotonic(): number {
    return this.world.monotonic()
  }

  wall(): number {
    return this.world.wall()
  }

  /** Reports that the machine was never suspended. Otherwise clients would mistake a skipped quiet period for a suspension. */
  suspended(): number {
    return 0
  }

  random(stream: string): Random {
    return this.streams.getOrInsertComputed(stream, () => SeededRandom.of(this.seed, this.name, stream))
  }

  timer(at: number, callback: () => void): Timer {
    return this.pausable(callback, (fire) => this.world.timer(at, fire))
  }

  '~awaitedTimer'(at: number, callback: () => void): Timer {
    const { world } = this
    return this.pausable(callback, (fire) => world['~awaitedTimer']?.(at, fire) ?? world.timer(at, fire))
  }

  /** Sets a timer with `start`, whose callback waits while the process is paused. */
  private pausable(callback: () => void, start: (fire: () => void) => Timer): Timer {
    let isCancelled = false
    const fire = (): void => {
      if (isCancelled) return
      if (this.isPaused) this.dueTimers.push(fire)
      else callback()
    }

    const timer = start(fire)
    return {
      cancel() {
        isCancelled = true
        timer.cancel()
      },
    }
  }

  nextTurn(callback: () => void): void {
    this.world.nextTurn(() => this.turn(callback))
  }

  execute(callback: () => void): void {
    this.world.execute(() => this.turn(callback))
  }

  checksum(bytes: Uint8Array, seed?: number): number {
    return this.world.checksum(bytes, seed)
  }

  channel(name: string): Channel {
    return this.world.channel(name)
  }

  private turn(callback: () => void): void {
    if (this.isPaused) this.dueTurns.push(callback)
    else callback()
  }
}
