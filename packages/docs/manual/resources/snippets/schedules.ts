import assert from 'node:assert/strict'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedJobQueue] })
const done: string[] = []
const runChore = (chore: string): void => void done.push(chore)

for (const copycat of [await cluster.client(), await cluster.client()]) {
  // #region schedule
  const chores = await copycat.create('/chores', DistributedJobQueue<string>)
  await chores.schedule('report', { cron: '0 3 * * 1-5', timeZone: 'Europe/Lisbon' }, 'send the report')
  await chores.schedule('sweep', { every: 60_000 }, 'remove old carts', { attempts: 1, attemptTimeout: 50_000 })
  await chores.work(({ data }) => runChore(data))
  // #endregion schedule
}

await cluster.advance(120_000)
assert.equal(done.filter((chore) => chore === 'remove old carts').length, 2)
const chores = await cluster.replica(1).create('/chores', DistributedJobQueue<string>)

// #region list
for (const { name, next, skipped } of await chores.schedules()) console.log(name, new Date(next), skipped)
await chores.unschedule('sweep')
// #endregion list
assert.deepEqual(
  (await chores.schedules()).map(({ name }) => name),
  ['report'],
)
