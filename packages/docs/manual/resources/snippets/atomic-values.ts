import assert from 'node:assert/strict'
import { DistributedAtomicLong, DistributedAtomicValue, DistributedIdGenerator } from '@copycat/resources-atomic'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({
  resources: [DistributedAtomicLong, DistributedAtomicValue, DistributedIdGenerator],
})
const copycat = await cluster.client()

// #region value
const release = await copycat.create('/release', DistributedAtomicValue<string>)
await release.set('1.4')
console.log(await release.compareAndSet('1.3', '1.5')) // false, because the value is 1.4
await release.update((version = '1.0') => `${version}.1`)
console.log(await release.get()) // 1.4.1
// #endregion value
assert.equal(await release.get(), '1.4.1')

// #region long
const visits = await copycat.create('/visits', DistributedAtomicLong)
console.log(await visits.increment(), await visits.increment(10)) // 1n 11n
// #endregion long
assert.equal(await visits.get(), 11n)

// #region ids
const ids = await copycat.create('/order-ids', DistributedIdGenerator)
const first = await ids.nextId()
const second = await ids.nextId()
// #endregion ids
assert(second > first)
