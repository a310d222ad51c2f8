// @module-tag lengthy
import { NumberMap } from '@copycat/kit'
import { Serializer } from '@copycat/serializer'
import { describe, expect, it, vi } from 'vitest'
import { openShop } from '../shop.ts'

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

  it.each(['say "hi"', 'C:\\temp', 'a\nb', '"total":NaN', '"total": NaN'])('a search finds the text %j', async (search) => {
    const { queue } = await openShop(revision)
    await queue.addBulk([{ data: 'other' }, { data: { text: 'Say "Hi" to C:\\Temp, a\nb', total: Number.NaN } as never }])

    expect((await queue.list('waiting', { search })).jobs).toMatchObject([{ data: { total: Number.NaN } }])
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

  it('a search for an empty text finds every job', async () => {
    const { queue } = await openShop(revision)
    await queue.addBulk(many(3))

    expect((await queue.list('waiting', { search: '' })).jobs).toHaveLength(3)
    expect(await Array.fromAsync(queue.jobs('waiting', { search: '' }))).toHaveLength(3)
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

describe('a search by age', () => {
  it.each([{}, { group: 'g' }])('reads few of the jobs that are too young, with %o', async (filter) => {
    const { shop, queue } = await openShop(2)
    await queue.addBulk(many(3, { group: 'g' }))
    await shop.pass(1_000)
    await queue.addBulk(many(1_000, { group: 'g' }))
    const get = vi.spyOn(NumberMap.prototype, 'get')

    const count = await queue.clean({ state: 'waiting', age: 1_000, ...filter })
    const reads = get.mock.calls.length
    get.mockRestore()

    expect(count).toBe(3)
    expect(reads).toBeLessThan(100)
  })
})
