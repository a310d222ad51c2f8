// @module-tag lengthy
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { defineResource } from '../src/index.ts'
import { openCluster, problemsOf } from './clusters.ts'
import { Machine, thrownBy } from './machines.ts'

const timeout = { code: 'COPYCAT_HANDLER_TIMEOUT', outcome: 'not-applied', retryable: true }
const timeLimit = 500
/** A handler is held back for 30 times as long as it ran. This is for one that took a second. */
const firstPause = 30_000

/** @param take lets this many milliseconds pass inside a handler. */
function slowType(take: (millis: number) => void) {
  return defineResource({
    name: 'slow',
    state: { done: 0 },
    input: {
      validate: z.number().refine((millis) => {
        take(millis)
        return true
      }),
    },
    timers: {
      work: (c, millis) => {
        c.state.done += 1
        return take(Number(millis))
      },
    },
    commands: {
      work: (c, millis: number) => {
        c.state.done += 1
        return take(millis)
      },
      later: (c, millis: number) => c.timers.work.set(String(millis), { after: 1 }),
      validate() {},
      slowToEncode: () => ({
        get value() {
          take(timeLimit + 100)
          return 1
        },
      }),
      loop(c) {
        try {
          for (let round = 0; round < 100; round++) {
            c.state.done += 1
            take(100)
          }
        } catch {
          // Catching the interruption must not save the writes.
        }
      },
    },
    queries: { done: (c) => c.state.done, think: (_c, millis: number) => take(millis) },
  })
}

function slowMachine(): { machine: Machine; runs: number[] } {
  const runs: number[] = []
  const machine: Machine = new Machine(
    slowType((millis) => {
      runs.push(millis)
      machine.cluster.time += millis
    }),
  )
  return { machine: machine.limitTime(), runs }
}

describe('a handler that exceeds its time limit', () => {
  it('is interrupted when it touches the state, and has no effect', () => {
    const { machine, runs } = slowMachine()

    expect(thrownBy(() => machine.command('loop'))).toMatchObject(timeout)
    expect(runs).toHaveLength(timeLimit / 100 + 1)
    expect(machine.query('done')).toBe(0)
  })

  it('succeeds if it returned in time, and only encoding its work took longer', () => {
    const { machine } = slowMachine()

    for (let call = 0; call < 3; call++) expect(machine.command('slowToEncode')).toEqual({ value: 1 })
  })

  it('may be a schema', () => {
    const { machine } = slowMachine()

    expect(thrownBy(() => machine.command('validate', timeLimit + 100))).toMatchObject(timeout)
  })

  it.each([
    ['command', 'work'],
    ['query', 'think'],
  ] as const)('is held back after it has blocked twice with one input, but serves other input (%s)', (kind, name) => {
    const { machine, runs } = slowMachine()
    const call = (): void => expect(thrownBy(() => machine[kind](name, 1_000))).toMatchObject(timeout)

    for (let retry = 0; retry < 5; retry++) call()
    machine[kind](name, 1)
    call()
    expect(runs).toEqual([1_000, 1_000, 1])

    machine.advance(firstPause)
    call()
    expect(runs).toHaveLength(4)
  })

  it('serves other input also if each call with the slow one has another trace context', () => {
    const { machine, runs } = slowMachine()

    for (const traceContext of ['trace-1', 'trace-2', 'trace-3']) {
      const command = Object.assign(slowType(() => undefined).command('work', 1_000), { traceContext })
      expect(thrownBy(() => machine.submit(command))).toMatchObject(timeout)
    }
    machine.command('work', 1)

    expect(runs).toEqual([1_000, 1_000, 1])
  })

  it('is retried after growing delays if it is a timer', () => {
    const { machine, runs } = slowMachine()
    machine.command('later', 1_000)
    const runsAfter = (millis: number): number => {
      machine.advance(millis)
      return runs.length
    }

    expect(runsAfter(1)).toBe(1)

    expect(runsAfter(firstPause - 1_000)).toBe(1)
    expect(runsAfter(1_000)).toBe(2)

    expect(runsAfter(2 * firstPause - 1_000)).toBe(2)
    expect(runsAfter(1_000)).toBe(3)
    expect(machine.problems).toEqual(['COPYCAT_TIMER_FAILED'])
    expect(machine.query('done')).toBe(0)
  })

  it('does not run for each of many slow timers in a row, and drops or starves none', () => {
    const { machine, runs } = slowMachine()
    for (const millis of [1_000, 1_001, 1_002, 1_003, 1]) machine.command('later', millis)

    machine.advance(1)
    expect(runs).toEqual([1_000, 1_001])

    for (let second = 0; second < 1_200; second++) machine.advance(1_000)
    expect(machine.counts).toEqual({ done: 1, timers: 4 })
  })
})

describe('in a cluster', () => {
  async function slowCluster() {
    const ranOn: number[] = []
    const paused: number[] = []
    const Slow = slowType((millis) => {
      // All members share one virtual clock, which a handler can only move from the inside.
      ;(cluster as unknown as { time: { now: number } }).time.now += millis
      if (millis < timeLimit) return

      const leader = cluster.members.find((id) => !paused.includes(id) && cluster.replica(id).server.state === 'leader')!
      cluster.pause(leader)
      ranOn.push(leader)
      paused.push(leader)
    })

    const { cluster } = await openCluster(Slow)
    const client = await cluster.client()

    /** Keeps each blocked leader paused until the others have had time to replace it. */
    async function passElections(): Promise<void> {
      for (let round = 0; round < 10; round++) {
        const { length } = paused
        await cluster.advance(2_000)
        for (const id of paused.splice(0, length)) cluster.resume(id)
      }
    }

    return { cluster, client, ranOn, passElections, slow: await client.create('/slow', Slow) }
  }

  it('a command that deposes its leader runs at most once on each member, and then fails', async () => {
    const { slow, ranOn, passElections } = await slowCluster()
    const call = slow.work(2_000, { timeout: 60_000 }).catch((error: unknown) => error)

    await passElections()

    expect(ranOn.length).toBeGreaterThan(1)
    expect(ranOn).toEqual([...new Set(ranOn)])
    expect(await call).toMatchObject(timeout)
  })

  it('a timer that deposes its leader runs at most once on each member, and is then reported', async () => {
    const { cluster, slow, ranOn, passElections } = await slowCluster()

    await slow.later(2_000)
    await passElections()

    expect(ranOn.length).toBeGreaterThan(1)
    expect(ranOn).toEqual([...new Set(ranOn)])
    expect(await problemsOf(cluster)).toContain('COPYCAT_TIMER_FAILED')
  })

  it('the handlers of a transaction share one time limit', async () => {
    const { cluster, client, slow } = await slowCluster()
    const other = await client.create(
      '/other',
      slowType(() => {}),
    )

    const both = client.transaction((t) => [slow, other].forEach((resource) => t.on(resource).work(0.6 * timeLimit)))

    await expect(cluster.until(both)).rejects.toMatchObject(timeout)
    expect(await cluster.until(slow.done())).toBe(0)
  })
})
