// @module-tag lengthy
import { DistributedLock } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'
import type { Context } from '@copycat/utils'
import type { JobJson, MinimalJob } from 'bullmq'
import { describe, expect, it, onTestFinished } from 'vitest'
import { CopycatBackend } from '../src/client/copycat-backend.ts'
import { Host } from '../src/client/host.ts'
import type { BackendOptions } from '../src/client/job-processing.ts'
import { BullMQQueues } from '../src/resource.ts'

const token = 'token'
const job = { id: '1', opts: { attempts: 2 } } as MinimalJob
const jobJson = { name: 'import', data: '{}', opts: { attempts: 2 }, timestamp: 0 } as JobJson

/** Longer than a session lasts. */
const shortOutage = 7_000

/** Longer than a call waits. */
const longOutage = 100_000

async function openCluster(): Promise<TestCluster> {
  // No job here does real I/O. Time would otherwise wait for each of them while an earlier test file has a timer or a socket.
  const cluster = await TestCluster.open({ size: 1, resources: [BullMQQueues, DistributedLock], ioTimeout: 0 })
  onTestFinished(() => cluster.close())
  return cluster
}

/** A process on virtual time. The tests call its backend as BullMQ would, because BullMQ's own timers are real. */
async function openProcess(cluster: TestCluster, options: BackendOptions, isWorker: boolean) {
  const copycat = await cluster.client({ logger: { warn: () => {} } })
  const { client } = (await copycat.create('/bullmq', BullMQQueues))['~context']
  const context: Pick<Context, 'monotonic' | 'timer'> = {
    monotonic: () => client.monotonic(),
    timer: (at, callback) => client.after(Math.max(0, at - client.monotonic()), callback),
  }

  const host = new Host({
    copycat,
    context,
    pathOf: () => '/bullmq',
    now: () => cluster.now(),
    errorOf: ({ command, code }) => new Error(`${command} was rejected with ${code}`),
    closedError: () => new Error('the connection is closed'),
  })

  const backend = new CopycatBackend(host, 'imports', options, isWorker)
  await cluster.until(backend.waitUntilReady())
  return { copycat, backend }
}

/** A worker that is running job 1, and a queue in another process. */
async function withRunningJob(options: BackendOptions = {}) {
  const cluster = await openCluster()

  const { backend: queue } = await openProcess(cluster, {}, false)
  const { backend: worker, copycat } = await openProcess(cluster, { lockDuration: 600_000, ...options }, true)
  await queue.addJob(jobJson, '')
  await worker.moveToActive(token)

  const cutOff = (): void => cluster.partition([copycat], cluster.members)

  /** Makes a call while the worker is cut off, and settles like it. */
  const duringOutage = async <Result>(duration: number, call: () => Promise<Result>): Promise<Result> => {
    cutOff()
    const [result] = await cluster.until(
      Promise.all([call(), cluster.advance(duration).then(() => cluster.heal())]),
      2 * longOutage,
    )
    return result
  }

  return { cluster, copycat, queue, worker, cutOff, duringOutage }
}

describe.each([shortOutage, longOutage])('after an outage of %i ms', (duration) => {
  it("a processor's progress, data and log line are stored", async () => {
    const { queue, worker, duringOutage } = await withRunningJob()

    await duringOutage(duration, () =>
      Promise.all([worker.updateProgress('1', 50), worker.updateData(job, { step: 2 }), worker.addLog('1', 'halfway')]),
    )

    expect(await queue.getJobData('1')).toMatchObject({ progress: 50, data: '{"step":2}' })
    expect(await queue.getJobLogs('1', 0, -1, true)).toMatchObject({ logs: ['halfway'] })
  })

  it("a processor gets its children's values", async () => {
    const { worker, duringOutage } = await withRunningJob()

    expect(await duringOutage(duration, () => worker.getProcessedChildrenValues('1'))).toEqual({})
  })
})

describe('progress that is reported again', () => {
  it('does not overwrite a later one', async () => {
    const { cluster, queue, worker, cutOff } = await withRunningJob()

    // The later call is still waiting for a session when the first is due to be repeated.
    cutOff()
    const first = worker.updateProgress('1', 1)
    await cluster.advance(25_000)
    const second = worker.updateProgress('1', 2)
    await cluster.advance(15_000)
    cluster.heal()
    await cluster.until(Promise.all([first, second]))

    expect(await queue.getJobData('1')).toMatchObject({ progress: 2 })
  })

  it('does not resolve before the later one that replaces it is stored', async () => {
    const { cluster, worker, cutOff } = await withRunningJob()
    let resolved = 0

    cutOff()
    const calls = [1, 2].map((progress) => worker.updateProgress('1', progress).then(() => (resolved += 1)))
    await cluster.advance(longOutage)
    expect(resolved).toBe(0)

    cluster.heal()
    await cluster.until(Promise.all(calls))
  })

  it("is not replaced by the job's data or by another job's progress", async () => {
    const { queue, worker, duringOutage } = await withRunningJob()
    await queue.addJob(jobJson, '')

    await duringOutage(shortOutage, () =>
      Promise.all([worker.updateProgress('1', 50), worker.updateData(job, {}), worker.updateProgress('2', 10)]),
    )

    expect(await queue.getJobData('1')).toMatchObject({ progress: 50 })
  })
})

describe('a worker that is closing', () => {
  it("keeps a processor's call through a lost session", async () => {
    const { queue, worker, duringOutage } = await withRunningJob()
    await worker.disconnectBlocking()

    await duringOutage(shortOutage, () => worker.updateProgress('1', 50))

    expect(await queue.getJobData('1')).toMatchObject({ progress: 50 })
  })

  it("gives up on a processor's calls if the cluster stays away", async () => {
    const { cluster, worker, cutOff } = await withRunningJob()
    await worker.disconnectBlocking()

    cutOff()
    const calls = Promise.allSettled([worker.updateProgress('1', 1), worker.updateProgress('1', 2)])

    const timedOut = { status: 'rejected', reason: { code: 'COPYCAT_TIMEOUT' } }
    expect(await cluster.until(calls, 40_000)).toMatchObject([timedOut, timedOut])
  })
})

it('a call of a queue that is cut off still rejects', async () => {
  const cluster = await openCluster()
  const { backend: queue, copycat } = await openProcess(cluster, {}, false)

  cluster.partition([copycat], cluster.members)
  const outcome = await cluster.until(Promise.allSettled([queue.updateProgress('1', 50)]))

  expect(outcome).toMatchObject([{ status: 'rejected', reason: { code: 'COPYCAT_TIMEOUT' } }])
})

it('a drain waits for a job that began in an earlier session', async () => {
  const { cluster, copycat, queue, worker, cutOff } = await withRunningJob()
  cutOff()
  await cluster.advance(shortOutage)
  cluster.heal()
  await cluster.advance(5_000)

  const draining = copycat.drain()
  await cluster.advance(3_000)
  await cluster.until(worker.moveToCompleted(job, 'done', false, token, false))
  await cluster.until(draining)

  expect(await queue.getState('1')).toBe('completed')
})

it('an attempt completes although an earlier one with the same token got no answer while the worker paused', async () => {
  const { cluster, queue, worker, cutOff } = await withRunningJob()

  // The first attempt fails, and `pause()` stops waiting for its report.
  cutOff()
  await worker.disconnectBlocking()
  await expect(cluster.until(worker.retryJob('1', false, token))).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT' })
  await worker.reconnectBlocking()
  cluster.heal()
  await cluster.advance(10_000)

  // After `resume()`, BullMQ counts its tokens from the start.
  await cluster.until(worker.moveToActive(token))
  await cluster.until(worker.moveToCompleted(job, 'done', false, token, false))

  expect(await queue.getState('1')).toBe('completed')
})

it('a job that fails late in a drain stays failed, whoever else holds a lock', async () => {
  const { cluster, copycat, queue, worker } = await withRunningJob()
  const lock = await copycat.create('/lock', DistributedLock)
  const { signal } = await lock.lock()
  const draining = copycat.drain({ timeout: 10_000 })
  await cluster.advance(9_000)

  await cluster.until(worker.moveToFailed(job, 'declined', false, token, false))

  expect({ state: await queue.getState('1'), isAborted: signal.aborted }).toEqual({ state: 'failed', isAborted: false })
  await cluster.until(draining)
})

it('a job can take a lock late in a drain, because a refusal would use up its attempt', async () => {
  const { cluster, copycat } = await withRunningJob()
  const lock = await copycat.create('/lock', DistributedLock)
  const draining = copycat.drain({ timeout: 10_000 })
  await cluster.advance(9_000)

  expect(await cluster.until(lock.withLock(() => 'booked'))).toBe('booked')
  await cluster.until(draining)
})
