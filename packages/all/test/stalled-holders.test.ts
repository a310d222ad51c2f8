// @module-tag lengthy
import { TestCluster } from '@copycat/testing'
import { expect, it } from 'vitest'
import { DistributedLeaderElection, DistributedLock } from '../src/index.ts'

it.each(['lock', 'leadership'])(
  'a %s survives a stall of three seconds, whenever that begins',
  { tags: 'heavy' },
  async (kind) => {
    await using cluster = await TestCluster.open({ resources: [DistributedLock, DistributedLeaderElection] })
    const client = await cluster.client()
    const lock = await client.create('/lock', DistributedLock)
    const election = await client.create('/election', DistributedLeaderElection)
    const { signal } = kind === 'lock' ? await lock.lock() : await election.campaign()

    for (let millis = 1_000; millis <= 1_650; millis += 65) {
      await cluster.advance(millis)
      cluster.pause(client)
      await cluster.advance(3_000)
      cluster.resume(client)
    }
    await cluster.advance(1_000)

    expect(signal.aborted).toBe(false)
  },
)
