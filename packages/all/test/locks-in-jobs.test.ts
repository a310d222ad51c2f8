// @module-tag heavy
import { once } from 'node:events'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { DistributedJobQueue, DistributedLock, UnrecoverableError } from '../src/index.ts'

/** @param lastSecond resolves after the drain has told handlers to stop, and before it times out. */
type Handler = (lock: DistributedLock, lastSecond: Promise<void>) => Promise<unknown>

/** Drains the client while it runs a job. @returns how often the next worker runs that job. */
async function countRerunsAfterDrain(handler: Handler): Promise<number> {
  const cluster = await TestCluster.open({ size: 1, resources: [DistributedJobQueue, DistributedLock], ioTimeout: 0 })
  onTestFinished(() => cluster.close())

  const leaving = await cluster.client()
  const lock = await leaving.create('/lock', DistributedLock)
  const jobs = await leaving.create('/jobs', DistributedJobQueue)

  // The drain also rejects this call, which is older than the job and so must not affect it.
  await lock.forKey('taken').lock()
  const standby = lock.forKey('taken').withLock(vi.fn())
  standby.catch(() => undefined)
  await cluster.advance(100)

  let beginLastSecond!: () => void
  const lastSecond = new Promise<void>((resolve) => (beginLastSecond = resolve))
  await jobs.work(() => handler(lock, lastSecond))
  await jobs.add('invoices', { attempts: 1 })
  await cluster.advance(100)

  const drained = leaving.drain({ timeout: 10_000 })
  await cluster.advance(9_000)
  beginLastSecond()
  await cluster.until(drained)

  const next = await cluster.client()
  const nextJobs = await next.create('/jobs', DistributedJobQueue)
  const nextHandler = vi.fn()
  await nextJobs.work(nextHandler)
  await cluster.advance(60_000)

  return nextHandler.mock.calls.length
}

describe('a job that ends late in a drain, and has never read its own signal', () => {
  it.each<[string, Handler]>([
    [
      "its callback returns at the lock's signal",
      (lock) => lock.withLock(async ({ signal }) => void (await once(signal, 'abort'))),
    ],
    [
      "it catches what its callback throws at the lock's signal",
      async (lock, lastSecond) => {
        const work = lock.withLock(async (handle) => {
          await lastSecond
          handle.signal.throwIfAborted()
        })
        await work.catch(() => undefined)
      },
    ],
    [
      'it catches the error that ends its wait for a lock',
      async (lock) => {
        const work = lock.forKey('taken').withLock(vi.fn())
        await work.catch(() => undefined)
      },
    ],
    [
      'it catches the error of a call that comes too late',
      async (lock, lastSecond) => {
        await lastSecond
        await lock.withLock(vi.fn()).catch(() => undefined)
      },
    ],
    [
      'it turns that error into an UnrecoverableError',
      async (lock, lastSecond) => {
        await lastSecond
        await lock.withLock(vi.fn()).catch(() => Promise.reject(new UnrecoverableError('no lock')))
      },
    ],
  ])('runs again if %s', async (_, handler) => {
    expect(await countRerunsAfterDrain(handler)).toBe(1)
  })

  it.each<[string, Handler]>([
    ['it uses no lock', (_, lastSecond) => lastSecond],
    ["its callback ignores the lock's signal", (lock, lastSecond) => lock.withLock(() => lastSecond)],
    [
      'its callback has finished in time',
      async (lock, lastSecond) => {
        await lock.withLock(({ signal }) => signal.throwIfAborted())
        await lastSecond
      },
    ],
  ])('is completed if %s', async (_, handler) => {
    expect(await countRerunsAfterDrain(handler)).toBe(0)
  })
})
