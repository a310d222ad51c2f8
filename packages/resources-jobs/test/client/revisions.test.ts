import { describe, expect, it } from 'vitest'
import type { DistributedJobQueue } from '../../src/index.ts'
import { openShop, type Party, type Shop } from '../shop.ts'

const hour = 3_600_000

/** A queue with settings, a schedule, a failed job and a delayed one. */
async function openFilled(revision: number): Promise<Party & { shop: Shop; failed: number }> {
  const party = await openShop(revision)
  const { queue } = party
  await queue.configure({ groupConcurrency: 3, retention: { failed: { age: hour } } })
  await queue.schedule('hourly', { every: hour }, 'report')
  await queue.add('later', { group: 'b', delay: hour })

  const { id: failed } = await queue.add('fails', { group: 'a', attempts: 1 })
  const { runs } = await party.manualWorker()
  await runs[0]!.fail()
  return { ...party, failed }
}

async function readAll(queue: DistributedJobQueue<string>, id: number, revision: number): Promise<object> {
  return {
    job: await queue.get(id),
    page: await queue.list('failed', { group: 'a' }),
    iterated: await Array.fromAsync(queue.jobs('delayed')),
    counts: await queue.counts(),
    settings: await queue.settings(),
    schedules: await queue.schedules(),
    ...(revision >= 2 && { groups: await queue.groups(), groupCounts: await queue.counts({ group: 'a' }) }),
    ...(revision >= 3 && { failing: await queue.groups({ only: 'failing' }) }),
  }
}

describe.each([1, 2, 3])('a cluster at revision %i', (revision) => {
  it('shows the same before and after its switch to revision 4', async () => {
    const { shop, queue, failed } = await openFilled(revision)
    const before = await readAll(queue, failed, revision)

    shop.cluster.activate(4)

    expect(before).toMatchObject({ job: { state: 'failed' }, iterated: [{ data: 'later' }], schedules: [{ name: 'hourly' }] })
    expect(await readAll(queue, failed, revision)).toStrictEqual(before)
  })

  it('accepts the settings that it has returned', async () => {
    const { queue } = await openFilled(revision)

    await queue.configure({ ...(await queue.settings()), globalConcurrency: 7 })

    expect(await queue.settings()).toMatchObject({ globalConcurrency: 7, groupConcurrency: 3, fairGroups: false })
  })
})

it.each([3, 4])('a change at revision %i keeps the other settings, and its name in the audit log', async (revision) => {
  const { shop, queue } = await openShop(revision)
  await queue.configure({ fairGroups: true })
  const actions: string[] = []
  shop.cluster.runtime.attach({ publish: () => undefined, audit: (action) => actions.push(action) })

  await queue.pause()
  await queue.configureGroup('a', { concurrency: 2 })
  await queue.pause({ group: 'a' })

  expect(actions).toEqual(['configure', 'configureGroup', 'configureGroup'])
  expect(await queue.settings()).toMatchObject({ fairGroups: true })
  expect(await queue.groups()).toMatchObject({ groups: [{ name: 'a', concurrency: 2, isPaused: true }] })
})
