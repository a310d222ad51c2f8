import { describe, expect, it } from 'vitest'
import { openShop } from '../shop.ts'

const minute = 60_000

describe('while the cluster is off', () => {
  it.each([
    { revision: 3, off: 19, isNew: false },
    { revision: 3, off: 21, isNew: true },
    { revision: 2, off: 21, isNew: false },
  ])('a keyTtl of 20 minutes passes from revision 3 on: $off minutes at $revision', async ({ revision, off, isNew }) => {
    const { shop, queue } = await openShop(revision)
    await queue.work(() => {})
    await queue.add('before', { key: 'till', keyTtl: 20 * minute })
    await shop.pass(1)

    shop.cluster.switchOffFor(off * minute)
    shop.restart()

    expect(await queue.add('after', { key: 'till' })).toMatchObject({ isNew })
  })

  it('a keyTtl from an earlier revision passes too, and a later one is not shortened', async () => {
    const { shop, queue } = await openShop(1)
    const isFree = async (key: string) => (await queue.get({ key })) === undefined
    await queue.work(() => {})
    await queue.add('job', { key: 'earlier', keyTtl: 70 * minute })
    await shop.pass(0)
    shop.cluster.activate(3)

    shop.cluster.switchOffFor(60 * minute)
    await queue.add('job', { key: 'later', keyTtl: 11 * minute })
    await shop.pass(10 * minute + 10)

    expect({ earlier: await isFree('earlier'), later: await isFree('later') }).toEqual({ earlier: true, later: false })
  })

  it('more keys may expire than one entry frees, and none of them makes a duplicate', { tags: 'heavy' }, async () => {
    const { shop, queue } = await openShop()
    await queue.work(() => {}, { concurrency: 100 })
    for (const batch of 'ab')
      await queue.addBulk(Array.from({ length: 1_000 }, (_, n) => ({ data: 'job', key: `${batch}${n}`, keyTtl: minute })))
    for (let round = 0; round < 5; round++) await shop.pass(1)

    shop.cluster.switchOffFor(2 * minute)

    expect(await queue.add('again', { key: 'b999' })).toMatchObject({ isNew: true })
  })

  it.each(['rateLimit', 'groupRateLimit', 'own'])('the window of a rate limit passes: %s', async (setting) => {
    const { shop, queue, manualWorker } = await openShop()
    const rateLimit = { max: 2, duration: 100 * minute }
    await (setting === 'own' ? queue.configureGroup('a', { rateLimit }) : queue.configure({ [setting]: rateLimit }))
    const { runs } = await manualWorker(10)
    await queue.addBulk(Array.from({ length: 7 }, () => ({ data: 'job', group: 'a' })))

    shop.cluster.switchOffFor(90 * minute)
    const counts = []
    for (const minutes of [9, 3, 95, 10]) {
      await shop.pass(minutes * minute)
      counts.push(runs.length)
    }

    expect(counts).toEqual([2, 4, 4, 6])
  })
})
