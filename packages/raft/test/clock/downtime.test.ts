// @module-tag lengthy
import { Command, Query, ScheduledCommand } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import type { Context } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Leadership } from '../../src/server/leadership.ts'
import { Cluster, memoryDisks } from '../cluster.ts'

const minute = 60_000
const day = 86_400_000

class Start extends Command<void> {
  static readonly operation = 'start'
}

class Ring extends ScheduledCommand<void> {
  static readonly operation = 'ring'
}

class GetDowntime extends Query<number> {
  static readonly operation = 'getDowntime'
}

class Stopwatch extends StateMachine {
  state = { downtime: 0 }

  configure(executor: Executor): void {
    executor.register(Start, () => void executor.schedule(30 * day, new Ring()))
    executor.register(Ring, () => undefined)
    executor.register(GetDowntime, () => this.state.downtime)
    executor.onDowntime((millis) => {
      this.state.downtime += millis
    })
  }
}

async function start(size: number) {
  const cluster = new Cluster(memoryDisks(size), () => new Stopwatch())
  onTestFinished(() => cluster.close())

  const real = cluster.time.context
  const clock = { error: 0 }
  const context = Object.assign(Object.create(real) as Context, { wall: () => real.wall() + clock.error })
  const open = (ids: readonly number[]) => Promise.all(ids.map((id) => cluster.open(id, { context })))
  const ids = cluster.members.map(({ id }) => id)

  await open(ids)
  const writer = await cluster.client()
  await writer.submit(new Start())
  await writer.close()

  const downtime = async (): Promise<number> => (await cluster.client()).submit(new GetDowntime())
  return { cluster, clock, open, ids, downtime }
}

describe('downtime', () => {
  it.each([1, 3])('is the time for which all %i members were off', async (size) => {
    const { cluster, clock, open, ids, downtime } = await start(size)
    await cluster.closeServers()
    clock.error = day
    await open(ids)

    expect(await downtime()).toBeGreaterThan(day - 2_000)
    expect(await downtime()).toBeLessThan(day + 2_000)
  })

  it('is applied before the first read of a client that has kept its session', async () => {
    const { cluster, clock, open, ids } = await start(3)
    const reader = await cluster.client({ sessionTimeout: minute })
    await cluster.closeServers()

    clock.error = day
    const answer = reader.submit(new GetDowntime())
    await open(ids)
    expect(await answer).toBeGreaterThan(day - 2_000)
  })

  it('includes a time without a majority', async () => {
    const { cluster, open, ids, downtime } = await start(3)
    const { memberId } = await cluster.leader()
    const stopped = [ids.find((id) => id !== memberId)!, memberId]
    for (const id of stopped) await cluster.server(id).close()

    await cluster.time.sleep(2 * minute)
    await open(stopped.slice(0, 1))
    expect(await downtime()).toBeGreaterThan(2 * minute - 5_000)
  })

  it.each([0, 3_000])('is not a jump of the clocks, %i ms before an election', async (delay) => {
    const { cluster, clock, downtime } = await start(3)
    clock.error = day
    await cluster.time.sleep(delay)

    const leader = await cluster.leader()
    await leader.close()
    expect(await downtime()).toBeLessThan(2_000)
  })

  it.each([
    { boots: 'behind, then right', errors: [-day, 0], counted: 0 },
    { boots: 'behind, further behind, then less so', errors: [-day, -3 * day, -day], counted: 0 },
    { boots: 'behind, a night off, then right', errors: [-5 * day, -4 * day, day], counted: day },
    { boots: 'far ahead, right, then a night off', errors: [10 * day, 0, day], counted: 11 * day },
  ])('is not the correction of a clock: $boots', async ({ errors, counted }) => {
    const { cluster, clock, open, ids, downtime } = await start(1)

    for (const error of errors) {
      await cluster.closeServers()
      clock.error = error
      await open(ids)
      await cluster.time.sleep(3_000)
    }

    expect(Math.abs((await downtime()) - counted)).toBeLessThan(5_000)
  })

  it('is not a jump of the clocks before a restart', async () => {
    const { cluster, clock, open, ids, downtime } = await start(1)
    clock.error = day
    await cluster.time.sleep(3_000)

    await cluster.closeServers()
    await open(ids)
    expect(await downtime()).toBe(0)
  })
})

describe('a step of the clocks after a start', () => {
  /** A cluster that has just started, with clocks that are off by `error`. */
  async function boot(size: number, error: number = 0) {
    const started = await start(size)
    await started.cluster.closeServers()
    started.clock.error = error
    await started.open(started.ids)
    await started.cluster.time.sleep(5_000)

    /** @returns the downtime, in minutes. */
    const setClocks = async (to: number): Promise<number> => {
      started.clock.error = to
      await started.cluster.time.sleep(3_000)
      const millis = await started.downtime()
      return Math.round(millis / minute)
    }
    return { ...started, setClocks }
  }

  it.each([
    { size: 1, boots: 'at the time of the shutdown', error: 0 },
    { size: 3, boots: 'at the time of the shutdown', error: 0 },
    { size: 1, boots: 'an hour before the shutdown', error: -60 * minute },
    { size: 1, boots: 'decades ago', error: -10_000 * day },
    { size: 3, boots: 'decades ago', error: -10_000 * day },
  ])('is downtime if $size members boot $boots', async ({ size, error }) => {
    const { setClocks } = await boot(size, error)

    expect(await setClocks(600 * minute)).toBe(600)
  })

  it('counts once, also in parts and across another restart', async () => {
    const { cluster, open, ids, setClocks } = await boot(1, 100 * minute)
    await setClocks(200 * minute)
    await setClocks(600 * minute)

    await cluster.closeServers()
    await open(ids)

    expect(await setClocks(600 * minute)).toBe(600)
  })

  it('is downtime under the next leader too', async () => {
    const { cluster, setClocks } = await boot(3)
    const first = await cluster.leader()
    await first.close()
    await cluster.leader()

    expect(await setClocks(600 * minute)).toBe(600)
  })

  it('is no downtime if it only corrects a clock that was behind', async () => {
    const { setClocks } = await boot(1, -day)

    expect(await setClocks(0)).toBe(0)
  })

  it('is no downtime after five minutes', async () => {
    const { cluster, setClocks } = await boot(1)
    await cluster.time.sleep(5 * minute)

    expect(await setClocks(day)).toBe(0)
  })

  it('is no downtime if the leader was restarted while the cluster ran', async () => {
    const { cluster, clock, open, ids, downtime } = await start(3)
    const leader = await cluster.leader()
    const restarted = ids.find((id) => id !== leader.memberId)!
    await cluster.server(restarted).close()
    await open([restarted])
    await cluster.time.sleep(3_000)
    await leader.cluster.transferLeadership(restarted)
    await cluster.time.sleep(3_000)

    clock.error = day
    await cluster.time.sleep(3_000)

    expect(await downtime()).toBeLessThan(2_000)
  })
})

it('a new leader serves nothing while a feature waits for its entry', async () => {
  let isPending = true
  const leadership = new Leadership({ role: 'leader' }, () => [{ delaysServing: () => isPending }])
  const serving = leadership.whenServing()

  leadership.start()
  leadership.endDelay()
  expect(leadership.isServing).toBe(false)

  isPending = false
  leadership.endDelay()
  await serving
  expect(leadership.isServing).toBe(true)
})
