import assert from 'node:assert/strict'
import { DistributedSortedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedSortedMap] })
const copycat = await cluster.client()

// #region flags
const settings = await copycat.create('/settings', DistributedSortedMap<boolean>)
await using flags = await settings.local({ prefix: 'flags/' })
flags.onChange(({ key, value }) => console.log(key, 'is now', value))

await settings.set('flags/new checkout', true)
console.log(flags.get('flags/new checkout')) // true, with no await and no network request
// #endregion flags
assert.equal(flags.get('flags/new checkout'), true)
