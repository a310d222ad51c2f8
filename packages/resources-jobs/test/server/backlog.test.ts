import { describe, expect, it } from 'vitest'
import { openShop, type Party, problemsOf } from '../shop.ts'

const minute = 60_000

const holdBack = {
  paused: ({ queue }: Party) => queue.pause({ group: 'held' }),
  'at its rate limit': ({ queue }: Party) => queue.configureGroup('held', { rateLimit: { max: 1, duration: 60 * minute } }),
}

describe.each(Object.entries(holdBack))('a group that is %s', (_, hold) => {
  async function openWithHeldGroup() {
    const opened = await openShop()
    await opened.queue.configure({ orderedGroups: true })
    await hold(opened)

    const handler = ({ data }: { data: string }) => {
      if (data === 'fails') throw new Error('it went wrong')
      return data === 'hangs' ? new Promise(() => {}) : undefined
    }
    await opened.queue.work(handler, { concurrency: 3 })
    await opened.queue.addBulk(Array.from({ length: 3 }, () => ({ data: 'job', group: 'held' })))
    return opened
  }

  it('is no backlog', async () => {
    const { shop } = await openWithHeldGroup()

    await shop.pass(11 * minute)

    expect(problemsOf(shop)).toEqual([])
  })

  it('is no backlog beside another group at its rate limit that runs a job', async () => {
    const { shop, queue } = await openWithHeldGroup()
    await queue.configureGroup('other', { rateLimit: { max: 1, duration: 60 * minute } })
    await queue.addBulk(['hangs', 'next'].map((data) => ({ data, group: 'other' })))

    await shop.pass(11 * minute)

    expect(problemsOf(shop)).toEqual([])
  })

  it('does not hide a job that more urgent ones keep waiting', async () => {
    const { shop, queue } = await openWithHeldGroup()
    await queue.addBulk(Array.from({ length: 3 }, () => ({ data: 'hangs' })))
    const { id } = await queue.add('starved')
    await shop.pass(11 * minute)

    await queue.add('urgent', { priority: -1 })

    expect(problemsOf(shop)).toEqual([expect.stringContaining(`job ${id} for more than ten minutes`)])
  })

  it.each([
    { first: 'hangs', options: { group: 'stuck' }, reason: 'its group is at its concurrency limit' },
    {
      first: 'fails',
      options: { group: 'stuck', backoff: { delay: 50 * minute } },
      reason: 'its group is at its concurrency limit',
    },
    { first: 'hangs', options: { key: 'k', onDuplicate: 'replace' as const }, reason: 'the same key is still active' },
  ])('does not hide a job behind one that $first: $reason', async ({ first, options, reason }) => {
    const { shop, queue } = await openWithHeldGroup()
    await queue.add(first, options)
    const { id } = await queue.add('next', options)

    await shop.pass(11 * minute)

    expect(problemsOf(shop)).toEqual([expect.stringMatching(`job ${id} for more than ten minutes: .*${reason}`)])
  })
})
