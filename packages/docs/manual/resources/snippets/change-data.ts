import assert from 'node:assert/strict'
import { type Commit, VersionedMap } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { type Order, type Place, Shop, ShopMachine, upgrade } from './shop.ts'

// #region change
class NewMachine extends ShopMachine {
  protected override readonly state = { orders: new VersionedMap<Order>(), revenue: 0, cents: 0 }

  override onRevision(revision: number): void {
    if (revision === 2) {
      this.state.cents = Math.round(100 * this.state.revenue)
      this.state.revenue = 0
    }
  }

  protected override place(commit: Commit<Place>): number {
    if (commit.revision < 2) return super.place(commit)

    const { id, price } = commit.operation
    const cents = Math.round(100 * price)
    this.state.orders.set(id, { price, cents }) // each order is converted when it is written
    this.state.cents += cents
    return this.state.cents / 100 // the result is still in euros
  }
}

class NewShop extends Shop {
  static readonly revision = 2
  static override stateMachine = () => new NewMachine()
}

await using cluster = await TestCluster.open({ resources: [Shop] })
const client = await cluster.client()
const shop = await client.create('/shop', NewShop)

for (const id of cluster.members) {
  await cluster.update(id, [NewShop])
  await cluster.until(shop.place(`order ${id}`, 0.1))
}
assert.equal(await shop.place('free', 0), 0.30000000000000004)
await upgrade(cluster)
assert.equal(await shop.place('free', 0), 0.3)
// #endregion change
