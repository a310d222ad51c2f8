import { DistributedMap, DistributedQueue } from '@copycat/resources-collections'
import { DistributedLeaderElection, DistributedLock } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'
import { CopycatError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'

/** What becomes of each call: `pending`, `ok`, or the code and outcome of its error. */
function watch(calls: Readonly<Record<string, PromiseLike<unknown>>>): Record<string, string> {
  const statuses: Record<string, string> = {}
  for (const [name, call] of Object.entries(calls)) {
    statuses[name] = 'pending'
    call.then(
      () => {
        statuses[name] = 'ok'
      },
      (error: unknown) => {
        statuses[name] = CopycatError.is(error) ? `${error.code.replace('COPYCAT_', '')} ${error.outcome}` : String(error)
      },
    )
  }

  return statuses
}

describe('Without any member', () => {
  it('calls that were never sent are not applied', async () => {
    await using cluster = await TestCluster.open({ size: 1, resources: [DistributedMap, DistributedLock] })
    const client = await cluster.client()
    const map = await cluster.until(client.create('/map', DistributedMap<string, number>))
    const lock = await cluster.until(client.create('/lock', DistributedLock))

    await cluster.kill(1)
    const controller = new AbortController()
    const calls = watch({
      put: map.set('a', 1, { timeout: 100 }),
      lock: lock.lock({ timeout: 100 }),
      abortedPut: map.set('a', 1, { signal: controller.signal }),
      abortedLock: lock.lock({ signal: controller.signal }),
    })
    await cluster.advance(50)

    controller.abort()
    await cluster.advance(60)

    expect(calls).toEqual({
      put: 'TIMEOUT not-applied',
      lock: 'TIMEOUT not-applied',
      abortedPut: 'ABORTED not-applied',
      abortedLock: 'ABORTED not-applied',
    })
  })
})

describe('Without a majority', () => {
  it('calls end within callTimeout, listeners go on, and nothing takes effect minutes later', { tags: 'heavy' }, async () => {
    await using cluster = await TestCluster.open({
      resources: [DistributedMap, DistributedQueue, DistributedLock, DistributedLeaderElection],
    })
    const leader = await cluster.leader()
    const [stays, goes] = cluster.members.filter((id) => id !== leader)
    const copycat = cluster.replica(stays!)
    const [map, queue, lock, other, election] = await cluster.until(
      Promise.all([
        copycat.create('/map', DistributedMap<string, number>),
        copycat.create('/queue', DistributedQueue<string>),
        copycat.create('/lock', DistributedLock),
        copycat.create('/other', DistributedLock),
        copycat.create('/election', DistributedLeaderElection),
      ]),
    )

    const handle = await cluster.until(lock.lock())
    const lost = await cluster.until(copycat.create('/lost', DistributedLock).then((resource) => resource.lock()))
    const received: number[] = []
    const elected: number[] = []
    await cluster.until(map.onChange('late', ({ value }) => received.push(value!)))

    await cluster.until(election.campaign())
    await cluster.until(election.onElection((epoch) => void elected.push(epoch)))
    const patient = queue.take({ timeout: Infinity })
    const waiting = watch({ lock: lock.lock(), take: queue.take(), campaign: election.campaign(), patient })
    await cluster.advance(100)

    // The majority is lost.
    await cluster.kill(leader)
    await cluster.kill(goes!)

    const calls = watch({
      put: map.set('late', 1),
      get: map.get('late'),
      quick: map.set('late', 2, { timeout: 1_000 }),
      tryLock: other.tryLock({ timeout: 1_000 }),
      onChange: map.onChange(() => undefined),
      release: handle.release(),
    })
    await cluster.advance(1_001)
    expect(calls['quick']).toBe('TIMEOUT unknown')

    await cluster.advance(29_000)
    expect(calls).toEqual({
      put: 'TIMEOUT unknown',
      get: 'TIMEOUT not-applied',
      quick: 'TIMEOUT unknown',
      tryLock: 'TIMEOUT unknown',
      onChange: 'pending',
      // The lock was lost with the session lease, so there is nothing to wait for.
      release: 'ok',
    })
    expect(waiting).toEqual({
      lock: 'TIMEOUT unknown',
      take: 'TIMEOUT not-applied',
      campaign: 'TIMEOUT unknown',
      patient: 'pending',
    })

    const late = watch({ release: lost.release(), dispose: lost[Symbol.asyncDispose]() })
    await cluster.advance(0)
    expect(late).toEqual({ release: 'LOCK_LOST unknown', dispose: 'ok' })

    // The majority returns.
    await cluster.restart(leader, goes!)
    await cluster.until(queue.add('item'))
    await cluster.advance(1_000)

    expect(waiting['patient']).toBe('ok')
    expect(calls['onChange']).toBe('ok')
    expect(await cluster.until(map.get('late'))).toBeUndefined()
    expect(received).toEqual([])
    expect(await cluster.until(lock.tryLock())).toBeDefined()
    expect(elected).toHaveLength(1)
  })
})
