import assert from 'node:assert/strict'
import { type Commit, VersionedMap } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { type Order, type Place, Shop, ShopMachine, upgrade } from './shop.ts'

// #region change
class NewMachine extends ShopMachine {
  // New shops should start with a revenue of 100, but the 0 has to stay.
  protected override readonly state = { orders: new VersionedMap<Order>(), revenue: 0, isInitialized: false }

  override onRevision(revision: number): void {
    if (revision === 2) this.state.isInitialized = true // existing shops keep their revenue
  }

  protected override place(commit: Commit<Place>): number {
    if (commit.revision >= 2 && !this.state.isInitialized) {
      this.state.revenue = 100
      this.state.isInitialized = true
    }
    return super.place(commit)
  }
}
// #endregion change

class NewShop extends Shop {
  static readonly revision = 2
  static override stateMachine = () => new NewMachine()
}

await using cluster = await TestCluster.open({ resources: [Shop] })
const client = await cluster.client()
const existing = await client.create('/existing', NewShop)
await existing.place('first', 1)

for (const id of cluster.members) await cluster.update(id, [NewShop])
await upgrade(cluster)
const created = await client.create('/created', NewShop)
assert.equal(await existing.place('second', 1), 2)
assert.equal(await created.place('first', 1), 101)

// Replaying the log gives the same state.
for (const id of cluster.members) await cluster.update(id, [NewShop])
assert.equal(await cluster.until(created.place('second', 1)), 102)
