import { Command, type Commit, type Executor, Query, Resource, StateMachine, VersionedMap } from '@copycat/all'
import type { TestCluster } from '@copycat/testing'

// #region shop
export interface Order {
  readonly price: number
  readonly note?: string
  readonly cents?: number
}

/** Places an order. Returns the shop's revenue. */
export class Place extends Command<number> {
  static readonly operation = 'place'
  readonly id: string
  readonly price: number
  /** Only newer clients send this. */
  readonly note: string | undefined

  constructor(id: string, price: number, note?: string) {
    super()
    this.id = id
    this.price = price
    this.note = note
  }
}

class List extends Query<Record<string, Order>> {
  static readonly operation = 'list'
}

export class ShopMachine extends StateMachine {
  protected readonly state: { orders: VersionedMap<Order>; revenue: number } = { orders: new VersionedMap(), revenue: 0 }

  configure(executor: Executor): void {
    executor.register(Place, (commit) => this.place(commit))
    executor.register(List, () => Object.fromEntries(this.state.orders))
  }

  protected place({ operation: { id, price } }: Commit<Place>): number {
    this.state.orders.set(id, { price })
    return (this.state.revenue += price)
  }
}

export class Shop extends Resource {
  static readonly type = 'shop'
  static stateMachine = (): StateMachine => new ShopMachine()

  place(id: string, price: number, note?: string): Promise<number> {
    return this.submit(new Place(id, price, note))
  }

  list(): Promise<Record<string, Order>> {
    return this.submit(new List())
  }
}

/** The test equivalent of `copycat upgrade`. */
export async function upgrade(cluster: TestCluster): Promise<void> {
  const leader = cluster.replica(await cluster.leader())
  await cluster.until(leader.server.cluster.upgrade())
}
// #endregion shop
