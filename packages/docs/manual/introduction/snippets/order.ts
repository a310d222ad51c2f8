import assert from 'node:assert/strict'
import { DistributedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedMap] })
const copycat = await cluster.client()

// #region await
const stock = await copycat.create('/stock', DistributedMap<string, number>)
await stock.set('apples', 3)
console.log(await stock.get('apples')) // 3
// #endregion await

// #region together
const [, , apples] = await Promise.all([stock.set('apples', 4), stock.set('apples', 5), stock.get('apples')])
console.log(apples) // 5
// #endregion together

assert.equal(apples, 5)
