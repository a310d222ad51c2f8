import assert from 'node:assert/strict'
import { Command, type Commit, type Executor } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { type Place, Shop, ShopMachine, upgrade } from './shop.ts'

// #region change
class Clear extends Command {
  static readonly operation = 'clear'
  static readonly since = 2
}

class NewMachine extends ShopMachine {
  override configure(executor: Executor): void {
    super.configure(executor)
    executor.register(Clear, () => this.state.orders.clear())
  }

  protected override place(commit: Commit<Place>): number {
    if (commit.revision >= 2 && commit.operation.price < 10) throw new RangeError('the minimum order is 10')
    return super.place(commit)
  }
}

class NewShop extends Shop {
  static readonly revision = 2
  static override stateMachine = () => new NewMachine()

  clear(): Promise<void> {
    return this.submit(new Clear())
  }
}

await using cluster = await TestCluster.open({ resources: [Shop] })
const client = await cluster.client()
const shop = await client.create('/shop', NewShop)

for (const id of cluster.members) {
  await cluster.update(id, [NewShop])
  await cluster.until(shop.place(`small ${id}`, 5)) // the old rule still applies
  await assert.rejects(shop.clear(), { code: 'COPYCAT_UNKNOWN_OPERATION', outcome: 'not-applied' })
}
await upgrade(cluster)
await assert.rejects(shop.place('too small', 5), /the minimum order is 10/)
await shop.clear()
// #endregion change
