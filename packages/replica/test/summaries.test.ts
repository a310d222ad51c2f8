import { AdminClient } from '@copycat/client'
import { DistributedMap, DistributedQueue } from '@copycat/resources-collections'
import {
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLock,
  DistributedSemaphore,
} from '@copycat/resources-coordination'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { CopycatReplica } from '../src/index.ts'

it('an operator sees what is in resources, who holds them and how many wait', async () => {
  const network = new LocalNetwork()
  const members = [{ id: 1, host: 'member', port: 5001 }]
  const transport = new LocalTransport({ network, logger: silentLogger })
  await using replica = await CopycatReplica.open({
    memberId: 1,
    name: 'web-1',
    members,
    transport,
    storage: new Storage({ level: 'MEMORY' }),
    resources: [
      DistributedBarrier,
      DistributedCountDownLatch,
      DistributedGroup,
      DistributedLock,
      DistributedSemaphore,
      DistributedMap,
      DistributedQueue,
    ],
    logger: silentLogger,
  })

  await using admin = new AdminClient({ members, transport: new LocalTransport({ network, logger: silentLogger }) })
  const { id } = replica.session
  const began = Date.now()

  const lately = expect.toSatisfy((time: number) => Math.abs(time - began) < 60_000) as unknown
  const origin = { name: 'web-1', account: expect.stringMatching(/^@/) as unknown, address: 'member 1', startedAt: lately }
  const user = (role: string): object => ({ role, session: id, origin })
  const dated = (role: string): object => ({ ...user(role), since: lately })
  const map = await replica.create('/map', DistributedMap<string, number>)

  await map.set('one', 1)
  await map.onChange(() => undefined)

  const queue = await replica.create('/queue', DistributedQueue<number>)
  await queue.add(1)
  await queue.add(2)
  await queue.add(3)
  await queue.take()

  const lock = await replica.create('/lock', DistributedLock)
  await lock.lock()

  const leaving = new AbortController()
  const waiting = expect(lock.lock({ signal: leaving.signal })).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
  const semaphore = await replica.create('/semaphore', DistributedSemaphore)
  await semaphore.initialize(3)
  await semaphore.acquire(2)

  const group = await replica.create('/group', DistributedGroup<string>)
  await group.join('me')

  const latch = await replica.create('/latch', DistributedCountDownLatch)
  await latch.trySetCount(2)
  const barrier = await replica.create('/barrier', DistributedBarrier)
  await barrier.initialize(4)

  await expect
    .poll(() => admin.resources())
    .toEqual([
      { path: '/barrier', type: 'barrier', counts: { parties: 4, waiting: 0 } },
      { path: '/group', type: 'group', counts: { members: 1 }, users: [user('member')] },
      { path: '/latch', type: 'count-down-latch', counts: { count: 2, waiting: 0 } },
      { path: '/lock', type: 'lock', counts: { held: 1, waiting: 1 }, users: [dated('holder'), dated('waiter')] },
      { path: '/map', type: 'map', counts: { entries: 1, watchers: 1 }, users: [user('watcher')] },
      { path: '/queue', type: 'queue', counts: { ready: 2, waiting: 0 }, users: [] },
      { path: '/semaphore', type: 'semaphore', counts: { held: 1, waiting: 0 }, users: [dated('holder')] },
    ])
  expect((await admin.resources({ prefix: '/l', after: '/latch', limit: 1 })).map(({ path }) => path)).toEqual(['/lock'])
  await expect(admin.resources({ limit: 0 })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })

  leaving.abort()
  await waiting
})
