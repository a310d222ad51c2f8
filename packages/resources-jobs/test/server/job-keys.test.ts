import { settled } from '@copycat/resource-manager/test/worlds'
import { TimeoutError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { openShop, problemsOf } from '../shop.ts'

const minute = 60_000
const unknownOutcome = (): TimeoutError => new TimeoutError('the answer was lost', { outcome: 'unknown' })
const day = 86_400_000
const replace = { key: 'k', onDuplicate: 'replace' } as const

describe('health names a job that waits for one that hangs,', () => {
  it('because it has taken its key', async () => {
    const { shop, queue, manualWorker } = await openShop()
    await manualWorker(10)
    for (const data of ['hangs', 'next']) await queue.add(data, { key: 'k', onDuplicate: 'replace' })

    await shop.pass(10 * minute)

    expect(problemsOf(shop)).toEqual([expect.stringContaining('an earlier job with the same key is still active')])
  })
})

describe('add with an unknown outcome', () => {
  it('is repeated with the same key and a keyTtl, and adds nothing although the job has ended', async () => {
    const { shop, client, queue } = await openShop()
    let runs = 0
    const consumer = await shop.party()
    await consumer.queue.work(() => void (runs += 1))
    await queue.configure({ retention: { completed: { count: 0 } } })

    const options = { key: 'order 17', keyTtl: 60_000 }
    client.failNext(unknownOutcome())
    await expect(queue.add('job', options)).rejects.toMatchObject({ outcome: 'unknown' })

    await shop.pass(options.keyTtl - 1_000)
    await queue.clean({ state: 'completed' })
    expect(await queue.add('job', options)).toMatchObject({ isNew: false })

    await settled()
    expect(runs).toBe(1)
  })
})

describe('by key', () => {
  it('get and result find the job that has the key now', async () => {
    const { queue, manualWorker } = await openShop()
    const { id } = await queue.add('job', { key: 'k', name: 'mail', traceContext: 'trace' })
    const result = queue.result({ key: 'k' })
    expect(await queue.get({ key: 'k' })).toMatchObject({ id, name: 'mail', traceContext: 'trace' })

    const manual = await manualWorker()
    await manual.runs[0]!.succeed('done')
    expect(await result).toBe('done')
    expect(await queue.get({ key: 'k' })).toBeUndefined()
    await expect(queue.result({ key: 'k' })).rejects.toThrow("no job in '/jobs' has the key 'k'")
  })

  it('get refuses a key that is undefined', async () => {
    const { queue } = await openShop()

    await expect(queue.get({ key: undefined as never })).rejects.toThrow(/key/)
  })

  it.each(['waiting', 'completed', 'removed'])('cancel frees the key of a %s job whatever keyTtl says', async (state) => {
    const { queue, manualWorker } = await openShop()
    const { id } = await queue.add('first', { key: 'k', keyTtl: day })

    if (state !== 'waiting') {
      const manual = await manualWorker()
      await manual.runs[0]!.succeed()
    }
    if (state === 'removed') await queue.remove(id)

    expect(await queue.cancel({ key: 'k' })).toBe(state === 'waiting')
    expect(await queue.add('second', { key: 'k' })).toMatchObject({ isNew: true })
  })

  it('a new job with the key of a cancelled one waits until the old attempt has ended', async () => {
    const { shop, copycat, queue, manualWorker } = await openShop()
    const { runs, started } = await manualWorker(5)

    const first = await queue.add('first', { key: 'k', keyTtl: day })
    await queue.cancel(first.id)
    await queue.add('second', { key: 'k' })
    await copycat.transaction((t) => [t.on(queue).cancel({ key: 'k' }), t.on(queue).add('third', { key: 'k' })])
    await shop.pass(1_000)
    expect(started()).toEqual(['first'])

    await runs[0]!.fail()
    expect(started()).toEqual(['first', 'third'])
    expect(await queue.add('fourth', { key: 'k' })).toMatchObject({ isNew: false })
  })
})

describe("onDuplicate: 'replace'", () => {
  it('gives a job that has never started the new data and options, and sends it to the end of the line', async () => {
    const { queue, manualWorker } = await openShop()
    const { id } = await queue.add('old', { key: 'k', group: 'g', priority: -1 })
    await queue.add('other')

    expect(await queue.add('new', replace)).toEqual({ id, isNew: false })

    const { runs, started } = await manualWorker(5)
    expect(started()).toEqual(['other', 'new'])
    expect(runs[1]!.job).toMatchObject({ id, group: undefined, priority: 0 })
  })

  it('debounces with delay', async () => {
    const { shop, queue, manualWorker } = await openShop()
    const { started } = await manualWorker()
    const delay = 1_000

    for (const data of 'abc') {
      await queue.add(data, { ...replace, delay })
      await shop.pass(delay - 1)
    }
    expect(started()).toEqual([])

    await shop.pass(1)
    expect(started()).toEqual(['c'])
  })

  it.each([
    ['succeed', 'completed'],
    ['fail', 'cancelled'],
  ] as const)('lets an active attempt %s undisturbed; that job is %s, and the new one follows', async (end, state) => {
    const { queue, manualWorker } = await openShop()
    const { runs, started } = await manualWorker(5)
    const { id } = await queue.add('old', { key: 'k', keyTtl: day })

    expect(await queue.add('newer', replace)).toMatchObject({ isNew: true })
    expect(await queue.add('newest', replace)).toMatchObject({ isNew: false })
    expect(started()).toEqual(['old'])
    expect(runs[0]!.job.signal.aborted).toBe(false)

    await runs[0]![end]()
    expect(await queue.get(id)).toMatchObject({ state })
    expect(started()).toEqual(['old', 'newest'])
    expect(await queue.get({ key: 'k' })).toMatchObject({ data: 'newest' })
  })

  it('cancels a job in its backoff, and takes the key of one that has ended', async () => {
    const { queue, manualWorker } = await openShop()
    const { runs, started } = await manualWorker()
    const { id } = await queue.add('a', { key: 'k' })
    await settled()

    await runs[0]!.fail()
    await queue.add('b', { ...replace, keyTtl: day })
    await settled()
    await runs[1]!.succeed()
    await queue.add('c', replace)

    expect(await queue.get(id)).toMatchObject({ state: 'cancelled' })
    expect(started()).toEqual(['a', 'b', 'c'])
  })
})
