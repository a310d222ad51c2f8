import assert from 'node:assert/strict'
import type { Commit } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { type Place, Shop, ShopMachine, upgrade } from './shop.ts'

// #region change
class NewMachine extends ShopMachine {
  protected override place(commit: Commit<Place>): number {
    const revenue = super.place(commit)
    const { id, price, note } = commit.operation
    if (commit.revision >= 2 && note !== undefined) this.state.orders.set(id, { price, note })
    return revenue
  }
}

class NewShop extends Shop {
  static readonly revision = 2
  static override stateMachine = () => new NewMachine()
}

await using cluster = await TestCluster.open({ resources: [Shop] })
const client = await cluster.client()
const shop = await client.create('/shop', NewShop)

await cluster.update(1, [NewShop])
await cluster.until(shop.place('a', 5, 'a gift')) // both old and new members ignore the note
for (const id of [2, 3]) await cluster.update(id, [NewShop])
await upgrade(cluster)
await cluster.until(shop.place('b', 7, 'a gift'))
assert.deepEqual(await shop.list(), { a: { price: 5 }, b: { price: 7, note: 'a gift' } })
// #endregion change
