import type { SimProcess, SimEvent } from '@copycat-tooling/virtual-time/scheduler'

/** One run of a process, from a start to the next exit, as its disk sees it. */
export class ProcessLife {
  readonly process: SimProcess
  readonly life: number

  constructor(process: SimProcess, life: number) {
    this.process = process
    this.life = life
  }

  get isAlive(): boolean {
    return this.process.isUp && this.process.life === this.life
  }

  /** Whether the process has been started again since this life (one start-to-exit run) began. */
  get isSucceeded(): boolean {
    return this.process.life !== this.life
  }

  /** @throws {ProcessEnded} */
  checkAlive(): void {
    this.process.checkAlive(this.life)
  }

  /**
   * Calls `run` within the current event, unless the process has ended or is paused.
   * @returns whether it was called.
   */
  now(run: () => void): boolean {
    const { process } = this
    if (!this.isAlive || process.isPaused) return false

    process.scheduler.actsFor(process)
    process.run(run)
    return true
  }

  /**
   * Calls `run` after `micros` microseconds, or after the pause if the process is then paused. Does not call it if the process
   * ends first.
   */
  after(micros: number, run: () => void): SimEvent | undefined {
    return this.isAlive ? this.process.after(micros, 'io', run) : undefined
  }
}
