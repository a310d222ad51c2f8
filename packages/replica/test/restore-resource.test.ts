// @module-tag heavy
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Resource, ResourceType } from '@copycat/core'
import { DistributedAtomicLong, DistributedAtomicValue, DistributedIdGenerator } from '@copycat/resources-atomic'
import {
  DistributedMap,
  DistributedMultiMap,
  DistributedQueue,
  DistributedSet,
  DistributedSortedMap,
} from '@copycat/resources-collections'
import { Storage } from '@copycat/storage'
import { LocalTransport } from '@copycat/transport-local'
import { silentLogger, SystemContext } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { CopycatReplica, restoreResource, type RestoreResourceOptions } from '../src/index.ts'

const resources = [
  DistributedAtomicLong,
  DistributedAtomicValue,
  DistributedIdGenerator,
  DistributedMap,
  DistributedMultiMap,
  DistributedQueue,
  DistributedSet,
  DistributedSortedMap,
]

const hour = 3_600_000

async function open() {
  const folder = await mkdtemp(join(tmpdir(), 'copycat-restore-'))
  const replica = await CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: 'member', port: 5001 }],
    transport: new LocalTransport({ logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources,
    logger: silentLogger,
  })
  onTestFinished(async () => {
    await replica.close()
    await removeFolder(folder)
  })

  const file = join(folder, 'backup')
  const restore = (path: string, options?: Partial<RestoreResourceOptions>) =>
    restoreResource(replica, { file, path, resources, ...options })
  const backup = () => replica.server.cluster.backup(file)

  /** Takes a backup, restores one of its resources at another path, and returns that copy. */
  async function restoreCopy<R extends Resource>(path: string, type: ResourceType<R>): Promise<R> {
    await backup()
    await restore(path, { to: `/new${path}` })
    return (await replica.get(`/new${path}`, type))!
  }

  return { replica, restore, backup, restoreCopy }
}

async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = []
  for await (const item of items) found.push(item)
  return found
}

describe('restoreResource', () => {
  it('restores maps in their order', async () => {
    const { replica, restoreCopy } = await open()
    const entries = Array.from({ length: 700 }, (_, at) => [700 - at, { at }] as const)
    const map = await replica.create('/map', DistributedMap)
    await map.setAll(entries)
    const sortedMap = await replica.create('/sorted', DistributedSortedMap)
    await sortedMap.set('a', 1)

    const restoredMap = await restoreCopy('/map', DistributedMap)
    const restoredSortedMap = await restoreCopy('/sorted', DistributedSortedMap)

    expect(await collect(restoredMap)).toEqual(entries)
    expect(await collect(restoredSortedMap)).toEqual([['a', 1]])
  })

  it('restores multimaps and sets', async () => {
    const { replica, restoreCopy } = await open()
    const multiMap = await replica.create('/multi', DistributedMultiMap)
    await multiMap.replaceValues('a', [1, 2])
    const set = await replica.create('/set', DistributedSet)
    await set.add('a')

    const restoredMultiMap = await restoreCopy('/multi', DistributedMultiMap)
    const restoredSet = await restoreCopy('/set', DistributedSet)

    expect(await restoredMultiMap.get('a')).toEqual([1, 2])
    expect(await collect(restoredSet)).toEqual(['a'])
  })

  it('restores atomic values and counters', async () => {
    const { replica, restoreCopy } = await open()
    const value = await replica.create('/value', DistributedAtomicValue)
    await value.set('a')
    const counter = await replica.create('/long', DistributedAtomicLong)
    await counter.set(7n)

    const restoredValue = await restoreCopy('/value', DistributedAtomicValue)
    const restoredCounter = await restoreCopy('/long', DistributedAtomicLong)

    expect(await restoredValue.get()).toBe('a')
    expect(await restoredCounter.get()).toBe(7n)
  })

  it('restores the remaining items of a queue in their order', async () => {
    const { replica, restoreCopy } = await open()
    const queue = await replica.create('/queue', DistributedQueue<string>)
    for (const item of ['polled', 'first', 'second']) await queue.add(item)
    await queue.poll()

    const restored = await restoreCopy('/queue', DistributedQueue<string>)

    expect(await restored.poll()).toBe('first')
    expect(await restored.poll()).toBe('second')
    expect(await restored.poll()).toBeUndefined()
  })

  it('skips expired and ephemeral values, and keeps the expiry times of the others', { tags: 'heavy' }, async () => {
    const { replica, restore, backup } = await open()
    const map = await replica.create('/map', DistributedMap<string, number>)
    await map.set('lasting', 1)
    await map.set('expired', 1, { ttl: hour / 2 })
    await map.set('ephemeral', 1, { persistence: 'EPHEMERAL' })

    const startedAt = Date.now()
    await map.set('expiring', 1, { ttl: hour + 1_500 })
    await backup()
    await replica.delete('/map')

    // An hour later, only 'lasting' and 'expiring' are restored, and the latter has 1.5 s left.
    const context = Object.assign(new SystemContext(), { wall: () => startedAt + hour })
    expect(await restore('/map', { context })).toMatchObject({ type: 'map', commands: 2 })

    const restored = (await replica.get('/map', DistributedMap))!
    await expect.poll(() => collect(restored.keys()), { timeout: 10_000 }).toEqual(['lasting'])
  })

  it('adds to a resource only if asked to, keeps newer values, and needs no other type of the backup', async () => {
    const { replica, restore, backup } = await open()
    const set = await replica.create('/before', DistributedSet)
    await set.add('x'.repeat(200_000))
    const map = await replica.create('/map', DistributedMap<string, string>)
    await map.setAll(Object.entries({ a: 'old', b: 'old' }))
    await replica.create('/ids', DistributedIdGenerator)
    await backup()

    await map.clear()
    await map.set('a', 'new')
    await expect(restore('/map')).rejects.toThrow("'/map' already exists: pass merge: true")
    expect(await replica.keys()).toEqual(['/before', '/ids', '/map'])

    await restore('/map', { merge: true, resources: [DistributedMap] })
    expect(Object.fromEntries(await collect(map))).toEqual({ a: 'new', b: 'old' })
  })

  it('does not send the last command, which may declare the resource complete, if an earlier one fails', async () => {
    const { replica, restore, backup } = await open()
    const map = await replica.create('/map', DistributedMap<string, string>)
    await map.setAll(Object.entries({ first: '', tooLarge: 'x'.repeat(200_000), last: '' }))
    await backup()
    await replica.server.cluster.setLimits({ maxEntrySize: 128 * 1024 })

    await expect(restore('/map', { to: '/new' })).rejects.toMatchObject({ outcome: 'not-applied' })

    const restored = await replica.create('/new', DistributedMap)
    expect(await collect(restored.keys())).toEqual(['first'])
  })

  it('refuses a path that the backup lacks, and a resource that cannot be restored on its own', async () => {
    const { replica, restore, backup } = await open()
    await replica.create('/ids', DistributedIdGenerator)
    await backup()

    await expect(restore('/nothing')).rejects.toThrow("the backup has no resource at '/nothing'")
    await expect(restore('/ids', { to: '/other' })).rejects.toThrow('that can be restored on its own')
    expect(await replica.keys()).toEqual(['/ids'])
  })
})
