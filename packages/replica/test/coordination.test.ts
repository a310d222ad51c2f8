// @module-tag heavy
import { CopycatClient } from '@copycat/core'
import { DistributedLeaderElection, DistributedLock, DistributedTopic } from '@copycat/resources-coordination'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { describe, expect, it, onTestFinished } from 'vitest'
import { CopycatReplica } from '../src/index.ts'

async function openThreeReplicas(): Promise<CopycatReplica[]> {
  const network = new LocalNetwork()
  const members = [1, 2, 3].map((id) => ({ id, host: `server-${id}`, port: 5001 }))
  const replicas = await Promise.all(
    members.map(({ id }) =>
      CopycatReplica.open({
        memberId: id,
        logger: {},
        members,
        transport: new LocalTransport({ network }),
        storage: new Storage({ level: 'MEMORY' }),
        resources: [DistributedLock, DistributedLeaderElection, DistributedTopic],
      }),
    ),
  )
  onTestFinished(async () => {
    await Promise.all(replicas.map((replica) => replica.close()))
  })

  return replicas
}

describe('coordination on a real cluster', () => {
  it('passes a lock from replica to replica', async () => {
    const replicas = await openThreeReplicas()
    const locks = await Promise.all(replicas.map((replica) => replica.create('/lock', DistributedLock)))

    const first = await locks[0]!.lock()
    const second = locks[1]!.lock()
    expect(await locks[2]!.tryLock()).toBeUndefined()
    expect(await locks[2]!.tryLock({ timeout: 50 })).toBeUndefined()

    await first.release()
    const secondHold = await second
    expect(secondHold.token).toBeGreaterThan(0)

    const third = locks[2]!.lock()
    await secondHold.release()
    const thirdHold = await third
    expect(thirdHold.token).toBeGreaterThan(0)
    expect(secondHold.signal.aborted).toBe(true)
  })

  it('elects a leader that the other replicas know of', { tags: 'heavy' }, async () => {
    const replicas = await openThreeReplicas()
    const elections = await Promise.all(replicas.map((replica) => replica.create('/leader', DistributedLeaderElection)))

    const leadership = await elections[1]!.campaign()

    expect(await elections[0]!.isLeader(leadership.epoch)).toBe(true)
    await leadership.resign()
  })

  it('delivers the messages of other replicas in order', async () => {
    const replicas = await openThreeReplicas()
    const topics = await Promise.all(replicas.map((replica) => replica.create('/news', DistributedTopic<string>)))
    const messages: string[] = []
    await topics[2]!.onMessage((message) => messages.push(message))

    await topics[0]!.publish('one')
    await topics[1]!.publish('two')

    await expect.poll(() => messages).toEqual(['one', 'two'])
  })

  it('leaves a block at once, and sends the release before later calls and before draining ends', async () => {
    const network = new LocalNetwork()
    const members = [{ id: 1, host: 'server', port: 5001 }]
    await using replica = await CopycatReplica.open({
      memberId: 1,
      logger: {},
      members,
      transport: new LocalTransport({ network }),
      storage: new Storage({ level: 'MEMORY' }),
      resources: [DistributedLock],
    })

    await using client = await CopycatClient.open({ members, logger: {}, transport: new LocalTransport({ network }) })
    const own = await client.create('/lock', DistributedLock)
    const other = await replica.create('/lock', DistributedLock)
    let hasTurnEnded = false

    {
      await using handle = await own.lock()
      expect(handle.token).toBeGreaterThan(0)
      setImmediate(() => (hasTurnEnded = true))
    }

    expect(hasTurnEnded).toBe(false)
    {
      await using handle = await own.tryLock()
      expect(handle).toBeDefined()
    }

    await client.drain()
    expect(await other.isLocked()).toBe(false)
  })
})
