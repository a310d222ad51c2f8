// An outbox: an order and the job that confirms it are stored in one step. So no order stays without its mail when the process
// dies in between, and no mail tells of an order that was not stored.
import { type Copycat, DistributedJobQueue, DistributedMap } from '@copycat/all'

export interface Order {
  readonly id: string
  readonly email: string
}

/**
 * Returns a function that places an order, once for each id. Call this on each instance.
 * @param confirm runs at least once for each order. Give the mail server the id, so that it can leave out a repetition.
 */
export async function openShop(
  copycat: Copycat,
  confirm: (order: Order) => Promise<void>,
): Promise<(order: Order) => Promise<void>> {
  const orders = await copycat.create('/orders', DistributedMap<string, Order>)
  const outbox = await copycat.create('/outbox', DistributedJobQueue<Order>)
  await outbox.work((job) => confirm(job.data), { concurrency: 10 })

  return (order) =>
    copycat.transaction(async (t) => {
      if (await t.on(orders).has(order.id)) return

      t.on(orders).set(order.id, order)
      t.on(outbox).add(order)
    })
}
