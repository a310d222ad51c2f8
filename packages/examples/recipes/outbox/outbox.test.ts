import { DistributedJobQueue, DistributedMap } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { expect, it } from 'vitest'
import { openShop } from './outbox.ts'

it('confirms each stored order once, although it is placed twice, its instance dies and the mail server fails', async () => {
  await using cluster = await TestCluster.open({ size: 1, resources: [DistributedMap, DistributedJobQueue] })
  const dying = await cluster.client()
  const other = await cluster.client()
  const order = { id: '17', email: 'ada@example.org' }

  const placeOrder = await openShop(dying, () => new Promise(() => undefined))
  await placeOrder(order)
  await cluster.kill(dying)
  const sent: string[] = []
  let failures = 2

  const place = await openShop(other, async ({ id }) => {
    if (id === order.id && failures-- > 0) throw new Error('503 Service Unavailable')
    sent.push(id)
  })
  await cluster.until(Promise.all([place(order), place({ ...order, id: '18' }), place({ ...order, id: '18' })]))
  await cluster.advance(45_000)
  expect(sent).toEqual(['18', '17'])

  const map = await other.create('/orders', DistributedMap)
  expect(await map.size()).toBe(2)
})
