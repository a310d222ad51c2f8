// @module-tag lengthy
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import type { Job, JobOptions } from '../../src/index.ts'
import { openShop } from '../shop.ts'

/** A worker whose clock is `skew` milliseconds ahead of the cluster's. It notes by that clock when its handler begins. */
async function openWithSkew(skew: number, handle: (job: Job<string>, count: number) => unknown = () => {}) {
  const opened = await openShop()
  const { shop, client, queue } = opened
  const clock = { skew }
  const start = Date.UTC(2030, 0, 7, 12)
  shop.cluster.setTimeOfDay(start - skew)
  client.wall = () => shop.cluster.timeOfDay + clock.skew

  const starts: number[] = []
  await queue.work((job) => handle(job, starts.push(client.wall() - start)))
  const pass = async (millis: number): Promise<void> => {
    for (let left = millis; left > 0; left -= 100) await shop.pass(100)
  }

  return { ...opened, clock, start, starts, pass }
}

describe("a worker whose clock is behind the cluster's", () => {
  it.each<[string, (start: number) => JobOptions, string, number]>([
    ['runAt', (start) => ({ runAt: start + 2_000 }), 'small', 2_000],
    ['a runAt that has passed in the cluster', (start) => ({ runAt: start + 300 }), 'small', 300],
    ['the runAt of a large job', (start) => ({ runAt: start + 2_000 }), 'x'.repeat(20_000), 2_000],
  ])('waits for %s', async (_, optionsAt, data, expected) => {
    const { queue, start, starts, pass } = await openWithSkew(-700)

    await queue.add(data, optionsAt(start))
    await pass(3_000)

    expect(starts).toEqual([expected])
  })

  it('waits for the occurrence of a schedule', async () => {
    const { queue, starts, pass } = await openWithSkew(-700)

    await queue.schedule('often', { every: 2_000 }, 'data')
    await pass(4_000)

    expect(starts).toEqual([2_000, 4_000])
  })

  it.each([500, 1_000])('does not spend an attemptTimeout of %i ms on waiting', async (attemptTimeout) => {
    const { queue, start, starts, pass, warnings } = await openWithSkew(-700, () => new Promise(() => {}))

    const { id } = await queue.add('job', { runAt: start + 2_000, attemptTimeout })
    await pass(2_000)

    expect({ starts, warnings }).toEqual({ starts: [2_000], warnings: [] })
    expect(await queue.get(id)).toMatchObject({ state: 'active', attemptsMade: 1, since: start + 2_700 })
  })

  it('starts jobs without a time at once', async () => {
    const { queue, starts } = await openWithSkew(-700)

    await queue.addBulk([{ data: 'one' }, { data: 'two' }])
    await settled()

    expect(starts).toEqual([0, 0])
  })

  it('goes by the cluster if that is more than a second', async () => {
    const { queue, start, starts, pass } = await openWithSkew(-5_000)

    await queue.add('job', { runAt: start + 6_000 })
    await pass(2_000)

    expect(starts).toEqual([1_000])
  })
})

describe("a delay lasts in full if the cluster's clock catches up meanwhile:", () => {
  it.each(['add', 'snooze', 'sleep'])('%s', async (call) => {
    const { shop, queue, clock, starts, pass } = await openWithSkew(700, (job, count) => {
      if (call === 'snooze' && count === 1) job.snooze(2_000)
      return call === 'sleep' ? job.sleep('nap', 2_000) : undefined
    })
    await queue.add('job', call === 'add' ? { delay: 2_000 } : {})
    await settled()

    shop.cluster.setTimeOfDay(shop.cluster.timeOfDay + 700)
    clock.skew = 0
    await pass(3_000)

    expect(starts).toEqual(call === 'add' ? [2_000] : [0, 2_000])
  })
})

it.each([1, 2])('at revision %i, a caller whose clock is an hour ahead does not lengthen a delay', async (revision) => {
  const { shop, client, queue } = await openShop(revision)
  shop.cluster.setTimeOfDay(Date.UTC(2030, 0))
  client.wall = () => shop.cluster.timeOfDay + 3_600_000

  const { id } = await queue.add('job', { delay: 2_000 })

  expect(await queue.get(id)).toMatchObject({ dueAt: Date.UTC(2030, 0) + 2_000 })
})
