import { describe, expect, it } from 'vitest'
import type { Caller } from '../../src/auth/permissions.ts'
import { callerOf, SchedulerBench } from '../scheduler-bench.ts'

class Fixture extends SchedulerBench {
  /** The sessions of the tasks that ran, and the codes of those that failed. */
  readonly done: (number | string)[] = []

  add(caller: Caller, session: number, millis: number, count = 1, bytes = 0): void {
    const run = (): void => {
      this.now += millis
      this.done.push(session)
    }
    for (let at = 0; at < count; at++)
      this.scheduler.add(caller, session, { bytes, run, fail: ({ code }) => this.done.push(code) })
  }

  /** @returns how many tasks run in each of four turns, if other work takes `otherMillis` in each. */
  countTasksPerTurn(otherMillis: number): number[] {
    return Array.from({ length: 4 }, () => {
      this.done.length = 0
      this.turn(otherMillis)
      return this.done.length
    })
  }
}

describe('FairScheduler', () => {
  it('runs one slice in a turn, and lets sessions without a name take turns', () => {
    const bench = new Fixture()
    const caller = callerOf(false)

    bench.add(caller, 1, 4, 100)
    bench.add(caller, 2, 0)
    expect(bench.done.splice(0)).toEqual([1, 1, 1])

    bench.turn()
    expect(bench.done).toEqual([1, 2, 1, 1])
  })

  it('gives a named client one turn, however many sessions it has', () => {
    const bench = new Fixture()
    const greedy = callerOf(true)
    for (let session = 1; session <= 100; session++) bench.add(greedy, session, 5)
    bench.add(callerOf(true), 0, 0)

    bench.turn()
    expect(bench.done).toEqual([1, 2, 3, 0, 4])
  })

  it("lets a named client's other sessions pass a blocked task, but not those of its own session", () => {
    const bench = new Fixture()
    const caller = callerOf(true)
    let isBlocked = true
    const run = (): 'blocked' | void => (isBlocked ? 'blocked' : void bench.done.push('first of 1'))

    bench.scheduler.add(caller, 1, { bytes: 0, run, fail: ({ code }) => bench.done.push(code) })
    bench.add(caller, 1, 0)
    bench.add(caller, 2, 0)
    bench.turn()
    bench.add(caller, 1, 0)
    bench.add(caller, 3, 0)
    bench.turn()
    expect(bench.done.splice(0)).toEqual([2, 3])

    isBlocked = false
    bench.scheduler.wakeAll()
    bench.turn()
    expect(bench.done).toEqual(['first of 1', 1, 1])
  })

  it('gives a named client all the time that its neighbor does not need', () => {
    const bench = new Fixture()
    const neighbor = callerOf(true)
    bench.add(callerOf(true), 1, 5, 200)

    // These turns take no time, so the tasks would never finish if the scheduler made them wait for the clock.
    for (let turn = 0; turn < 400; turn++) {
      bench.add(neighbor, 0, 0)
      bench.turn(0)
    }
    expect(bench.done.filter((session) => session === 1)).toHaveLength(200)
  })

  it.each([
    { what: 'short slices with a free turn in between', otherMillis: 0.1, counts: [1, 0, 1, 0] },
    { what: 'a fifth of the time', otherMillis: 8, counts: [2, 0, 4, 0] },
    { what: 'a whole slice in every turn', otherMillis: 100, counts: [10, 10, 10, 10] },
  ])('gives a backlog $what if other work takes $otherMillis ms of each turn', ({ otherMillis, counts }) => {
    const bench = new Fixture()
    bench.add(callerOf(true), 1, 1, 100)
    bench.turn()

    expect(bench.countTasksPerTurn(otherMillis)).toEqual(counts)
  })

  it('returns to whole slices as soon as the backlog is gone', () => {
    const bench = new Fixture()
    const caller = callerOf(true)
    bench.add(caller, 1, 1, 22)
    for (let turn = 0; turn < 10; turn++) bench.turn(0)

    bench.add(caller, 1, 1, 10)

    expect(bench.countTasksPerTurn(0)).toEqual([10, 0, 0, 0])
  })

  it('refuses tasks that hold too much or have waited too long', () => {
    const bench = new Fixture()
    bench.add(callerOf(false), 1, 10, 4, 40e6)
    expect(bench.done.splice(0)).toEqual([1, 'COPYCAT_OVERLOADED'])

    bench.now += 5_000
    bench.turn()
    expect(bench.done).toEqual(['COPYCAT_OVERLOADED', 'COPYCAT_OVERLOADED'])
  })

  it('runs nothing that waited when the role of the server changed', () => {
    const bench = new Fixture()

    bench.add(callerOf(false), 1, 10, 2)
    bench.scheduler.failAll()
    bench.turn()

    expect(bench.done).toEqual([1, 'COPYCAT_NOT_LEADER'])
  })
})
