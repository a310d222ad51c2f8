// @module-tag lengthy
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { TestCluster, type TestClusterOptions } from '../src/index.ts'
import { VirtualTime } from '../src/virtual-time.ts'

const minute = 60_000
const hour = 3_600_000
const day = 86_400_000

async function open(options: Partial<TestClusterOptions> = {}): Promise<TestCluster> {
  const cluster = await TestCluster.open({ resources: [DistributedJobQueue, DistributedLock, DistributedMap], ...options })
  onTestFinished(() => cluster.close())
  return cluster
}

describe('virtual time and real I/O', () => {
  /** Runs one job that may take a virtual second, and returns its result. */
  async function resultOf(cluster: TestCluster, handler: (job: { signal: AbortSignal }) => Promise<string>): Promise<string> {
    const queue = await cluster.replica(1).create('/jobs', DistributedJobQueue<string, string>)
    await queue.work(handler)
    const { id } = await queue.add('job', { attemptTimeout: 1_000, attempts: 1 })
    return cluster.until(queue.result(id), 5_000)
  }

  it('stands still while a handler waits for a real timer', async () => {
    const cluster = await open({ ioTimeout: 15_000 })
    const start = cluster.now()

    expect(await resultOf(cluster, () => sleep(200, 'done'))).toBe('done')
    expect(cluster.now()).toBe(start)
  })

  it('stands still while a handler waits on a socket that was open before', async () => {
    const server = createServer((peer) => peer.on('data', () => setTimeout(() => peer.end('row'), 200).unref()))

    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close())
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
    await once(socket, 'connect')

    const query = async (): Promise<string> => {
      socket.write('select')
      return String(await once(socket, 'data'))
    }

    expect(await resultOf(await open({ ioTimeout: 15_000 }), query)).toBe('row')
  })

  it('goes on after ioTimeout, so that a handler that hangs runs into its timeout', async () => {
    const hanging = resultOf(await open({ ioTimeout: 50 }), ({ signal }) => sleep(hour, '', { signal }))
    await expect(hanging).rejects.toMatchObject({ code: 'COPYCAT_JOB_FAILED' })
  })

  it('waits for real I/O outside of handlers before it fails', async () => {
    const cluster = await open({ ioTimeout: 15_000 })
    expect(await cluster.until(sleep(200, 'done'), 100)).toBe('done')
  })

  it('says what to do about a promise that stays pending', async () => {
    const cluster = await open({ ioTimeout: 0 })
    await expect(cluster.until(new Promise(() => undefined), 100)).rejects.toThrow(/100 ms of virtual time.*time: 'real'/)
  })
})

describe('long spans of virtual time', () => {
  it('run each occurrence of a schedule on time, and keep locks and the leader', { tags: 'heavy' }, async () => {
    const cluster = await open()
    const client = await cluster.client()
    const clientLock = await client.create('/lock', DistributedLock)
    const lock = await clientLock.lock()
    const queue = await client.create('/jobs', DistributedJobQueue<string>)
    const runs: number[] = []

    await queue.work(() => void runs.push(cluster.now()))
    await queue.schedule('nightly', { cron: '0 3 * * *', timeZone: 'UTC' }, 'report')
    const start = cluster.now()
    const { term } = cluster.replica(1).server.status

    // Without skips, this takes six minutes.
    await cluster.advance(3 * day)

    expect(cluster.now() - start).toBeCloseTo(3 * day)
    expect(runs.map((at) => Math.round((at % day) / 1_000))).toEqual([10_800, 10_800, 10_800])
    expect(lock.signal.aborted).toBe(false)
    expect(cluster.replica(1).server.status.term).toEqual(term)
  })

  it('end a time to live on time', { tags: 'heavy' }, async () => {
    const cluster = await open({ size: 1 })
    const map = await cluster.replica(1).create('/map', DistributedMap<string, string>)

    await map.set('key', 'value', { ttl: 5 * minute })
    await cluster.advance(2 * hour)

    expect(await map.get('key')).toBeUndefined()
  })

  /** Counts the heartbeats and other timers of all processes, each of which costs a few turns of the event loop. */
  function countTimers(): () => number {
    const { mock } = vi.spyOn(VirtualTime.prototype, 'timer')
    onTestFinished(() => void vi.restoreAllMocks())
    return () => mock.calls.length
  }

  it('are skipped while a time to live runs, which ends on time', async () => {
    const cluster = await open()
    const map = await cluster.replica(1).create('/map', DistributedMap<string, string>)
    await map.set('key', 'value', { ttl: 3 * hour })
    await using copy = await map.local()
    const timers = countTimers()

    await cluster.advance(3 * hour - 1_000)
    expect(copy.get('key')).toBe('value')
    await cluster.advance(2_000)

    expect(await map.get('key')).toBeUndefined()
    expect(timers()).toBeLessThan(10_000)
  })

  it('lose nothing of a time to live when the leader crashes after a skip', async () => {
    const cluster = await open()
    const client = await cluster.client()
    const map = await client.create('/map', DistributedMap<string, string>)
    await map.set('key', 'value', { ttl: 2 * hour + minute })

    await cluster.advance(2 * hour)
    await cluster.kill(await cluster.leader())
    await cluster.advance(50_000)
    expect(await map.get('key')).toBe('value')

    await cluster.advance(20_000)
    expect(await map.get('key')).toBeUndefined()
  })

  it('are skipped between the occurrences of a frequent schedule', async () => {
    const cluster = await open()
    const client = await cluster.client()
    const queue = await client.create('/jobs', DistributedJobQueue<string>)
    const lateness: number[] = []
    await queue.work(() => void lateness.push(cluster.now() % minute))
    await queue.schedule('often', { cron: '* * * * *', timeZone: 'UTC' }, 'poll')
    const timers = countTimers()

    await cluster.advance(2 * hour)

    expect(lateness).toHaveLength(120)
    expect(Math.max(...lateness)).toBeLessThan(300)
    expect(timers()).toBeLessThan(20_000)
  })

  it('end the short timeout of a call on time, although a job has made it in the middle of the span', async () => {
    const cluster = await open({ size: 1, ioTimeout: 0 })
    const replicaLock = await cluster.replica(1).create('/lock', DistributedLock)
    await replicaLock.lock()
    const client = await cluster.client()
    const lock = await client.create('/lock', DistributedLock)
    const queue = await client.create('/jobs', DistributedJobQueue<string>)
    const waited: number[] = []
    await queue.work(async () => {
      const start = cluster.now()
      await lock.lock({ timeout: 20_000 }).catch(() => waited.push(cluster.now() - start))
    })
    await queue.add('job', { delay: hour })

    await cluster.advance(2 * hour)

    expect(waited).toEqual([20_000])
  })

  it('end the long timeout of a call on time', { tags: 'heavy' }, async () => {
    const cluster = await open({ size: 1 })

    const replicaLock = await cluster.replica(1).create('/lock', DistributedLock)
    await replicaLock.lock()
    const client = await cluster.client()
    const lock = await client.create('/lock', DistributedLock)
    const start = cluster.now()

    await expect(cluster.until(lock.lock({ timeout: 5 * minute }), day)).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT' })
    expect((cluster.now() - start) / minute).toBeCloseTo(5, 1)
  })
})

it.each([
  ['the test', 2 * minute],
  ['a job', 10_000],
])('a drain that %s begins times out although time is skipped', async (starter, timeout) => {
  const cluster = await open({ size: 1, ioTimeout: 0 })
  const client = await cluster.client()
  const lock = await client.create('/lock', DistributedLock)
  await lock.lock()
  const chores = await cluster.replica(1).create('/chores', DistributedJobQueue<string>)
  const drained = vi.fn()
  const drain = () => void client.drain({ timeout }).then(drained)

  await chores.work(drain)
  if (starter === 'a job') await chores.add('drain', { delay: 10 * minute })
  else drain()
  await cluster.advance(2 * hour)

  expect(drained).toHaveBeenCalled()
})
