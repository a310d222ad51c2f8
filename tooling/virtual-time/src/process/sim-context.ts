import { crc32 } from 'node:zlib'
import type { Channel, Context, LocalProcesses, Logger, Random, Timer } from '@copycat/utils'
import type { SimEvent } from '../time/sim-event.ts'
import type { SimProcess } from './sim-process.ts'

/** Time, timers and random numbers for a simulated process, valid from one start of that process until its exit. */
export class SimContext implements Context {
  readonly process: SimProcess
  readonly life: number
  readonly logger: Logger
  private readonly streams = new Map<string, Random>()

  /** Starts the process, or restarts it, and returns its new context. */
  static start(process: SimProcess, logger: Logger): SimContext {
    process.start()
    return new SimContext(process, logger)
  }

  private constructor(process: SimProcess, logger: Logger) {
    this.process = process
    this.life = process.life
    this.logger = logger
  }

  monotonic(): number {
    // Unlike other calls, this does not throw after the process has ended: reading the clock has no side effects.
    return this.process.clock.monotonic()
  }

  wall(): number {
    return this.process.clock.wall()
  }

  localProcesses(): LocalProcesses {
    return { scope: this.process.name, self: String(this.life), hasExited: (id) => Number(id) < this.life }
  }

  random(stream: string): Random {
    let random = this.streams.get(stream)
    if (random === undefined) {
      random = this.process.random(stream)
      this.streams.set(stream, random)
    }

    return random
  }

  timer(at: number, callback: () => void): Timer {
    this.process.checkAlive(this.life)
    return new SimTimer(this.process, at, callback)
  }

  nextTurn(callback: () => void): void {
    this.process.checkAlive(this.life)
    this.process.after(this.process.turnMicros, 'turn', callback)
  }

  execute(callback: () => void): void {
    this.process.checkAlive(this.life)
    const { process, life } = this
    process.scheduler.execute(() => {
      if (process.life === life && process.isUp) process.run(callback)
    })
  }

  checksum(bytes: Uint8Array, seed = 0): number {
    return crc32(bytes, seed)
  }

  channel(name: string): Channel {
    const { process, life } = this

    // After the process is killed, its code may run on until a call throws. Drop its messages, so that they do not count after a
    // restart.
    const isHeard = (): boolean => process.life === life && process.isUp
    return {
      get hasSubscribers() {
        return isHeard() && process.hasSubscribers(name)
      },
      publish: (message) => {
        if (isHeard()) process.publish(name, message)
      },
    }
  }
}

class SimTimer implements Timer {
  private readonly process: SimProcess
  private readonly at: number
  private callback: (() => void) | undefined
  private event: SimEvent
  private readonly due = (): void => {
    // The clock's rate may have changed since the timer was set. If it fires too early, set it again.
    if (this.process.clock.monotonic() < this.at && this.process.clock.microsUntil(this.at) >= 1) this.event = this.arm()
    else {
      this.process.clock.onFaster.delete(this.hasten)
      this.callback?.()
    }
  }
  private readonly hasten = (): void => {
    // A timer that is due already waits for the end of a pause, and keeps its place there.
    if (this.event.time <= this.process.scheduler.now) return

    this.event.isCancelled = true
    this.event = this.arm()
  }

  constructor(process: SimProcess, at: number, callback: () => void) {
    this.process = process
    this.at = at
    this.callback = callback
    this.event = this.arm()
    process.clock.onFaster.add(this.hasten)
  }

  /** The event stays in the queue until its time. Drop the callback now, so that it can be collected. */
  cancel(): void {
    this.event.isCancelled = true
    this.callback = undefined
    this.process.clock.onFaster.delete(this.hasten)
  }

  private arm(): SimEvent {
    return this.process.after(this.process.clock.microsUntil(this.at), 'timer', this.due)
  }
}
