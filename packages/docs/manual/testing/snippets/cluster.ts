import assert from 'node:assert/strict'
import { DistributedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'
import { announce, countInstances } from './presence.ts'

// #region open
const cluster = await TestCluster.open({ size: 3, resources: [DistributedMap] })
const ada = await cluster.client()
const bob = await cluster.client()
await announce(ada, 'ada')
await announce(bob, 'bob')
assert.equal(await countInstances(bob), 2)
// #endregion open

// #region kill
// Ada's session expires after 5 seconds, which removes her entry.
await cluster.kill(ada)
assert.equal(await countInstances(bob), 2)

await cluster.advance(6_000)
assert.equal(await countInstances(bob), 1)
// #endregion kill

// #region leader
// The remaining members elect a new leader.
const leader = await cluster.leader()
await cluster.kill(leader)
assert.equal(await cluster.until(countInstances(bob)), 1)

await cluster.restart(leader)
// #endregion leader

// #region partition
// Without a majority, the call fails rather than returning stale data.
cluster.partition([1], [2], [3])
const count = cluster.until(countInstances(bob))
await assert.rejects(count, { code: 'COPYCAT_TIMEOUT' })

cluster.heal()
assert.equal(await cluster.until(countInstances(bob)), 1)
// #endregion partition

await cluster.close()
