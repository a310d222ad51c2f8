// @module-tag heavy
import { once } from 'node:events'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import {
  type Copycat,
  DistributedJobQueue,
  DistributedLock,
  type Job,
  type LockHandle,
  UnrecoverableError,
} from '../src/index.ts'

interface Scene {
  readonly client: Copycat
  readonly jobs: DistributedJobQueue<string, void>
  readonly job: Job<string>
  readonly lock: DistributedLock
  /** Another client holds this lock throughout. */
  readonly takenLock: DistributedLock
  /** Resolves after the drain has told jobs to stop, and before it times out. */
  readonly lastSecond: Promise<void>
}

type Handler = (scene: Scene) => Promise<void>

const ignore = (): void => {}

async function workUntilLost({ signal }: LockHandle): Promise<void> {
  await once(signal, 'abort')
}

/** Drains a client while it runs a job, and then starts another worker. `redone` counts that worker's runs of the job's step. */
async function deployDuring(handler: Handler, { atMostOnce = false } = {}) {
  const cluster = await TestCluster.open({ size: 1, resources: [DistributedJobQueue, DistributedLock], ioTimeout: 0 })
  onTestFinished(() => cluster.close())

  const next = await cluster.client()
  const nextLock = await next.create('/taken', DistributedLock)
  const nextJobs = await next.create('/jobs', DistributedJobQueue<string, void>)
  await nextLock.lock()

  const client = await cluster.client()
  const lock = await client.create('/lock', DistributedLock)
  const takenLock = await client.create('/taken', DistributedLock)
  const jobs = await client.create('/jobs', DistributedJobQueue<string, void>)

  let beginLastSecond!: () => void
  const lastSecond = new Promise<void>((resolve) => (beginLastSecond = resolve))
  await jobs.work((job) => handler({ client, jobs, job, lock, takenLock, lastSecond }))
  const { id } = await jobs.add('invoices', { attempts: 1, atMostOnce })
  await cluster.advance(100)

  // This unrelated request never gets its lock, which must not affect the job.
  takenLock.withLock(ignore).catch(ignore)

  const drained = client.drain({ timeout: 10_000 })
  await cluster.advance(9_000)

  // Only the job may still start callbacks, but it may get its handles through any code.
  const handle = await lock.forKey('batch').lock()
  await handle.release()
  await expect(lock.forKey('request').withLock(ignore)).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
  beginLastSecond()
  await cluster.until(drained)

  const redo = vi.fn(ignore)
  await nextJobs.work((job) => job.step('work', redo))
  await cluster.advance(60_000)

  const info = await nextJobs.get(id)
  return { state: info?.state, redone: redo.mock.calls.length }
}

describe('a job that finishes in the last second of a drain', () => {
  it.each<[string, Handler]>([
    ['uses no lock', ({ lastSecond }) => lastSecond],
    ['takes a free lock at its end', ({ lock, lastSecond }) => lastSecond.then(() => lock.withLock(ignore))],
    ['holds a lock until then', ({ lock, lastSecond }) => lock.withLock(() => lastSecond)],
  ])('runs only once if it %s', async (_, handler) => {
    expect(await deployDuring(handler)).toEqual({ state: 'completed', redone: 0 })
  })

  it('does not fail for being atMostOnce', async () => {
    const outcome = await deployDuring(({ lastSecond }) => lastSecond, { atMostOnce: true })

    expect(outcome).toEqual({ state: 'completed', redone: 0 })
  })
})

describe('a job whose withLock outlasts a drain', () => {
  it.each<[string, Handler]>([
    ["it returns at the lock's signal", ({ lock }) => lock.withLock(workUntilLost)],
    ["its step returns at the lock's signal", ({ job, lock }) => job.step('work', () => lock.withLock(workUntilLost))],
    [
      "it completes itself in a transaction at the lock's signal",
      ({ client, jobs, job, lock }) =>
        lock.withLock(async (handle) => {
          await workUntilLost(handle)
          await client.transaction((t) => {
            t.require(handle)
            t.on(jobs).complete(job)
          })
        }),
    ],
    [
      'its step catches the error that ends its wait',
      ({ job, takenLock }) => job.step('work', () => takenLock.withLock(ignore).catch(ignore)),
    ],
    [
      'it turns that error into an UnrecoverableError',
      ({ takenLock }) => takenLock.withLock(ignore).catch(() => Promise.reject(new UnrecoverableError('no lock'))),
    ],
  ])('is done by the next worker, even if %s', async (_, handler) => {
    expect(await deployDuring(handler)).toEqual({ state: 'completed', redone: 1 })
  })
})
