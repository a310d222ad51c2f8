import assert from 'node:assert/strict'
import { DistributedMap, DistributedSortedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedMap, DistributedSortedMap] })
const copycat = await cluster.client()

// #region basics
const stock = await copycat.create('/stock', DistributedMap<string, number>)
await stock.set('apples', 3)
await stock.setAll(Object.entries({ pears: 5, plums: 8 }))
console.log(await stock.get('apples')) // 3
for await (const [fruit, count] of stock) console.log(fruit, count)
// #endregion basics

// #region compute
const sell = (fruit: string) => stock.update(fruit, (count = 0) => Math.max(0, count - 1))
await Promise.all([sell('apples'), sell('apples')])
console.log(await stock.get('apples')) // 1
// #endregion compute
assert.equal(await stock.get('apples'), 1)

// #region increment
const logins = await copycat.create('/failed-logins', DistributedMap<string, number>)
console.log(await logins.increment('ada', 1, { ttl: 60_000 })) // 1
console.log(await logins.increment('ada', 1, { ttl: 60_000 })) // 2
// #endregion increment
assert.equal(await logins.get('ada'), 2)

// #region watch
const seen: string[] = []
for await (const change of stock.watch({ initial: true })) {
  if (change.type === 'gap') continue
  seen.push(`${change.key}: ${change.value}`)
  if (seen.length === 3) break
}
// #endregion watch
assert.deepEqual(seen, ['apples: 1', 'pears: 5', 'plums: 8'])

// #region sorted
const visits = await copycat.create('/visits', DistributedSortedMap<number>)
await visits.setAll(Object.entries({ 'ada/2026-01': 4, 'ada/2026-02': 7, 'bob/2026-01': 1 }))
for await (const latest of visits.values({ prefix: 'ada/', reverse: true, limit: 1 })) console.log(latest) // 7
await visits.clear({ prefix: 'ada/' })
// #endregion sorted
assert.equal(await visits.size(), 1)
