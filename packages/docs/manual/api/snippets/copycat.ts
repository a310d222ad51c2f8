import assert from 'node:assert/strict'
import type { Copycat } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'

// #region use
async function rename(copycat: Copycat, id: number, name: string): Promise<void> {
  const names = await copycat.create('/names', DistributedMap<number, string>)
  await names.set(id, name)
}
// #endregion use

await using cluster = await TestCluster.open({ resources: [DistributedMap] })
const replica = cluster.replica(1)
const client = await cluster.client()
await rename(replica, 1, 'Ada')
await rename(client, 2, 'Grace')

const names = await client.get('/names', DistributedMap<number, string>)
assert.deepEqual([await names?.get(1), await names?.get(2)], ['Ada', 'Grace'])
assert.deepEqual(await client.keys('/na'), ['/names'])
assert.equal(await client.delete('/names'), true)
await assert.rejects(names!.get(1), { code: 'COPYCAT_RESOURCE_DELETED' })
assert.equal(await client.get('/names', DistributedMap), undefined)
