// @module-tag lengthy
import { DistributedJobQueue, DistributedMap } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { expect, it } from 'vitest'
import { openShop } from './outbox.ts'

it(
  'confirms each stored order once, although it is placed twice, its instance dies and the mail server fails',
  { tags: 'heavy' },
  async () => {
    await using cluster = await TestCluster.open({ size: 1, resources: [DistributedMap, DistributedJobQueue] })
    const dying = await cluster.client()
    const other = await cluster.client()
    const order = { id: '17', email: 'ada@example.org' }

    // The first instance dies while it is sending the mail.
    const placeAtDying = await openShop(dying, () => new Promise(() => undefined))
    await placeAtDying(order)
    await cluster.kill(dying)

    // The second one finds the mail server down at first.
    const sent: string[] = []
    let failures = 2
    const placeAtOther = await openShop(other, async ({ id }) => {
      if (id === order.id && failures-- > 0) throw new Error('503 Service Unavailable')
      sent.push(id)
    })

    await cluster.until(
      Promise.all([placeAtOther(order), placeAtOther({ ...order, id: '18' }), placeAtOther({ ...order, id: '18' })]),
    )
    await cluster.advance(45_000)
    expect(sent).toEqual(['18', '17'])

    const orders = await other.create('/orders', DistributedMap)
    expect(await orders.size()).toBe(2)
  },
)
