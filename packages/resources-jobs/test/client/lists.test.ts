import { describe, expect, it } from 'vitest'
import type { DistributedJobQueue, JobState } from '../../src/index.ts'
import type { JobListOptions } from '../../src/job-types.ts'
import { openShop, type Party, type Shop } from '../shop.ts'

type Queue = DistributedJobQueue<string>

/** The data of the listed jobs, read in pages of two. */
async function listed(queue: Queue, state: JobState | 'all', options: JobListOptions = {}): Promise<string> {
  const data: unknown[] = []
  let after: number | undefined
  do {
    const page = await queue.list(state, { ...options, after, limit: 2 })
    data.push(...page.jobs.map((job) => job.data))
    after = page.next
  } while (after !== undefined)

  expect(await Array.fromAsync(queue.jobs(state, options), (job) => job.data)).toEqual(data)
  return data.join(' ')
}

/** A parent that has completed, with children in four states, between two other jobs. */
async function openFamily(revision?: number): Promise<Party & { shop: Shop; parent: number }> {
  const opened = await openShop(revision)
  const { queue } = opened
  await queue.add('before', { group: 'odd', key: 'taken', delay: 9_000 })
  const { id: parent } = await queue.add('parent')
  const { runs } = await opened.manualWorker()

  await runs[0]!.job.addChildren('add', [
    { data: 'one', group: 'odd', delay: 9_000 },
    { data: 'two', attempts: 1 },
    { data: 'duplicate', key: 'taken' },
    { data: 'three', group: 'odd' },
    { data: 'four' },
  ])
  await queue.add('after', { group: 'odd', delay: 9_000 })
  await runs[0]!.succeed()
  await runs[1]!.fail()
  await runs[2]!.succeed()
  return { ...opened, parent }
}

describe('a list of all states', () => {
  it('has the jobs of the queue or of a group in the order in which they were added', async () => {
    const { queue } = await openFamily()

    expect(await listed(queue, 'all')).toBe('before parent one two three four after')
    expect(await listed(queue, 'all', { reverse: true })).toBe('after four three two one parent before')
    expect(await listed(queue, 'all', { group: 'odd' })).toBe('before one three after')
    expect(await listed(queue, 'all', { group: 'odd', reverse: true })).toBe('after three one before')
    expect(await listed(queue, 'all', { search: 'FO' })).toBe('before four')
  })

  it.each([
    { count: 250, reverse: false },
    { count: 250, reverse: true },
    { count: 2_100, reverse: false },
  ])("has each of a group's $count jobs once, although they change state (reverse: $reverse)", async ({ count, reverse }) => {
    const { queue } = await openShop()
    const added = await Promise.all(Array.from({ length: count }, () => queue.add('', { group: 'a' })))
    await queue.add('', { group: 'b' })
    const ids = added.map(({ id }) => id)

    const seen: number[] = []
    for await (const { id } of queue.jobs('all', { group: 'a', reverse }))
      if (seen.push(id) === 1) for (const moved of [ids[0]!, ids.at(-1)!]) await queue.cancel(moved)

    expect(seen).toEqual(reverse ? ids.toReversed() : ids)
  })
})

describe('a list of children', () => {
  it('combines with a state, a group, a search and the reverse order', async () => {
    const { queue, parent } = await openFamily()

    expect(await listed(queue, 'all', { parent })).toBe('one two three four')
    expect(await listed(queue, 'all', { parent, reverse: true })).toBe('four three two one')
    expect(await listed(queue, 'delayed', { parent })).toBe('one')
    expect(await listed(queue, 'all', { parent, group: 'odd' })).toBe('one three')
    expect(await listed(queue, 'all', { parent, search: 'fo' })).toBe('four')
    expect(await listed(queue, 'all', { parent: parent + 1 })).toBe('')
  })

  it('outlasts the parent and a snapshot, and loses a child with its job', async () => {
    const { shop, queue, parent } = await openFamily()

    await queue.remove(parent)
    await shop.pass(1)
    await queue.clean({ state: 'failed' })

    expect(await listed(queue, 'all', { parent })).toBe('one three four')
  })

  it('is refused before the switch to revision 4, and then has the children from before', async () => {
    const { shop, queue, parent } = await openFamily(3)
    const refused = { code: 'COPYCAT_UNKNOWN_OPERATION' }

    await expect(queue.list('all')).rejects.toMatchObject(refused)
    await expect(queue.list('delayed', { parent })).rejects.toMatchObject(refused)
    await expect(queue.jobs('delayed', { parent }).next()).rejects.toMatchObject(refused)
    shop.cluster.activate(4)

    expect(await listed(queue, 'all', { parent })).toBe('one two three four')
  })
})
