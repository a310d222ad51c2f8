import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { UnrecoverableError } from '../../src/index.ts'
import { openShop } from '../shop.ts'

const minute = 60_000
const day = 86_400_000

it('retryAll refuses a filter with a missing value', async () => {
  const { queue } = await openShop()

  await expect(queue.retryAll({ name: undefined } as never)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
})

describe('clean and retryAll', () => {
  it('clean cancels or removes by state, name, group and age, and returns how many', async () => {
    const { shop, queue } = await openShop()
    const job = (name: string, group: string) => ({ data: 'job', name, group, delay: day })
    const kinds = [job('reminder', 'a'), job('mail', 'a'), job('reminder', 'b'), job('mail', 'b')]
    const perKind = 150
    await queue.addBulk(Array.from({ length: perKind }, () => kinds).flat())
    await shop.pass(minute)
    await queue.addBulk([job('reminder', 'b')])

    expect(await queue.clean({ state: 'delayed', name: 'reminder', group: 'b', age: minute })).toBe(perKind)
    expect(await queue.clean({ state: 'delayed', name: 'reminder' })).toBe(perKind + 1)
    expect(await queue.clean({ state: 'cancelled' })).toBe(2 * perKind + 1)
    expect(await queue.clean({ state: 'waiting' })).toBe(0)
    expect(await queue.counts()).toMatchObject({ delayed: 2 * perKind, cancelled: 0 })
  })

  it('clean leaves a job alone that has changed since it was listed', async () => {
    const { queue, manualWorker } = await openShop()
    await queue.pause()
    await queue.add('job', { key: 'k' })
    const { runs } = await manualWorker()

    // The job starts after `clean` has listed it, and before its command arrives.
    const client = queue['~context'].client
    const submit = client.submitCommand.bind(client)
    client.submitCommand = async (...call) => {
      client.submitCommand = submit
      await queue.resume()
      return submit(...call)
    }

    expect(await queue.clean({ state: 'waiting' })).toBe(0)
    expect(runs[0]!.job.signal.aborted).toBe(false)
  })

  it.each([
    {},
    { state: 'done' },
    { state: 'failed', name: undefined },
    { state: 'failed', nam: 'x' },
    { state: 'failed', age: -1 },
  ])('clean refuses the filter %o', async (filter) => {
    const { queue } = await openShop()

    await expect(queue.clean(filter as never)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })

  it('retryAll retries each job once, although they fail again at once', { tags: 'heavy' }, async () => {
    const { queue } = await openShop()
    const mails = Array.from({ length: 299 }, () => ({ data: 'job', name: 'mail' }))
    let runs = 0
    const fail = (): Promise<never> => {
      runs += 1
      return Promise.reject(new UnrecoverableError())
    }
    await queue.work(fail, { concurrency: 100 })
    await queue.addBulk([{ data: 'job', name: 'other' }, ...mails])
    await settled()

    expect(await queue.retryAll({ name: 'mail' })).toBe(mails.length)

    await settled()
    expect(runs).toBe(1 + 2 * mails.length)
  })
})
