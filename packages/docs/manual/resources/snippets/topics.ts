import assert from 'node:assert/strict'
import { DistributedTopic } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedTopic] })
const copycat = await cluster.client()
const other = await cluster.client()
const heard: string[] = []

// #region topic
const news = await copycat.create('/news', DistributedTopic<string>)
const listener = await news.onMessage((message) => heard.push(message))

// In another process:
const publisher = await other.create('/news', DistributedTopic<string>)
await publisher.publish('prices changed')
// #endregion topic

await cluster.advance(10)
assert.deepEqual(heard, ['prices changed'])
listener.close()
