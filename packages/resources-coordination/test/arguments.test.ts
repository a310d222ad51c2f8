import { describeSlips } from '@copycat/resource-manager/test/options'
import { oneClient } from '@copycat/resource-manager/test/worlds'
import { expect, it } from 'vitest'
import { DistributedLeaderElection, DistributedLock, DistributedReadWriteLock, DistributedSemaphore } from '../src/index.ts'

const callback = (): void => {}

describeSlips(DistributedLeaderElection, [
  ['isLeader', [], 'isLeader(leadership.epoch)'],
  ['isLeader', [{ epoch: 1 }], 'isLeader(leadership.epoch)'],
  ['campaign', [{}, callback], 'onElection('],
])

describeSlips(DistributedLock, [
  ['tryLock', [500], 'the options argument of tryLock()'],
  ['lock', [{}, callback], 'withLock('],
])

describeSlips(DistributedReadWriteLock, [['writeLock', [{}, callback], 'too many arguments']])

describeSlips(DistributedSemaphore, [
  ['tryAcquire', [1, 500], 'the options argument of tryAcquire()'],
  ['acquire', [1, {}, callback], 'too many arguments'],
])

it('tryLock does not wait for a default timeout', async () => {
  const { resource } = await oneClient(DistributedLock)
  const lock = resource.withOptions({ timeout: 5_000 })
  await lock.lock()

  expect(await lock.tryLock()).toBeUndefined()
  expect(await lock.tryLock({ timeout: 0 })).toBeUndefined()
})
