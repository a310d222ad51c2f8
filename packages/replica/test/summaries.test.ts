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
import { describe, expect, it, onTestFinished } from 'vitest'
import { CopycatReplica } from '../src/index.ts'

const resources = [
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLock,
  DistributedSemaphore,
  DistributedMap,
  DistributedQueue,
]

const recently = expect.toSatisfy((time: number) => Math.abs(time - Date.now()) < 60_000) as unknown

/** A single replica named `web-1`, and an operator's client. */
async function openReplica() {
  const network = new LocalNetwork()
  const members = [{ id: 1, host: 'member', port: 5001 }]
  const replica = await CopycatReplica.open({
    memberId: 1,
    name: 'web-1',
    members,
    transport: new LocalTransport({ network, logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources,
    logger: silentLogger,
  })
  onTestFinished(() => replica.close())

  const admin = new AdminClient({ members, transport: new LocalTransport({ network, logger: silentLogger }) })
  onTestFinished(() => admin.close())

  /** Leaves out the sizes, which appear whenever the member next measures its memory. */
  const summaries = async () => (await admin.resources()).map(({ sizeBytes, ...summary }) => summary)

  const origin = { name: 'web-1', account: expect.stringMatching(/^@/), address: 'member 1', startedAt: recently }
  return { replica, admin, summaries, user: { session: replica.session.id, origin } }
}

describe('the summary that an operator sees', () => {
  it('counts the entries of a map, and names its watchers', async () => {
    const { replica, summaries, user } = await openReplica()
    const map = await replica.create('/map', DistributedMap<string, number>)

    await map.set('one', 1)
    await map.onChange(() => undefined)

    const users = [{ ...user, role: 'watcher' }]
    await expect.poll(summaries).toEqual([{ path: '/map', type: 'map', counts: { entries: 1, watchers: 1 }, users }])
  })

  it('counts the items that are left in a queue', async () => {
    const { replica, summaries } = await openReplica()
    const queue = await replica.create('/queue', DistributedQueue<number>)

    for (const item of [1, 2, 3]) await queue.add(item)
    await queue.take()

    await expect.poll(summaries).toEqual([{ path: '/queue', type: 'queue', counts: { ready: 2, waiting: 0 }, users: [] }])
  })

  it('says who holds a lock and who waits for it, and since when', async () => {
    const { replica, summaries, user } = await openReplica()
    const lock = await replica.create('/lock', DistributedLock)
    const controller = new AbortController()

    await lock.lock()
    const waiting = lock.lock({ signal: controller.signal })

    const users = ['holder', 'waiter'].map((role) => ({ ...user, role, since: recently }))
    await expect.poll(summaries).toEqual([{ path: '/lock', type: 'lock', counts: { held: 1, waiting: 1 }, users }])

    controller.abort()
    await expect(waiting).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
  })

  it('counts the holders of a semaphore, not their permits', async () => {
    const { replica, summaries, user } = await openReplica()
    const semaphore = await replica.create('/semaphore', DistributedSemaphore)
    await semaphore.initialize(3)

    await semaphore.acquire(2)

    const users = [{ ...user, role: 'holder', since: recently }]
    await expect.poll(summaries).toEqual([{ path: '/semaphore', type: 'semaphore', counts: { held: 1, waiting: 0 }, users }])
  })

  it('names the members of a group', async () => {
    const { replica, summaries, user } = await openReplica()
    const group = await replica.create('/group', DistributedGroup<string>)

    await group.join('me')

    const users = [{ ...user, role: 'member' }]
    await expect.poll(summaries).toEqual([{ path: '/group', type: 'group', counts: { members: 1 }, users }])
  })

  it('shows the count of a latch', async () => {
    const { replica, summaries } = await openReplica()
    const latch = await replica.create('/latch', DistributedCountDownLatch)

    await latch.trySetCount(2)

    await expect.poll(summaries).toEqual([{ path: '/latch', type: 'count-down-latch', counts: { count: 2, waiting: 0 } }])
  })

  it('shows the parties of a barrier', async () => {
    const { replica, summaries } = await openReplica()
    const barrier = await replica.create('/barrier', DistributedBarrier)

    await barrier.initialize(4)

    await expect.poll(summaries).toEqual([{ path: '/barrier', type: 'barrier', counts: { parties: 4, waiting: 0 } }])
  })
})

describe('the list of summaries', () => {
  it('is sorted by path, and can be read in pages', async () => {
    const { replica, admin, summaries } = await openReplica()
    await replica.create('/map', DistributedMap)
    await replica.create('/lock', DistributedLock)
    await replica.create('/latch', DistributedCountDownLatch)
    await expect.poll(summaries).toMatchObject([{ path: '/latch' }, { path: '/lock' }, { path: '/map' }])

    const page = await admin.resources({ prefix: '/l', after: '/latch', limit: 1 })

    expect(page).toMatchObject([{ path: '/lock' }])
  })

  it('rejects a limit of zero', async () => {
    const { admin } = await openReplica()

    await expect(admin.resources({ limit: 0 })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })
})
