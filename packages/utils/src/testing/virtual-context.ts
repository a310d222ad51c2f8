import { checksumTable } from '../checksum.ts'
import type { Channel, Context, Random } from '../context.ts'
import { SystemContext } from '../system-context.ts'
import { VirtualClock } from './virtual-clock.ts'

/**
 * A context for unit tests. Its time only passes when a test advances it, and nothing happens by itself. For whole clusters, use
 * `TestCluster`.
 */
export class VirtualContext extends VirtualClock implements Context {
  private readonly system = new SystemContext()
  private readonly tasks: (() => void)[] = []
  private readonly turns: (() => void)[] = []

  wall(): number {
    return this.now
  }

  random(_stream?: string): Random {
    return this.system.random()
  }

  channel(name: string): Channel {
    return this.system.channel(name)
  }

  checksum(bytes: Uint8Array, seed = 0): number {
    return checksumTable(bytes, seed)
  }

  execute(callback: () => void): void {
    this.tasks.push(callback)
  }

  nextTurn(callback: () => void): void {
    this.turns.push(callback)
  }

  get timerCount(): number {
    return this.timers.length
  }

  /** Runs all pending callbacks, also those that are added in the meantime. */
  runAll(): void {
    while (this.runNext());
  }

  /** Lets time pass and runs all timers that become due. */
  runFor(millis: number): void {
    this.runAll()
    for (const end = this.now + millis; this.fireNext(end);) this.runAll()
  }

  /** Advances the clock without running timers, to simulate CPU time spent inside a callback. */
  work(millis: number): void {
    this.now += millis
  }

  /** Lets time pass like a paused process: it wakes up late, and runs its timers before anything else. */
  pause(millis: number, onWake: () => void): void {
    this.now += millis
    for (const { callback } of this.timers.splice(0, this.countDueBy(this.now))) callback()
    onWake()
    this.runAll()
  }

  /**
   * Runs one pending callback.
   * @returns false if there is none.
   */
  protected runNext(): boolean {
    const task = this.tasks.shift() ?? this.turns.shift()
    task?.()
    return task !== undefined
  }

  /**
   * Jumps to the next timer that is due by `end`, and runs it.
   * @returns false if there is none; then the clock is at `end`.
   */
  protected fireNext(end: number): boolean {
    const next = this.takeNext(end)
    next?.callback()
    return next !== undefined
  }
}
