// @module-tag heavy
import { runCount } from '@copycat-tooling/vitest-config/runs'
import { Command, Query, ScheduledCommand } from '@copycat/protocol'
import { type CompactionMode, type DatedPosition, type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { testStateMachine } from '../../src/conformance/index.ts'
import { StateMachineTester } from '../../src/testing/index.ts'

class Plan extends Command {
  static readonly operation = 'plan'
  readonly by: 'date' | 'delay' | 'cancelling'
  readonly millis: number

  constructor(by: Plan['by'], millis: number) {
    super()
    this.by = by
    this.millis = millis
  }
}

class Ring extends ScheduledCommand {
  static readonly operation = 'ring'
}

class Look extends Query<unknown> {
  static readonly operation = 'look'
}

class Calendar extends StateMachine {
  readonly state = {
    /** Logged time and time of day of each timer that has fired. */
    rung: [] as [number, number][],
    openedAt: 0,
  }

  configure(executor: Executor): void {
    executor.register(Ring, ({ time, timeOfDay }) => void this.state.rung.push([time, timeOfDay]))
    executor.register(Look, ({ timeOfDay }) => [timeOfDay, this.state.rung, executor.scheduled().map(({ isByDate }) => isByDate)])
    executor.register(Plan, (commit) => {
      const { by, millis } = commit.operation
      if (by === 'cancelling') [...executor.eachScheduled()].at(-1)?.cancel()
      else if (by === 'delay') executor.schedule(millis, new Ring())
      else executor.scheduleAt(commit.timeOfDay + millis, new Ring())
    })
  }

  override onRegister(_: unknown, { timeOfDay }: DatedPosition): void {
    this.state.openedAt = timeOfDay
  }
}

class EntryCalendar extends Calendar {
  override readonly compaction: CompactionMode = 'entries'
}

class WatchfulCalendar extends Calendar {
  readonly stepsBack: number[] = []

  override onClockStepBack({ timeOfDay }: DatedPosition): void {
    this.stepsBack.push(timeOfDay)
  }
}

describe('onClockStepBack', () => {
  it('runs for each step back while the state machine has a timer, and not for a step ahead', () => {
    const machine = new WatchfulCalendar()
    const tester = new StateMachineTester(machine)

    tester.setTimeOfDay(50_000)
    tester.setTimeOfDay(40_000)
    tester.register().submit(new Plan('date', 60_000))
    for (const date of [70_000, 30_000, 20_000]) tester.setTimeOfDay(date)

    expect(machine.stepsBack).toEqual([30_000, 20_000])
  })

  it('is refused in a state machine that is compacted by entries', () => {
    const machine = Object.assign(new WatchfulCalendar(), { compaction: 'entries' })
    expect(() => new StateMachineTester(machine)).toThrow('onClockStepBack')
  })
})

describe('the time of day', () => {
  it.each([
    ['date', 100, 0, [100, 100]],
    ['date', 100, 40, [60, 100]],
    ['date', 100, -40, [140, 100]],
    ['date', 100, 500, [0, 500]],
    ['date', -100, -500, [1, -499]],
    ['delay', 100, 500, [100, 600]],
  ] as const)('a timer by %s in %i ms fires after a leap of %i ms at %j', (by, millis, leap, expected) => {
    const tester = new StateMachineTester(new Calendar())
    const start = tester.time

    tester.register().submit(new Plan(by, millis))
    tester.setTimeOfDay(start + leap)
    const restarted = new StateMachineTester(new Calendar(), { snapshot: tester.snapshot() })
    restarted.advance(1_000)

    expect(restarted.machine.state.rung).toEqual([expected.map((each) => start + each)])
  })

  it('is given to session hooks', () => {
    const tester = new StateMachineTester(new Calendar())

    tester.setTimeOfDay(77)
    tester.register()

    expect(tester.machine.state.openedAt).toBe(77)
  })

  it.each([NaN, Infinity])('cannot be %d for a timer', (millis) => {
    const session = new StateMachineTester(new Calendar()).register()
    expect(() => session.submit(new Plan('date', millis))).toThrow('must be a finite number')
  })
})

describe.each([
  ['its state', Calendar],
  ['its entries', EntryCalendar],
])('a state machine with dates that is captured by %s', (_, Machine) => {
  testStateMachine({
    test: { describe, it },
    create: () => new Machine(),
    operation: (random) => new Plan(random.pick(['date', 'date', 'delay', 'cancelling'] as const), random.integer(5_000) - 100),
    probes: [new Look()],
    logs: runCount(4),
  })
})
