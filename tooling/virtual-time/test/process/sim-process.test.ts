import { silentLogger, SystemContext } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { forbidAmbientCalls } from '../../src/process/ambient-guard.ts'
import { SimClock } from '../../src/process/sim-clock.ts'
import { SimContext } from '../../src/process/sim-context.ts'
import { ProcessEnded, SimProcess } from '../../src/process/sim-process.ts'
import { Scheduler } from '../../src/time/scheduler.ts'

// The scheduler and the process count microseconds. A context counts milliseconds, as it does in production.

interface Host {
  readonly scheduler: Scheduler
  readonly process: SimProcess
  readonly context: SimContext
  /** The events that were reported. */
  readonly reported: string[]
}

function startHost(): Host {
  const scheduler = new Scheduler()
  const reported: string[] = []
  const process: SimProcess = new SimProcess(scheduler, 1, 'host', 7, {
    uncaught: (_, error) => reported.push(`uncaught ${(error as Error).message}`),
    ended: () => reported.push('ended'),
    published: (_, channel, message) => reported.push(`${channel} ${String(message)}`),
    hasSubscribers: (channel) => channel === 'heard',
  })
  return { scheduler, process, context: SimContext.start(process, silentLogger), reported }
}

describe('SimProcess', () => {
  it('runs no callback of a life that has ended', async () => {
    const { scheduler, process, context, reported } = startHost()
    context.timer(context.monotonic() + 1, () => reported.push('timer'))
    context.nextTurn(() => reported.push('turn'))
    context.execute(() => reported.push('executed'))

    process.kill()
    process.kill()
    process.start()
    await scheduler.run(10_000)

    expect(reported).toEqual(['ended'])
  })

  it('does nothing else while it works, and its clock goes on', async () => {
    const { scheduler, process, context, reported } = startHost()
    const start = context.monotonic()
    const tell = (what: string): void => void reported.push(`${what} at ${(context.monotonic() - start).toFixed(2)}`)

    context.timer(start + 2, () => tell('timer'))
    context.nextTurn(() => {
      process.work(3_000)
      tell('worked')
      process.work(1_000)
      context.timer(start + 10, () => tell('later timer'))
    })
    await scheduler.run(20_000)

    // The turn begins 0.02 ms after it was asked for.
    expect(reported).toEqual(['worked at 3.02', 'timer at 4.02', 'later timer at 10.00'])
  })

  it('fails every call of a life that has ended', () => {
    const { process, context } = startHost()

    process.kill()
    expect(() => context.timer(0, () => {})).toThrow(ProcessEnded)

    process.start()
    expect(() => context.nextTurn(() => {})).toThrow(ProcessEnded)
    expect(() => context.execute(() => {})).toThrow(ProcessEnded)
    expect(context.monotonic()).toBeGreaterThan(0)
  })

  it('can be ended within its n-th checked call', async () => {
    const { scheduler, process, context, reported } = startHost()

    context.nextTurn(() => {
      process.killAfterCalls(3)
      for (const name of ['a', 'b', 'c', 'd']) {
        context.execute(() => reported.push(name))
        reported.push(`after ${name}`)
      }
    })
    await scheduler.run(10_000)

    expect(reported).toEqual(['after a', 'after b', 'ended'])
    expect(process.isUp).toBe(false)
  })

  it('reports an error that a callback throws, and continues', async () => {
    const { scheduler, context, reported } = startHost()

    context.nextTurn(() => {
      throw new Error('lost')
    })
    context.nextTurn(() => reported.push('next'))
    await scheduler.run(10_000)

    expect(reported).toEqual(['uncaught lost', 'next'])
  })

  it('runs the delayed events after a pause, timers first, without cancelled ones', async () => {
    const { scheduler, process, context, reported } = startHost()
    process.pauseFor(5_000)
    process.after(1_000, 'io', () => reported.push('io'))
    process.after(1_500, 'turn', () => reported.push('turn'))
    context.timer(context.monotonic() + 2, () => reported.push('timer'))
    const cancelled = context.timer(context.monotonic() + 2, () => reported.push('cancelled'))
    scheduler.at(3_000, 'io', undefined, () => cancelled.cancel())
    process.after(5_000, 'io', () => reported.push('due at that moment'))
    process.after(6_000, 'io', () => reported.push('later'))

    await scheduler.run(4_999)
    expect(reported).toEqual([])

    await scheduler.run(10_000)
    expect(reported).toEqual(['timer', 'io', 'turn', 'due at that moment', 'later'])
    // In milliseconds of the process's own clock, which starts at 1,000.
    expect(process.resumedAt).toBe(1_005)
  })

  it('ignores the end of a pause after another pause or another life has begun', async () => {
    const { scheduler, process, reported } = startHost()
    process.pauseFor(1_000)
    process.pauseFor(5_000)
    process.after(500, 'io', () => reported.push('io'))

    await scheduler.run(2_000)
    expect(reported).toEqual([])

    process.kill()
    process.start()
    process.after(500, 'io', () => reported.push('of the second life'))
    await scheduler.run(10_000)
    expect(reported).toEqual(['ended', 'of the second life'])
  })

  const draw = (context: SimContext, stream: string): number => context.random(stream).integer(1_000_000)

  it('has one stream of random numbers for each name', () => {
    const { context } = startHost()

    expect(context.random('a')).toBe(context.random('a'))
    expect(draw(context, 'a')).not.toBe(draw(context, 'b'))
  })

  it('has different random numbers in every life, but the same in every run', () => {
    const { process, context } = startHost()
    const first = draw(context, 'a')

    process.kill()
    const nextLife = SimContext.start(process, silentLogger)
    const nextRun = startHost().context

    expect(draw(nextLife, 'a')).not.toBe(first)
    expect(draw(nextRun, 'a')).toBe(first)
  })

  it('publishes to channels with a subscriber', () => {
    const { context, reported } = startHost()
    expect(context.channel('heard').hasSubscribers).toBe(true)
    expect(context.channel('other').hasSubscribers).toBe(false)

    context.channel('heard').publish('message')
    expect(reported).toEqual(['heard message'])
  })

  it('computes the standard check value of CRC-32', () => {
    const { context } = startHost()

    expect(context.checksum(new TextEncoder().encode('123456789'))).toBe(0xcbf4_3926)
  })

  it('publishes nothing through the context of a life that has ended', () => {
    const { process, context, reported } = startHost()
    const channel = context.channel('heard')

    process.kill()
    process.start()
    channel.publish('from the grave')

    expect(channel.hasSubscribers).toBe(false)
    expect(reported).toEqual(['ended'])
  })
})

describe('SimClock', () => {
  it('drifts at its rate, and does not jump when the rate changes; only the wall clock may jump', () => {
    const scheduler = new Scheduler()
    const clock = new SimClock(scheduler)
    const start = clock.monotonic()
    const wall = clock.wall()

    scheduler.now = 1_000_000
    expect(clock.monotonic() - start).toBe(1_000)

    clock.setRate(1.05)
    expect(clock.monotonic() - start).toBe(1_000)

    scheduler.now = 2_000_000
    expect(clock.monotonic() - start).toBeCloseTo(2_050, 6)
    expect(clock.microsUntil(clock.monotonic() + 105)).toBeCloseTo(100_000, 3)
    expect(clock.microsUntil(0)).toBe(0)
    expect(clock.wall() - wall).toBe(2_000)

    clock.wallOffset = -5_000
    expect(clock.wall() - wall).toBe(-3_000)
  })

  it('runs timers by its own time, also when its rate changes meanwhile', async () => {
    const { scheduler, process, context } = startHost()
    const due = context.monotonic() + 100
    let firedAt = 0
    context.timer(due, () => {
      firedAt = scheduler.now
      expect(context.monotonic()).toBeGreaterThanOrEqual(due - 0.001)
    })

    await scheduler.run(50_000)
    process.clock.setRate(0.5)
    await scheduler.run(1_000_000)

    // The first 50 ms pass at full speed, and the other 50 at half of it.
    expect(firedAt).toBeGreaterThanOrEqual(149_999)
    expect(firedAt).toBeLessThan(150_100)
  })

  it('runs a timer sooner once it is faster, but none of an earlier life', async () => {
    const { scheduler, process, context } = startHost()
    const fired: number[] = []
    context.timer(context.monotonic() + 100, () => fired.push(-1))
    process.kill()

    const next = SimContext.start(process, silentLogger)
    next.timer(next.monotonic() + 100, () => fired.push(scheduler.now))
    await scheduler.run(50_000)
    process.clock.setRate(2)
    await scheduler.run(1_000_000)

    expect(fired).toEqual([75_000])
  })
})

describe('forbidAmbientCalls', () => {
  it('catches and names every use of the ambient clock and randomness, and restores the originals', () => {
    const before = [Math.random, Date, Date.now, setTimeout, setInterval, performance.now]
    const onCall: string[] = []
    const restore = forbidAmbientCalls((name, stack) => {
      onCall.push(name)
      expect(stack.split('\n')[0]).toMatch(/sim-process\.test\.ts/)
    })

    const uses: Record<string, () => unknown> = {
      'Math.random': () => Math.random(),
      'Date.now': () => Date.now(),
      'new Date()': () => new Date(),
      'Date()': () => Date(),
      setTimeout: () => setTimeout(() => {}, 1),
      setInterval: () => setInterval(() => {}, 1),
      'performance.now': () => performance.now(),
      'SystemContext.monotonic': () => new SystemContext().monotonic(),
      'SystemContext.timer': () => new SystemContext().timer(0, () => {}),
      'crypto.randomUUID': () => crypto.randomUUID(),
      'crypto.getRandomValues': () => crypto.getRandomValues(new Uint8Array(1)),
    }

    for (const use of Object.values(uses)) expect(use).toThrow(/would make the run unrepeatable/)

    // A date of a given time does not read the clock.
    const given = new Date(5)
    restore()

    expect(onCall).toEqual(Object.keys(uses))
    expect(given.getTime()).toBe(5)
    expect(given).toBeInstanceOf(Date)
    expect([Math.random, Date, Date.now, setTimeout, setInterval, performance.now]).toEqual(before)
    expect(Math.random()).toBeLessThan(1)
  })
})
