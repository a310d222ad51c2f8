// @module-tag lengthy
import { CopycatClient } from '@copycat/core'
import { DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { type CopycatReplica, drainOnSignals } from '../src/index.ts'
import { type Cluster, openCluster, time, transportOn } from './clusters.ts'

const now = (): number => time().context.monotonic()
const sleep = (millis: number): Promise<void> => new Promise((wake) => time().context.timer(now() + millis, wake))
const open = (size: number): Promise<Cluster> => openCluster(size, () => [DistributedJobQueue])

async function clientOf({ members, network }: Cluster): Promise<CopycatClient> {
  const { context } = time()
  const client = await CopycatClient.open({ members, transport: transportOn(network), context, logger: silentLogger })
  onTestFinished(() => client.close())
  return client
}

/** Resolves when a job of so many milliseconds is running. The mock is called once the cluster has recorded its completion. */
async function startJob(copycat: CopycatReplica | CopycatClient, millis: number): Promise<() => void> {
  const onCompleted = vi.fn()
  const queue = await copycat.create('/mails', DistributedJobQueue<string, void>)
  await queue.work(() => sleep(millis), { onCompleted })
  await queue.add('mail')
  await sleep(100)
  return onCompleted
}

async function millisToDrain(...all: readonly (CopycatReplica | CopycatClient)[]): Promise<number> {
  const start = now()
  await Promise.all(all.map((copycat) => copycat.drain()))
  return now() - start
}

it('a lock for the life of a process is free once `before` has closed the worker and released it', async () => {
  const cluster = await openCluster(1, () => [DistributedJobQueue, DistributedLock])
  const client = await clientOf(cluster)
  const standby = await clientOf(cluster)
  const lock = await client.create('/only-one', DistributedLock)
  const standbyLock = await standby.create('/only-one', DistributedLock)
  const handle = await lock.lock()
  const queue = await client.create('/imports', DistributedJobQueue<string, void>)
  const events: string[] = []
  const worker = await queue.work(() => sleep(3_000).then(() => void events.push('job finished')))
  await queue.add('import')
  await sleep(100)

  const signals = drainOnSignals(client, { before: () => worker.close().then(() => handle.release()), exit: false })
  onTestFinished(() => signals.close())
  process.emit('SIGTERM', 'SIGTERM')
  const start = now()
  await standbyLock.withLock(() => events.push('standby started'))

  expect(events).toEqual(['job finished', 'standby started'])
  expect(now() - start).toBeLessThan(3_500)
})

describe('members that drain together', () => {
  it.each([
    [3, 0],
    [3, 1],
    [3, 2],
    [5, 3],
  ])('keep a majority of %i for the job of replica %i, and no longer', async (size, busy) => {
    const { replicas } = await open(size)
    const onCompleted = await startJob(replicas[busy]!, 2_000)

    expect(await millisToDrain(...replicas)).toBeLessThan(2_500)
    expect(onCompleted).toHaveBeenCalledOnce()
  })

  it.each([0, 1, 2])('keep a majority for replica %i, whose signal comes last', async (last) => {
    const { replicas } = await open(3)
    const [busy, first, second] = [0, 1, 2].map((offset) => replicas[(last + offset) % 3]!)
    const onCompleted = await startJob(busy!, 2_000)

    await Promise.all([first!.drain(), sleep(100).then(() => second!.drain()), sleep(400).then(() => busy!.drain())])

    expect(onCompleted).toHaveBeenCalledOnce()
  })

  it('keep a majority of two for the replica whose signal comes last', async () => {
    const [busy, idle] = (await open(2)).replicas
    const onCompleted = await startJob(busy!, 2_000)

    await Promise.all([idle!.drain(), sleep(400).then(() => busy!.drain())])

    expect(onCompleted).toHaveBeenCalledOnce()
  })

  it('wait for the signal of a replica that is between two jobs', async () => {
    const [busy, idle] = (await open(2)).replicas
    await startJob(busy!, 10)

    expect(await millisToDrain(idle!)).toBeGreaterThanOrEqual(500)
  })

  it('do not wait for the signal of an idle replica', async () => {
    const followers = (await open(3)).replicas.filter(({ server }) => server.state !== 'leader')

    for (const replica of followers) expect(await millisToDrain(replica)).toBeLessThan(400)
  })

  it.each([1, 3])('stay for the job of a client, in a cluster of %i', async (size) => {
    const cluster = await open(size)
    const client = await clientOf(cluster)
    const onCompleted = await startJob(client, 2_000)

    // A client that has moved to another member counts for two more seconds.
    expect(await millisToDrain(client, ...cluster.replicas)).toBeLessThan(4_500)
    expect(onCompleted).toHaveBeenCalledOnce()
  })

  it.each([0, 1, 2])('stay for a client although replica %i has left just before', async (first) => {
    const cluster = await open(3)
    const client = await clientOf(cluster)
    const onCompleted = await startJob(client, 2_000)

    await Promise.all([client.drain(), cluster.replicas[first]!.drain().then(() => millisToDrain(...cluster.replicas))])

    expect(onCompleted).toHaveBeenCalledOnce()
  })

  it('stay for a member that is still in the `before` of drainOnSignals', async () => {
    const [busy, ...idle] = (await open(3)).replicas
    const onCompleted = await startJob(busy!, 2_000)
    const signals = drainOnSignals(busy!, { before: () => sleep(1_000), exit: false })
    onTestFinished(() => signals.close())

    const listener = process.listeners('SIGTERM').find((each) => 'copycat' in each)!
    listener('SIGTERM')
    await millisToDrain(...idle)

    expect(onCompleted).toHaveBeenCalledOnce()
  })

  it('stay no longer than their own timeout', async () => {
    const [busy, ...idle] = (await open(3)).replicas
    busy!.quiesce()

    const millis = await millisToDrain(...idle)

    expect(millis).toBeGreaterThan(8_000)
    expect(millis).toBeLessThan(10_000)
  })

  it('stop staying when they are closed', async () => {
    const [busy, ...idle] = (await open(3)).replicas
    busy!.quiesce()

    const drained = millisToDrain(...idle)
    await sleep(1_000)
    await Promise.all(idle.map((replica) => replica.close()))

    expect(await drained).toBeLessThan(3_500)
  })

  it('leave at once if they are idle', async () => {
    expect(await millisToDrain(...(await open(3)).replicas)).toBeLessThan(400)
  })
})

it.each([0, 1, 2])('replica %i does not stay for a draining client if the others form a majority', async (leaving) => {
  const cluster = await open(3)
  const client = await clientOf(cluster)
  await startJob(client, 2_000)

  const drained = client.drain()
  expect(await millisToDrain(cluster.replicas[leaving]!)).toBeLessThan(400)
  await drained
})
