// @module-tag lengthy
import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import {
  type Copycat,
  DistributedLeaderElection,
  DistributedLock,
  DistributedReadWriteLock,
  DistributedSemaphore,
  type LockHandle,
} from '../src/index.ts'

type Take<T> = (client: Copycat) => Promise<T>

const lockOf = (client: Copycat): Promise<DistributedLock> => client.create('/it', DistributedLock)
const lock: Take<LockHandle> = async (client) => (await lockOf(client)).lock()
const writeLock: Take<LockHandle> = async (client) => (await client.create('/it', DistributedReadWriteLock)).writeLock()
const campaign = async (client: Copycat) => (await client.create('/it', DistributedLeaderElection)).campaign()

async function tryLock(client: Copycat): Promise<LockHandle> {
  const resource = await lockOf(client)
  return (await resource.tryLock())!
}

async function acquire(client: Copycat): Promise<LockHandle> {
  const semaphore = await client.create('/it', DistributedSemaphore)
  await semaphore.initialize(1)
  return semaphore.acquire()
}

/** One client holds something, and another one waits for it. */
async function contend<T>(take: Take<T>, takeNext: Take<unknown> = take) {
  const resources = [DistributedLock, DistributedReadWriteLock, DistributedSemaphore, DistributedLeaderElection]
  const cluster = await TestCluster.open({ size: 1, resources, ioTimeout: 0 })
  onTestFinished(() => cluster.close())

  const client = await cluster.client()
  const held = await take(client)
  const next = vi.fn()
  takeNext(await cluster.client()).then(next, () => undefined)
  await cluster.advance(100)

  return { cluster, client, held, next }
}

describe.each<[string, Take<LockHandle>, Take<LockHandle>]>([
  ['lock()', lock, lock],
  ['tryLock()', tryLock, lock],
  ['readLock()', async (client) => (await client.create('/it', DistributedReadWriteLock)).readLock(), writeLock],
  ['writeLock()', writeLock, writeLock],
  ['acquire()', acquire, acquire],
])('a drain with a handle of %s', (_, take, takeNext) => {
  it('waits for its release, and no longer', async () => {
    const { cluster, client, held, next } = await contend(take, takeNext)
    const drained = vi.fn()

    void client.drain().then(drained)
    await cluster.advance(7_000)
    expect(held.signal.aborted).toBe(false)
    expect(next).not.toHaveBeenCalled()

    await held.release()
    await cluster.advance(200)
    expect(next).toHaveBeenCalled()
    expect(drained).toHaveBeenCalled()
  })

  it('leaves it alone until the deadline', async () => {
    const { cluster, client, held, next } = await contend(take, takeNext)
    const { signal } = held

    void client.drain()
    await cluster.advance(9_900)
    expect(signal.aborted).toBe(false)
    expect(next).not.toHaveBeenCalled()

    await cluster.advance(300)
    expect(signal.reason).toMatchObject({ code: 'COPYCAT_LOCK_LOST' })
    expect(next).toHaveBeenCalled()
    await expect(held.release()).rejects.toMatchObject({ code: 'COPYCAT_LOCK_LOST', outcome: 'unknown' })
  })
})

it("a drain fires a leader's signal at once, and waits until it resigns", async () => {
  const { cluster, client, held, next } = await contend(campaign)
  const { epoch } = held

  void client.drain()
  expect(held.signal.aborted).toBe(true)
  await cluster.advance(9_000)
  expect(held.epoch).toBe(epoch)
  expect(next).not.toHaveBeenCalled()

  await held.resign()
  await cluster.advance(200)
  expect(next).toHaveBeenCalled()
})

it('the holder of a handle can take a second one at the end of a drain, but starts no callback', async () => {
  const { cluster, client } = await contend(lock)
  const resource = await lockOf(client)
  void client.drain()
  await cluster.advance(9_000)

  const second = await resource.forKey('second').lock()
  await second.release()

  await expect(resource.forKey('new').withLock(vi.fn())).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
})

it('a drain cuts off no callback of loops whose locks overlap, also beside a handle that is never released', async () => {
  const { cluster, client } = await contend(lock)
  const resource = await lockOf(client)
  let running = 0
  const work = async () => {
    running += 1
    await new Promise<void>((wake) => resource['~context'].after(600, wake))
    running -= 1
  }
  for (const key of ['a', 'b']) {
    void (async () => {
      for (;;) await resource.forKey(key).withLock(work)
    })().catch(() => undefined)
    await cluster.advance(300)
  }

  await cluster.until(client.drain())

  expect(running).toBe(0)
})

it('a leader task can still take a lock at the end of a drain', async () => {
  const { cluster, client, held: resource } = await contend(lockOf)
  const election = await client.create('/election', DistributedLeaderElection)
  const lastSecond = Promise.withResolvers<void>()
  const save = vi.fn()
  await election.onElection(() => lastSecond.promise.then(() => resource.withLock(save)))
  await cluster.advance(100)

  const drained = client.drain()
  await cluster.advance(9_000)
  lastSecond.resolve()
  await cluster.until(drained)

  expect(save).toHaveBeenCalled()
})

it.each<[string, (client: Copycat) => Promise<void>, number]>([
  ['drain()', (client) => client.drain(), 10_200],
  ['close()', (client) => client.close(), 200],
  ['await using', (client) => client[Symbol.asyncDispose](), 200],
])('%s ends although a handle is never released', async (_, end, millis) => {
  const { cluster, client, next } = await contend(lock)

  void end(client)
  await cluster.advance(millis)

  expect(next).toHaveBeenCalled()
})

describe('withLock', () => {
  const lockLost = { code: 'COPYCAT_LOCK_LOST', outcome: 'unknown' }
  const sleep = ({ signal }: LockHandle): Promise<void> => delay(60_000, undefined, { signal })

  async function run(callback: (handle: LockHandle) => Promise<unknown>) {
    const { cluster, client, held: resource } = await contend(lockOf)
    const outcome = resource.withLock(callback).catch((error: unknown) => error)
    await cluster.advance(100)
    return { cluster, client, outcome }
  }

  it.each([
    ['is aborted by', sleep],
    ['returns at', ({ signal }: LockHandle) => once(signal, 'abort')],
  ])('reports a lost lock if its callback %s the deadline of a drain', async (_, callback) => {
    const { cluster, client, outcome } = await run(callback)

    void client.drain()
    await cluster.advance(10_100)

    expect(await outcome).toMatchObject(lockLost)
  })

  it('reports a lost lock, and not the AbortError that the loss has caused', async () => {
    const { client, outcome } = await run(sleep)

    await client.delete('/it', { force: true })

    expect(await outcome).toMatchObject(lockLost)
  })

  it('passes on the AbortError of another signal', async () => {
    const { client, outcome } = await run(async ({ signal }) => {
      await once(signal, 'abort')
      await delay(1, undefined, { signal: AbortSignal.abort('mine') })
    })

    await client.delete('/it', { force: true })

    expect(await outcome).toMatchObject({ code: 'ABORT_ERR', cause: 'mine' })
  })
})

it('a drain ends a loop that takes one lock after another', async () => {
  const { cluster, client, held } = await contend(lock, () => Promise.resolve())
  const resource = await lockOf(client)
  void client.drain()
  await cluster.advance(100)

  await held[Symbol.asyncDispose]()

  await expect(resource.lock()).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
})
