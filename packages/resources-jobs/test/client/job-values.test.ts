import { describe, expect, it } from 'vitest'
import { settled } from '@copycat/resource-manager/test/worlds'
import { DistributedJobQueue } from '../../src/index.ts'
import { openShop } from '../shop.ts'

class CreateUser {
  readonly email = 'ada@example.org'
}

class ObjectId {
  toJSON(): string {
    return '65f0'
  }
}

const kept = { at: new Date(0), hook: new URL('https://example.org/'), pattern: /a+/i, tags: new Set([1n]) }
const sent = { ...kept, user: new CreateUser(), id: new ObjectId() }
const arrived = { ...kept, user: { email: 'ada@example.org' }, id: '65f0' }

describe('The values of a job', () => {
  it('keep the types that the serializer knows, and are plain data otherwise', async () => {
    const { shop, copycat } = await openShop()
    const queue = await copycat.create('/jobs', DistributedJobQueue)
    const consumer = await shop.party()
    const { runs } = await consumer.manualWorker(4)
    const { id } = await queue.add(sent)

    await queue.addBulk([{ data: sent }])
    await copycat.transaction((t) => t.on(queue).add(sent))
    await queue.schedule('each second', { every: 1_000 }, sent)
    await settled()

    runs[0]!.job.updateProgress(sent)
    await shop.pass(1_000)
    expect(runs.map(({ job }) => job.data)).toStrictEqual([arrived, arrived, arrived, arrived])
    expect((await queue.get(id))?.progress).toStrictEqual(arrived)

    await runs[0]!.succeed(sent)
    expect(await queue.result(id)).toStrictEqual(arrived)
  })

  it('keep the name and message of an error', async () => {
    const { queue } = await openShop()
    const error = new (class QuotaError extends RangeError {})('full')
    await queue.work((job) => job.step('copy', () => ({ data: job.data, error })))

    const { id } = await queue.add(error as never)

    expect(await queue.result(id)).toStrictEqual({ data: new RangeError('full'), error: new RangeError('full') })
  })

  it('are rejected if their contents would be lost', async () => {
    const { queue } = await openShop()

    await expect(queue.add(new WeakMap() as never)).rejects.toThrow('WeakMap has no enumerable fields and no toJSON')
    await expect(queue.addBulk({ data: 'one' } as never)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
    expect(await queue.counts()).toMatchObject({ waiting: 0 })
  })
})
