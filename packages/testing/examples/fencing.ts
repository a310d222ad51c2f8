// Shows why fencing tokens are needed. A process is paused, and another one gets its lock or leadership. When the first process
// continues, its writes are refused.

import { DistributedLeaderElection, DistributedLock } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'
import assert from 'node:assert/strict'

/**
 * A system outside of the cluster. It knows nothing of locks. It only refuses tokens that are lower than the highest one so far.
 */
class FencedStore {
  readonly lines: string[] = []
  private highest = 0

  write(line: string, token: number): void {
    if (token < this.highest) throw new Error(`token ${token} is lower than ${this.highest}`)
    this.highest = token
    this.lines.push(line)
  }
}

await using cluster = await TestCluster.open({ resources: [DistributedLock, DistributedLeaderElection] })
const ada = await cluster.client()
const bob = await cluster.client()

// A lock.
const file = new FencedStore()
const lockOfAda = await ada.create('/lock', DistributedLock)
const handle = await lockOfAda.lock()
const tokenOfAda = handle.token
file.write('ada', tokenOfAda)

const lockOfBob = await bob.create('/lock', DistributedLock)
const waiting = lockOfBob.lock()

cluster.pause(ada) // Like SIGSTOP, a debugger, or closing a laptop.
const next = await cluster.until(waiting) // The session of ada ends, and bob gets the lock.
file.write('bob', next.token)
cluster.resume(ada)

// The handle of ada is over: its token throws, and its signal has fired.
assert.throws(() => file.write('ada again', handle.token), { code: 'COPYCAT_LOCK_LOST' })
assert(handle.signal.aborted)

// A write that has read the token before the pause is still on its way. The store refuses it.
assert.throws(() => file.write('ada in flight', tokenOfAda), { message: `token ${tokenOfAda} is lower than ${next.token}` })
assert.deepEqual(file.lines, ['ada', 'bob'])

// The same with an election: the epoch is the fencing token.
const decrees = new FencedStore()
const electionOfBob = await bob.create('/leader', DistributedLeaderElection)
const leadership = await cluster.until(electionOfBob.campaign())
const epochOfBob = leadership.epoch
decrees.write('bob', epochOfBob)

const eve = await cluster.client()
const electionOfEve = await eve.create('/leader', DistributedLeaderElection)
const standing = electionOfEve.campaign()

cluster.pause(bob)
const later = await cluster.until(standing)
decrees.write('eve', later.epoch)
cluster.resume(bob)

assert.throws(() => decrees.write('bob again', leadership.epoch), { code: 'COPYCAT_LOCK_LOST' })
assert(leadership.signal.aborted)
assert.throws(() => decrees.write('bob in flight', epochOfBob), { message: `token ${epochOfBob} is lower than ${later.epoch}` })
assert.deepEqual(decrees.lines, ['bob', 'eve'])
