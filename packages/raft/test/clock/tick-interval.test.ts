import { Command, ScheduledCommand } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'

const day = 86_400_000

class Wait extends Command {
  static readonly operation = 'wait'
}

class Ring extends ScheduledCommand {
  static readonly operation = 'ring'
}

/** A cluster with a timer of `delay` milliseconds, and no clients. */
async function openWithTimer({ size, delay }: { size: number; delay: number }) {
  class Alarm extends StateMachine {
    state = {}
    configure(executor: Executor): void {
      executor.register(Wait, () => void executor.schedule(delay, new Ring()))
      executor.register(Ring, () => undefined)
    }
  }

  const cluster = new Cluster(memoryDisks(size), () => new Alarm())
  onTestFinished(() => cluster.close())
  await cluster.openAll()
  const client = await cluster.client()

  await client.submit(new Wait())
  await client.close()
  await cluster.time.sleep(500)
  return { cluster, leader: await cluster.leader() }
}

describe('an idle leader', () => {
  it.each([
    [day, 1],
    [1_000_000, 6],
    [90_000, 61],
  ])('with a delay of %d ms logs %d ticks in 61 s', async (delay, ticks) => {
    const { cluster, leader } = await openWithTimer({ size: 1, delay })

    const before = leader.status.lastIndex
    await cluster.time.sleep(61_000)

    expect(leader.status.lastIndex - before).toBe(ticks)
  })

  it.each([
    ['stops', 1],
    ['hands over', 3],
  ])('logs the time before it %s, so that a long delay loses none', async (_, size) => {
    const { cluster, leader } = await openWithTimer({ size, delay: day })
    const due = leader.status.nextTimerAt!
    await cluster.time.sleep(20_000)

    await leader.drain()
    const back = await cluster.open(leader.memberId)
    await cluster.time.sleep(500)

    expect(back.status.nextTimerAt! - due).toBeLessThan(500)
  })
})
