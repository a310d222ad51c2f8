import { createFixture, type ResourceFixture } from '@copycat/resource-manager/testing'
import { oneClient, settled, twoClients } from '@copycat/resource-manager/test/worlds'
import { memoryOf } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { DistributedLock } from '../src/index.ts'
import { behavesAsAList, keyedLock } from './permit-model.ts'

function times<T>(count: number, call: (at: number) => Promise<T>): Promise<T[]> {
  return Promise.all(Array.from({ length: count }, (_, at) => call(at)))
}

/** The size of the server's snapshot, and the memory of all that the clients and the server refer to. */
function footprintOf(fixture: ResourceFixture<DistributedLock>): { snapshot: number; memory: number } {
  const snapshot = [...fixture.cluster.runtime.snapshot()].reduce((sum, chunk) => sum + chunk.length, 0)
  return { snapshot, memory: memoryOf(fixture) }
}

async function expectNothingLeft(use: (fixture: ResourceFixture<DistributedLock>) => Promise<void>): Promise<void> {
  const fixture = await createFixture(DistributedLock)

  for (const { resource } of fixture.parties) {
    const firstHold = await resource.forKey('first').lock()
    await firstHold.release()
  }

  const before = footprintOf(fixture)
  await use(fixture)
  await settled()
  const after = footprintOf(fixture)

  // Counters, such as the sequence number of timers, may have grown by a few bytes.
  expect(after.snapshot).toBeLessThan(before.snapshot + 16)
  expect(after.memory).toBeLessThan(before.memory + 2_000)
}

describe('the list of users', () => {
  async function openLines() {
    const { cluster, parties } = await createFixture(DistributedLock, 3)
    const [first, second, third] = parties.map(({ resource }) => resource)
    await first!.lock()
    await first!.forKey('quiet').lock()
    await second!.forKey('bücher').lock()
    for (const lock of [third!, first!]) void lock.forKey('bücher').lock()
    await settled()

    const list = (page: object) => cluster.runtime.listUsers!('/it', { key: undefined, offset: 0, limit: 9, ...page })
    return { list, sessions: parties.map(({ client }) => client.session) }
  }

  it('has the holder and the line of each key, beginning with the keys that are waited for', async () => {
    const { list, sessions } = await openLines()
    const since = expect.any(Number)

    expect(list({})).toEqual([
      { key: 'bücher', role: 'holder', session: sessions[1], since },
      { key: 'bücher', role: 'waiter', place: 1, session: sessions[2], since },
      { key: 'bücher', role: 'waiter', place: 2, session: sessions[0], since },
      { role: 'holder', session: sessions[0], since },
      { key: 'quiet', role: 'holder', session: sessions[0], since },
    ])
  })

  it('is read by page or by key', async () => {
    const { list } = await openLines()

    expect(list({ offset: 2, limit: 1 })).toMatchObject([{ key: 'bücher', place: 2 }])
    expect(list({ key: 'quiet' })).toMatchObject([{ key: 'quiet', role: 'holder' }])
    expect(list({ key: 'free' })).toEqual([])
  })
})

describe('the lock of a key', () => {
  it('is granted in the order of the requests, with aborted calls and lost sessions', () => behavesAsAList(keyedLock))

  it('names its key in a timeout', async () => {
    const { cluster, resource } = await oneClient(DistributedLock)
    const lock = resource.forKey('order-17').withOptions({})
    await lock.lock()

    const waiting = lock.withLock(() => undefined, { timeout: 100 })
    await settled()
    cluster.advance(100)

    await expect(waiting).rejects.toThrow('lock of key "order-17" on /it: the request is still waiting')
  })

  it('can be held beside any other key and the lock without a key', async () => {
    const { one, other } = await twoClients(DistributedLock)
    const keys = ['a', 'b', '', '\ud800', '\ud801', 'é'.repeat(20_000)]
    await one.resource.lock()

    for (const key of keys) expect(await one.resource.forKey(key).tryLock()).toBeDefined()
    for (const key of keys) expect(await other.resource.forKey(key).tryLock()).toBeUndefined()
  })

  it('refuses a key of more than 128 KiB', async () => {
    const { resource } = await oneClient(DistributedLock)

    expect(await resource.forKey('k'.repeat(131_000)).tryLock()).toBeDefined()
    expect(() => resource.forKey('é'.repeat(66_000))).toThrow('the limit is 131072')
  })

  it('has its own holders and waiters', async () => {
    const { one, other } = await twoClients(DistributedLock)
    const holdOfPlain = await one.resource.lock()
    const holdOfA = await one.resource.forKey('a').lock()
    const holdOfB = await one.resource.forKey('b').lock()
    await one.resource.forKey('').lock()
    const a = other.resource.forKey('a')
    const b = other.resource.forKey('b')
    const next = a.lock()

    await holdOfPlain.release()
    await holdOfB.release()
    expect(await a.isLocked()).toBe(true)
    expect(await b.isLocked()).toBe(false)
    expect(await other.resource.isLocked()).toBe(false)

    expect(await a.waiting()).toBe(1)
    expect(await b.waiting()).toBe(0)
    expect(await other.resource.waiting()).toBe(0)
    expect(await a.holders()).toEqual([{ token: holdOfA.token, session: one.client.session }])
    expect(await b.holders()).toEqual([])

    await holdOfA.release()
    const nextHold = await next
    await nextHold.release()
    expect(await a.isLocked()).toBe(false)
  })

  it('has rising tokens although the key is forgotten in between', async () => {
    const { resource } = await oneClient(DistributedLock)
    const first = await resource.forKey('a').withLock(({ token }) => token)

    expect(await resource.forKey('a').withLock(({ token }) => token)).toBeGreaterThan(first)
  })

  it('keeps its key and its default options, in whichever order they are set', async () => {
    const { resource } = await oneClient(DistributedLock)
    await resource.forKey('a').withOptions({ timeout: 100 }).lock()
    expect(await resource.forKey('a').isLocked()).toBe(true)
    expect(await resource.isLocked()).toBe(false)

    const aborted = resource.withOptions({ signal: AbortSignal.abort() })
    await expect(aborted.forKey('b').lock()).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
  })

  it.each([17, undefined, null, {}])('refuses the key %o', async (key) => {
    const { resource } = await oneClient(DistributedLock)

    expect(() => resource.forKey(key as string)).toThrow('must be a string')
  })

  it('guards a transaction, keeps the resource from being deleted, and is lost if that is forced', async () => {
    const { one, other } = await twoClients(DistributedLock)
    const handle = await one.resource.forKey('a').lock()

    await one.copycat.transaction((t) => t.require(handle))
    await expect(other.copycat.delete('/it')).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_HELD' })

    await other.copycat.delete('/it', { force: true })
    await settled()
    expect(handle.signal.reason).toMatchObject({ code: 'COPYCAT_LOCK_LOST' })
  })
})

describe('locks by key leave nothing behind', () => {
  it('after 100,000 keys were each locked once', { tags: ['heavy'], timeout: 120_000 }, () =>
    expectNothingLeft(async ({ parties }) => {
      for (let batch = 0; batch < 100; batch++)
        await times(1_000, (at) => parties[at % 2]!.resource.forKey(`order ${batch}.${at}`).withLock(() => undefined))
    }),
  )

  it('after waits that were aborted, timed out or refused', { tags: 'heavy' }, () =>
    expectNothingLeft(async ({ cluster, parties: [one, other] }) => {
      const handles = await times(100, (at) => one!.resource.forKey(`${at}`).lock())
      const controller = new AbortController()
      const waits = times(100, (at) => {
        const lock = other!.resource.forKey(`${at}`)
        const { signal } = controller
        return Promise.allSettled([
          lock.lock({ signal }),
          lock.lock({ timeout: 50 }),
          lock.tryLock({ timeout: 50 }),
          lock.tryLock(),
        ])
      })
      await settled()

      controller.abort()
      cluster.advance(50)
      await waits
      for (const handle of handles) await handle.release()
    }),
  )

  it(
    'after a session expired with more keys than one step releases, each of which goes to its next waiter',
    { tags: 'heavy' },
    () =>
      expectNothingLeft(async ({ cluster, parties: [one, other] }) => {
        const count = 1_500

        await times(count, (at) => one!.resource.forKey(`${at}`).lock())
        const lost = times(count, (at) =>
          one!.resource
            .forKey(`${at}`)
            .lock()
            .catch(() => undefined),
        )

        let granted = 0
        const next = times(count, (at) => other!.resource.forKey(`${at}`).withLock(() => (granted += 1)))
        await settled()

        one!.client.end('expired')
        one!.client.recover()
        await settled()

        expect(granted).toBeLessThan(count)

        for (let slice = 0; slice < 100; slice++) cluster.advance(1)
        await Promise.all([lost, next])
      }),
  )
})
