import assert from 'node:assert/strict'
import { DistributedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedMap] })
const copycat = await cluster.client()

// #region levels
const seats = await copycat.create('/seats', DistributedMap<string, string>)
await seats.set('12A', 'Ada')
const owner = await seats.get('12A') // up to date
const sold = await seats.size({ consistency: 'SERIALIZABLE' }) // may be slightly stale

// The same map, with a different default for reads:
const statistics = seats.withOptions({ consistency: 'SERIALIZABLE' })
console.log(owner, sold, await statistics.isEmpty()) // Ada 1 false
// #endregion levels

assert.equal(owner, 'Ada')
assert.equal(sold, 1)
