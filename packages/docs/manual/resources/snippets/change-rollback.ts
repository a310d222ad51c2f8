import assert from 'node:assert/strict'
import type { Commit } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { type Place, Shop, ShopMachine, upgrade } from './shop.ts'

// #region change
class NewMachine extends ShopMachine {
  protected override place(commit: Commit<Place>): number {
    if (commit.revision >= 2) this.state.revenue += 1 // a fee
    return super.place(commit)
  }
}

class NewShop extends Shop {
  static readonly revision = 2
  static override stateMachine = () => new NewMachine()
}

await using cluster = await TestCluster.open({ resources: [Shop] })
const client = await cluster.client()
const shop = await client.create('/shop', NewShop)

// Before the upgrade, members may go back and forth.
for (const release of [NewShop, Shop, NewShop]) {
  for (const id of cluster.members) {
    await cluster.update(id, [release])
    await cluster.until(shop.place('a', 10))
  }
}

// After the upgrade, a member with the old code stops, and the others keep working.
await upgrade(cluster)
await assert.rejects(cluster.update(1, [Shop]), /Start it with a release that has revision 2 of shop/)
assert.equal(await cluster.until(shop.place('b', 10)), 101)
await cluster.update(1, [NewShop])
// #endregion change
