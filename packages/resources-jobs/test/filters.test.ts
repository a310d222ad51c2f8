import { Serializer } from '@copycat/serializer'
import { describe, expect, it, vi } from 'vitest'
import { openShop } from './shop.ts'

function many(count: number, options: object = {}) {
  return Array.from({ length: count }, (_, n) => ({ data: `job ${n}`, ...options }))
}

describe.each([1, 2])('at revision %i', (revision) => {
  it('clean changes exactly the jobs that match', async () => {
    const { shop, queue } = await openShop(revision)
    await queue.addBulk([...many(600, { name: 'n', group: 'g' }), ...many(10, { name: 'n' }), ...many(10, { group: 'g' })])
    await shop.pass(1_000)
    await queue.addBulk(many(10, { name: 'n', group: 'g' }))

    expect(await queue.clean({ state: 'waiting', name: 'n', group: 'g', age: 1_000 })).toBe(600)
    expect(await queue.counts()).toMatchObject({ waiting: 30, cancelled: 600 })
  })

  it('the limit of jobs() is the total', async () => {
    const { queue } = await openShop(revision)
    await queue.addBulk(many(300))

    for (const limit of [0, 7, 250]) expect(await Array.fromAsync(queue.jobs('waiting', { limit }))).toHaveLength(limit)
    expect(await Array.fromAsync(queue.jobs('waiting', { limit: 5_000 }))).toHaveLength(300)
  })

  it('a search finds a job behind many others, also in a value that only the client can decode', async () => {
    class Address {
      town = 'Utrecht'
    }
    const { shop } = await openShop(revision)
    const { queue } = await shop.party(new Serializer().register(Address, 7))
    for (let bulk = 0; bulk < 2; bulk++) await queue.addBulk(many(1_000))
    await queue.addBulk([{ data: { total: 47_110 } as never }, { data: new Address() as never }])

    expect((await queue.list('waiting', { search: '4711' })).jobs).toMatchObject([{ data: { total: 47_110 } }])
    expect((await queue.list('waiting', { search: 'utrecht' })).jobs).toMatchObject([{ data: { town: 'Utrecht' } }])
    expect(await queue.list('waiting', { search: 'nowhere' })).toEqual({ jobs: [], next: undefined })
  })
})

it('jobs that do not match cost neither round trips nor log entries', async () => {
  const { shop, client, queue } = await openShop()
  for (let bulk = 0; bulk < 5; bulk++) await queue.addBulk(many(1_000))
  await queue.addBulk(many(200, { name: 'few' }))
  const queries = vi.spyOn(client, 'submitQuery')
  const { index } = shop.cluster

  expect(await queue.clean({ state: 'waiting', age: 60_000 })).toBe(0)
  expect(await queue.clean({ state: 'waiting', name: 'few' })).toBe(200)

  expect({ queries: queries.mock.calls.length, entries: shop.cluster.index - index }).toEqual({ queries: 4, entries: 1 })
})

it('schedules come in pages', async () => {
  const { queue } = await openShop()
  for (const name of 'abcd') await queue.schedule(name, { every: 60_000 }, name)

  expect(await queue.schedules({ after: 'a', limit: 2 })).toMatchObject([{ name: 'b' }, { name: 'c' }])
})
