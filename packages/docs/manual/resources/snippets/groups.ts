import assert from 'node:assert/strict'
import { DistributedCountDownLatch, DistributedGroup } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedGroup, DistributedCountDownLatch] })
const copycat = await cluster.client()

// #region group
const workers = await copycat.create('/workers', DistributedGroup<{ address: string }>)
const membership = await workers.join({ address: '10.0.0.7:8080' })
for (const { metadata } of await workers.members()) console.log(metadata.address) // 10.0.0.7:8080
// #endregion group
assert.equal((await workers.members()).length, 1)
await membership.leave()

// #region latch
const ready = await copycat.create('/ready', DistributedCountDownLatch)
await ready.trySetCount(2)

const opened = ready.await()
await ready.countDown() // in one process
await ready.countDown() // in another process
await opened
// #endregion latch
assert.equal(await ready.getCount(), 0)
