import assert from 'node:assert/strict'
import { defineResource } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { z } from 'zod'

const OldShop = defineResource({
  name: 'shop',
  state: { euros: 0 },
  input: { place: z.number() },
  commands: { place: (c, price) => (c.state.euros += price) },
})

// #region migration
const Shop = defineResource({
  name: 'shop',
  version: 2,
  state: { euros: 0, cents: 0 },
  migrations: {
    2(c) {
      c.state.cents = Math.round(100 * c.state.euros)
    },
  },
  input: { place: z.number() },
  commands: { place: (c, price) => (c.state.cents += Math.round(100 * price)) / 100 },
  queries: { cents: (c) => c.state.cents },
})
// #endregion migration

await using cluster = await TestCluster.open({ resources: [OldShop] })
const shop = await (await cluster.client()).create('/shop', Shop)
assert.equal(await shop.place(10), 10)
for (const id of cluster.members) await cluster.update(id, [Shop])
assert.equal(await cluster.until(shop.cents()), 1_000)
assert.equal(await shop.place(0.5), 10.5)
