import { DistributedMap, DistributedQueue } from '@copycat/resources-collections'
import { DistributedLeaderElection, DistributedLock } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'
import { ClosedError, TimeoutError } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'

async function open(size: number) {
  const warnings: string[] = []
  const resources = [DistributedMap, DistributedQueue, DistributedLock, DistributedLeaderElection]
  const cluster = await TestCluster.open({ size, resources, logger: { warn: (line) => warnings.push(line) } })
  onTestFinished(() => cluster.close())
  const client = await cluster.client()

  return {
    cluster,
    client,
    warnings,
    map: await cluster.until(client.create('/settings', DistributedMap<string, unknown>)),
    queue: await cluster.until(client.create('/jobs', DistributedQueue<number>)),
    lock: await cluster.until(client.create('/lock', DistributedLock)),
    election: await cluster.until(client.create('/boss', DistributedLeaderElection)),
  }
}

/** Stands for the function of an application. Returns the error of the call. */
async function theCaller(call: () => Promise<unknown>): Promise<Error> {
  try {
    await call()
  } catch (error) {
    return error as Error
  }
  throw new Error('the call has succeeded')
}

it('a time-out names the operation, the path and the reason, and has the caller in its stack', { tags: 'heavy' }, async () => {
  const { cluster, client, map, queue, lock, election, warnings } = await open(3)

  expect(warnings.filter((line) => !line.includes('bootstrapped the new cluster'))).toEqual([])

  await cluster.kill(1)
  await cluster.kill(2)
  await cluster.advance(10_000)

  const limit = { timeout: 500 }
  const calls: Record<string, () => Promise<unknown>> = {
    'set on /settings': () => map.set('a', 1, limit),
    'get on /settings': () => map.get('a', limit),
    'update on /settings': () => map.update('a', () => 1, limit),
    'delete on /settings': () => client.delete('/settings', limit),
    'subscribe on /settings': () => map.onChange(() => {}, limit),
    'lock on /lock': () => lock.lock(limit),
    'take on /jobs': () => queue.take(limit),
    'campaign on /boss': () => election.campaign(limit),
    'create on /new': () => client.create('/new', DistributedMap, limit),
    'exists on /new': () => client.exists('/new', limit),
    'get on /new': () => client.get('/new', DistributedMap, limit),
    'keys on /n': () => client.keys('/n', limit),
  }

  for (const [name, call] of Object.entries(calls)) {
    const error = await cluster.until(theCaller(call))
    expect(error).toBeInstanceOf(TimeoutError)
    expect(error.message).toBe(`${name}: no leader is known (no result within 500 ms)`)
    expect(error.stack).toMatch(/^TimeoutError: .*theCaller/s)
  }
})

it('a call that waits for its turn says so, and has the caller in its stack', async () => {
  const { cluster, queue } = await open(1)

  const late = await cluster.until(theCaller(() => queue.take({ timeout: 100 })))

  expect(late.stack).toMatch(/take on \/jobs: the request is still waiting.*theCaller/s)
})

it('the error of a closed client has the caller in its stack', async () => {
  const { cluster, client, map } = await open(1)

  const failing = theCaller(() => map.get('a'))
  await cluster.until(client.close())

  const error = await failing
  expect(error).toBeInstanceOf(ClosedError)
  expect(error.stack).toContain('theCaller')
})

it('calls that wait by design take their callTimeout also when the cluster has been away for long', async () => {
  const { cluster, queue, lock, election } = await open(1)
  const callTimeout = 30_000
  await cluster.kill(1)
  await cluster.advance(2 * callTimeout)

  const errors: unknown[] = []
  for (const call of [lock.lock(), lock.tryLock(), queue.take(), election.campaign()])
    call.catch((error: unknown) => errors.push(error))
  await cluster.advance(callTimeout - 100)
  expect(errors).toEqual([])

  await cluster.advance(200)
  const message = expect.stringContaining('no server is available') as unknown
  expect(errors).toMatchObject(Array.from({ length: 4 }, () => ({ code: 'COPYCAT_TIMEOUT', outcome: 'not-applied', message })))
})

it('a promise in a key or a value is reported as a missing await', async () => {
  const { map } = await open(1)
  const promise = Promise.resolve(1)

  await expect(map.set('a', promise)).rejects.toThrow('did you forget an await?')
  await expect(map.set('a', { list: [promise] })).rejects.toThrow('did you forget an await?')
  await expect(map.get(promise as never)).rejects.toThrow('did you forget an await?')
})
