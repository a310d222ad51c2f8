import { AdminClient } from '@copycat/client'
import { DistributedMap, DistributedQueue } from '@copycat/resources-collections'
import {
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLock,
  DistributedSemaphore,
} from '@copycat/resources-coordination'
import { LocalNetwork } from '@copycat/transport-local'
import { describe, expect, it, onTestFinished } from 'vitest'
import { CopycatReplica } from '../src/index.ts'
import { replicaOptions, time, transportOn } from './clusters.ts'

const resources = [
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLock,
  DistributedSemaphore,
  DistributedMap,
  DistributedQueue,
]

const recently = expect.toSatisfy((when: number) => Math.abs(when - time().context.wall()) < 60_000) as unknown

/** How often a member measures its memory. A resource has no size before its first measurement. */
const measuringInterval = 1_000

/** A single replica named `web-1`, and an operator's client. Time is virtual, so no measurement happens by surprise. */
async function openReplica() {
  const network = new LocalNetwork()
  const members = [{ id: 1, host: 'member', port: 5001 }]
  const replica = await CopycatReplica.open({ ...replicaOptions(network, members, 1), name: 'web-1', resources })
  onTestFinished(() => replica.close())

  const admin = new AdminClient({ members, transport: transportOn(network), context: time().context })
  onTestFinished(() => admin.close())

  const origin = { name: 'web-1', account: expect.stringMatching(/^@/), address: 'member 1', startedAt: recently }
  return { replica, admin, user: { session: replica.session.id, origin } }
}

describe('the summary that an operator sees', () => {
  it('counts the entries of a map, and names its watchers', async () => {
    const { replica, admin, user } = await openReplica()
    const map = await replica.create('/map', DistributedMap<string, number>)

    await map.set('one', 1)
    await map.onChange(() => undefined)

    const users = [{ ...user, role: 'watcher' }]
    expect(await admin.resources()).toEqual([{ path: '/map', type: 'map', counts: { entries: 1, watchers: 1 }, users }])
  })

  it('counts the items that are left in a queue', async () => {
    const { replica, admin } = await openReplica()
    const queue = await replica.create('/queue', DistributedQueue<number>)

    for (const item of [1, 2, 3]) await queue.add(item)
    await queue.take()

    expect(await admin.resources()).toEqual([{ path: '/queue', type: 'queue', counts: { ready: 2, waiting: 0 }, users: [] }])
  })

  it('says who holds a lock and who waits for it, and since when', async () => {
    const { replica, admin, user } = await openReplica()
    const lock = await replica.create('/lock', DistributedLock)
    const controller = new AbortController()

    await lock.lock()
    const waiting = lock.lock({ signal: controller.signal })
    await time().sleep(1)

    const users = ['holder', 'waiter'].map((role) => ({ ...user, role, since: recently }))
    expect(await admin.resources()).toEqual([{ path: '/lock', type: 'lock', counts: { held: 1, waiting: 1 }, users }])

    controller.abort()
    await expect(waiting).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
  })

  it('counts the holders of a semaphore, and all its permits and the free ones', async () => {
    const { replica, admin, user } = await openReplica()
    const semaphore = await replica.create('/semaphore', DistributedSemaphore)
    await semaphore.initialize(3)

    await semaphore.acquire(2)

    const users = [{ ...user, role: 'holder', since: recently }]
    const counts = { held: 1, waiting: 0, permits: 3, free: 1 }
    expect(await admin.resources()).toEqual([{ path: '/semaphore', type: 'semaphore', counts, users }])
  })

  it('names the members of a group', async () => {
    const { replica, admin, user } = await openReplica()
    const group = await replica.create('/group', DistributedGroup<string>)

    await group.join('me')

    const users = [{ ...user, role: 'member' }]
    expect(await admin.resources()).toEqual([{ path: '/group', type: 'group', counts: { members: 1 }, users }])
  })

  it('shows the count of a latch', async () => {
    const { replica, admin } = await openReplica()
    const latch = await replica.create('/latch', DistributedCountDownLatch)

    await latch.trySetCount(2)

    expect(await admin.resources()).toEqual([{ path: '/latch', type: 'count-down-latch', counts: { count: 2, waiting: 0 } }])
  })

  it('shows the parties of a barrier', async () => {
    const { replica, admin } = await openReplica()
    const barrier = await replica.create('/barrier', DistributedBarrier)

    await barrier.initialize(4)

    expect(await admin.resources()).toEqual([{ path: '/barrier', type: 'barrier', counts: { parties: 4, waiting: 0 } }])
  })

  it('has the size of a resource once the member has measured it', async () => {
    const { replica, admin } = await openReplica()
    const map = await replica.create('/map', DistributedMap<string, string>)
    const value = 'x'.repeat(10_000)
    await map.set('one', value)

    await time().sleep(2 * measuringInterval)

    const [summary] = await admin.resources()
    expect(summary!.sizeBytes).toBeGreaterThan(value.length)
  })
})

describe('the list of summaries', () => {
  it('is sorted by path, and can be read in pages', async () => {
    const { replica, admin } = await openReplica()
    await replica.create('/map', DistributedMap)
    await replica.create('/lock', DistributedLock)
    await replica.create('/latch', DistributedCountDownLatch)
    expect(await admin.resources()).toMatchObject([{ path: '/latch' }, { path: '/lock' }, { path: '/map' }])

    const page = await admin.resources({ prefix: '/l', after: '/latch', limit: 1 })

    expect(page).toMatchObject([{ path: '/lock' }])
  })

  it('rejects a limit of zero', async () => {
    const { admin } = await openReplica()

    await expect(admin.resources({ limit: 0 })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })
})
