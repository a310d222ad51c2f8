import assert from 'node:assert/strict'
import { DistributedLock } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedLock] })
const [copycat, other] = [await cluster.client(), await cluster.client()]
const steps: string[] = []

// #region lock
const lock = await copycat.create('/invoices/lock', DistributedLock)
{
  await using handle = await lock.lock()
  steps.push(`invoices are written under token ${handle.token}`)
}
// #endregion lock

// #region with-lock
await lock.withLock(({ token }) => {
  steps.push(`reminders are sent under token ${token}`)
})
// #endregion with-lock
assert.equal(steps.length, 2)

// #region fence
let highest = 0
function write(line: string, token: number): void {
  if (token < highest) throw new Error('another process has the lock')
  highest = token
  steps.push(line)
}
// #endregion fence

const handle = await lock.lock()
const token = handle.token
const waiting = (await other.create('/invoices/lock', DistributedLock)).lock()
cluster.pause(copycat)
const next = await cluster.until(waiting)
write('the new holder writes', next.token)
cluster.resume(copycat)
await cluster.advance(0)
assert.equal(handle.signal.aborted, true)
assert.throws(() => write('the old holder writes', token), /another process/)
