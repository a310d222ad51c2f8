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
