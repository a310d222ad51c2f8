import { FairScheduler } from '../src/flow-control/fair-scheduler.ts'
import type { Caller } from '../src/auth/permissions.ts'
import { fake } from './fake.ts'

export const callerOf = (isNamed: boolean): Caller => fake({ isNamed })

/** A scheduler with a clock and an event loop that the test moves. */
export class SchedulerBench {
  now = 0
  readonly scheduler: FairScheduler = new FairScheduler(this)
  private readonly waiting: (() => void)[] = []

  monotonic(): number {
    return this.now
  }

  nextTurn(run: () => void): void {
    this.waiting.push(run)
  }

  /** Runs one turn of the event loop, after `otherMillis` of other work. */
  turn(otherMillis = 1): void {
    this.now += otherMillis
    for (const run of this.waiting.splice(0)) run()
  }
}
