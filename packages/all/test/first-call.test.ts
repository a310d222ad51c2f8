// @module-tag heavy
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import * as all from '../src/index.ts'

async function openParty(cluster: TestCluster) {
  const client = await cluster.client()
  return {
    client,
    map: await client.create('/map', all.DistributedMap<string, number>),
    lock: await client.create('/lock', all.DistributedLock),
    semaphore: await client.create('/semaphore', all.DistributedSemaphore),
    election: await client.create('/election', all.DistributedLeaderElection),
    group: await client.create('/group', all.DistributedGroup<string>),
    topic: await client.create('/topic', all.DistributedTopic<string>),
    queue: await client.create('/queue', all.DistributedQueue<string>),
    jobs: await client.create('/jobs', all.DistributedJobQueue<string, string>),
    limits: await client.create('/limits', all.DistributedRateLimiter),
    ids: await client.create('/ids', all.DistributedIdGenerator),
    latch: await client.create('/latch', all.DistributedCountDownLatch),
    barrier: await client.create('/barrier', all.DistributedBarrier),
  }
}

async function openScene() {
  const cluster = await TestCluster.open({ size: 1, resources: all.allResources, ioTimeout: 0 })
  onTestFinished(() => cluster.close())

  const own = await openParty(cluster)
  const other = await openParty(cluster)
  await other.map.set('stock', 7)
  await other.semaphore.initialize(1)
  await other.latch.trySetCount(1)
  await other.barrier.initialize(2)

  /** Makes the call before the client has heard that its session has expired, and gives it a second. */
  async function startAfterPause<T>(call: () => Promise<T>): Promise<{ result: Promise<T> }> {
    const { session } = own.client
    cluster.pause(own.client)
    await cluster.advance(40_000)

    const result = call()
    result.catch(() => undefined)
    cluster.resume(own.client)
    await cluster.advance(1_000)

    expect(session.state).toBe('EXPIRED')
    return { result }
  }

  async function afterPause<T>(call: () => Promise<T>): Promise<T> {
    const { result } = await startAfterPause(call)
    return cluster.until(result)
  }

  return { ...own, cluster, other, afterPause, startAfterPause }
}

type Scene = Awaited<ReturnType<typeof openScene>>
type Call<T = unknown> = (scene: Scene) => Promise<T>

describe('the first call after a pause in which the session has expired', () => {
  it.each<[string, Call, unknown]>([
    ['a read', ({ map }) => map.get('stock'), 7],
    ['a weak read', ({ map }) => map.get('stock', { consistency: 'SERIALIZABLE' }), 7],
    ['a write', ({ map }) => map.increment('stock'), 8],
    ['an update', ({ map }) => map.update('stock', (stock = 0) => stock * 2), 14],
    ['an iteration', ({ map }) => map.keys().next(), { done: false, value: 'stock' }],
    ['a transaction', ({ client, map }) => client.transaction((t) => t.on(map).set('stock', 1)), undefined],
    ['a creation', ({ client }) => client.create('/new', all.DistributedSet), expect.any(all.DistributedSet)],
    ['a deletion', ({ client }) => client.delete('/topic'), true],
    ['a new job', ({ jobs }) => jobs.add('mail'), expect.objectContaining({ isNew: true })],
    ['a new id', ({ ids }) => ids.nextId(), expect.any(Number)],
    ['withLock', ({ lock }) => lock.withLock(({ signal }) => signal.aborted), false],
    [
      'a rate limit',
      ({ limits }) => limits.of('logins', { max: 5, duration: 60_000 }).take('ada'),
      expect.objectContaining({ allowed: true, remaining: 4, isUnreachable: false }),
    ],
  ])('succeeds if it is %s', async (_, call, expected) => {
    const scene = await openScene()

    const result = await scene.afterPause(() => call(scene))

    expect(result).toEqual(expected)
  })

  it.each<['lock' | 'semaphore' | 'election', string, Call<{ signal: AbortSignal } | undefined>]>([
    ['lock', 'lock', ({ lock }) => lock.lock()],
    ['lock', 'tryLock', ({ lock }) => lock.tryLock()],
    ['semaphore', 'acquire', ({ semaphore }) => semaphore.acquire()],
    ['election', 'campaign', ({ election }) => election.campaign()],
  ])('holds the %s in the new session after %s', async (name, _, call) => {
    const scene = await openScene()

    const handle = await scene.afterPause(() => call(scene))
    await scene.cluster.advance(10_000)

    expect(handle?.signal.aborted).toBe(false)
    expect(await scene.other[name].holders()).toMatchObject([{ session: scene.client.session.id }])
    expect(await scene.other[name].waiting()).toBe(0)
  })

  it.each<[string, Call, Call, unknown]>([
    ['an item', ({ queue }) => queue.take(), ({ other }) => other.queue.add('parcel'), 'parcel'],
    ['a latch', ({ latch }) => latch.await(), ({ other }) => other.latch.countDown(), undefined],
    ['a barrier', ({ barrier }) => barrier.await(), ({ other }) => other.barrier.await(), expect.anything()],
    [
      'a change',
      ({ map }) => map.watch().next(),
      ({ other }) => other.map.set('stock', 6),
      { done: false, value: expect.objectContaining({ type: 'update', value: 6 }) as unknown },
    ],
  ])('can wait for %s', async (_, wait, provide, expected) => {
    const scene = await openScene()

    const { result } = await scene.startAfterPause(() => wait(scene))
    await scene.cluster.until(provide(scene))

    expect(await scene.cluster.until(result)).toEqual(expected)
  })

  it('can wait for a lock that another client holds', async () => {
    const { cluster, lock, other, startAfterPause } = await openScene()
    const held = await other.lock.lock()

    const { result } = await startAfterPause(() => lock.withLock(() => 'done'))
    await held.release()

    expect(await cluster.until(result)).toBe('done')
  })

  it('adds a listener that hears each message once, and of no gap', async () => {
    const { cluster, topic, other, afterPause } = await openScene()
    const heard: string[] = []

    await afterPause(() => topic.onMessage((message) => heard.push(message), { onGap: () => heard.push('gap') }))
    await other.topic.publish('news')
    await cluster.advance(100)

    expect(heard).toEqual(['news'])
  })

  it('makes a local copy that stays up to date', async () => {
    const { cluster, map, other, afterPause } = await openScene()

    const copy = await afterPause(() => map.local())
    await other.map.set('stock', 6)
    await cluster.advance(100)

    expect(copy.get('stock')).toBe(6)
  })

  it('starts a worker that runs a waiting job once', async () => {
    const { jobs, other, afterPause } = await openScene()
    const { id } = await other.jobs.add('mail')
    const handler = vi.fn(({ signal }: all.Job<string>) => (signal.aborted ? 'interrupted' : 'sent'))

    await afterPause(() => jobs.work(handler))

    expect(await other.jobs.get(id)).toMatchObject({ state: 'completed', result: 'sent' })
    expect(handler).toHaveBeenCalledOnce()
  })

  it('starts a candidate that is elected once', async () => {
    const { election, other, afterPause } = await openScene()
    const lead = vi.fn()

    await afterPause(() => election.onElection(lead))

    expect(lead).toHaveBeenCalledOnce()
    expect(await other.election.waiting()).toBe(0)
  })

  it('joins a group once', async () => {
    const { client, group, other, afterPause } = await openScene()

    const { id } = await afterPause(() => group.join('web'))

    expect(await other.group.members()).toMatchObject([{ id, session: client.session.id }])
  })

  it('stores an ephemeral value for as long as the new session lasts', async () => {
    const { cluster, client, map, other, afterPause } = await openScene()

    await afterPause(() => map.set('online', 1, { persistence: all.PersistenceMode.EPHEMERAL }))
    await cluster.advance(10_000)
    expect(await other.map.has('online')).toBe(true)

    await cluster.until(client.close())
    expect(await other.map.has('online')).toBe(false)
  })

  it.each<[string, Call]>([
    ['a worker', ({ jobs }) => jobs.work(() => 'sent')],
    ['a listener', ({ topic }) => topic.onMessage(() => undefined)],
    ['a lock whose release it has awaited', ({ lock }) => lock.withLock((handle) => handle.release())],
  ])('succeeds if the client had %s', async (_, prepare) => {
    const scene = await openScene()
    await prepare(scene)

    const stock = await scene.afterPause(() => scene.map.increment('stock'))

    expect(stock).toBe(8)
  })

  it.each<[string, Call]>([
    ['a lock', ({ lock }) => lock.lock()],
    ['a permit', ({ semaphore }) => semaphore.acquire()],
    ['a leadership', ({ election }) => election.campaign()],
  ])('fails if the client held %s', async (_, acquire) => {
    const scene = await openScene()
    await acquire(scene)

    const writing = scene.afterPause(() => scene.map.set('stock', 0))

    await expect(writing).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })
    expect(await scene.other.map.get('stock')).toBe(7)
  })
})
