import assert from 'node:assert/strict'
import { defineResource, table } from '@copycat/all'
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

const OldCatalog = defineResource({
  name: 'catalog',
  state: { prices: table<number>() },
  commands: {
    fill(c) {
      for (let item = 0; item < 2_500; item++) c.state.prices.set(String(item), 2)
    },
  },
})

// #region slices
const Catalog = defineResource({
  name: 'catalog',
  version: 2,
  state: { prices: table<number>() },
  migrations: {
    2: { table: 'prices', row: (euros: number) => Math.round(100 * euros) },
  },
  commands: {},
  queries: { cents: (c, item: string) => c.state.prices.get(item) },
})
// #endregion slices

await using cluster = await TestCluster.open({ resources: [OldShop, OldCatalog] })
const client = await cluster.client()
const shop = await client.create('/shop', Shop)
assert.equal(await shop.place(10), 10)

const oldClient = await cluster.client()
const oldCatalog = await oldClient.create('/catalog', OldCatalog)
await oldCatalog.fill()
for (const id of cluster.members) await cluster.update(id, [Shop, Catalog])
assert.equal(await cluster.until(shop.cents()), 1_000)
assert.equal(await shop.place(0.5), 10.5)

const newClient = await cluster.client()
const catalog = await newClient.create('/catalog', Catalog)
await assert.rejects(catalog.cents('0'), { code: 'COPYCAT_MIGRATING' })
await cluster.advance(1_000)
assert.deepEqual([await catalog.cents('0'), await catalog.cents('999')], [200, 200])
