import assert from 'node:assert/strict'
import { DistributedQueue } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedQueue] })
const copycat = await cluster.client()
const worker = await cluster.client()

// #region take
const previews = await copycat.create('/previews', DistributedQueue<string>)
await previews.add('cat.jpg')
await previews.add('dog.jpg')

// In another process:
const wanted = await worker.create('/previews', DistributedQueue<string>)
const first = await wanted.take()
console.log(first) // cat.jpg
// #endregion take

assert.equal(first, 'cat.jpg')
assert.equal(await previews.size(), 1)
