import assert from 'node:assert/strict'
import { DistributedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedMap] })
const copycat = await cluster.client()
const other = await cluster.client()

// #region modes
const workers = await copycat.create('/workers', DistributedMap<string, string>)
await workers.set('worker-1', '10.0.0.7:8080', { persistence: 'EPHEMERAL' })
await workers.set('maintenance', 'back in a minute', { ttl: 60_000 })
await workers.set('region', 'eu-west')
// #endregion modes

const seen = (await other.get('/workers', DistributedMap<string, string>))!
assert.equal(await seen.size(), 3)

await copycat.close()
assert.equal(await seen.get('worker-1'), undefined)
assert.equal(await seen.get('maintenance'), 'back in a minute')

await cluster.advance(61_000)
for await (const key of seen.keys()) assert.equal(key, 'region')
assert.equal(await seen.size(), 1)
