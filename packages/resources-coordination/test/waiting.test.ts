import type { OperationOptions } from '@copycat/core'
import { OverloadedError } from '@copycat/protocol'
import { createFixture, type StateMachineClient } from '@copycat/resource-manager/testing'
import { describe, expect, it } from 'vitest'
import { DistributedBarrier, DistributedCountDownLatch, DistributedLeaderElection, DistributedLock } from '../src/index.ts'
import { settled } from '@copycat/resource-manager/test/worlds'

const timeout = 1_000

describe('a wait with a timeout', () => {
  it('for a lock rejects with TimeoutError, and the next request gets the lock', async () => {
    const { cluster, parties } = await createFixture(DistributedLock, 3)
    const one = parties[0]!
    const two = parties[1]!
    const three = parties[2]!
    const handle = await one.resource.lock()
    const { token } = handle

    const late = expect(two.resource.lock({ timeout })).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'unknown' })
    const patient = three.resource.lock({ timeout: 2 * timeout })
    await settled()

    cluster.advance(timeout)
    await late
    await handle.release()

    expect((await patient).token).toBeGreaterThan(token)
  })

  it('that succeeds leaves no timer behind', async () => {
    const { parties } = await createFixture(DistributedLock, 1)
    const one = parties[0]!
    const timers: boolean[] = []
    one.client.after = () => {
      const at = timers.push(true) - 1
      return { cancel: () => void (timers[at] = false) }
    }

    await one.resource.lock({ timeout })

    expect(timers).toEqual([false])
  })

  it('is refused for an invalid timeout', async () => {
    const { parties } = await createFixture(DistributedLock, 1)
    const one = parties[0]!
    await expect(one.resource.lock({ timeout: Number.NaN })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })

  it('sends its request with its own timeout, not with the default one', async () => {
    const sent: (number | undefined)[] = []
    const inAdvance = { timeout: 200 }

    const hear = ({ client }: { readonly client: StateMachineClient }): void => {
      client.submitCommand = (_write, _decode, options?: OperationOptions) => {
        sent.push(options?.timeout)
        return new Promise(() => undefined)
      }
    }

    const {
      parties: [locking],
    } = await createFixture(DistributedLock, 1)
    const {
      parties: [meeting],
    } = await createFixture(DistributedBarrier, 1)
    const {
      parties: [passing],
    } = await createFixture(DistributedCountDownLatch, 1)

    for (const party of [locking!, meeting!, passing!]) hear(party)
    void locking!.resource.withOptions(inAdvance).lock({ timeout })
    void meeting!.resource.withOptions(inAdvance).await({ timeout })
    void passing!.resource.withOptions(inAdvance).await({ timeout })
    await settled()

    expect(sent).toEqual([timeout, timeout, timeout])
  })

  it('also ends a campaign, a barrier and a latch', async () => {
    const election = await createFixture(DistributedLeaderElection)
    await election.parties[0]!.resource.campaign()

    const barrier = await createFixture(DistributedBarrier)
    await barrier.parties[0]!.resource.initialize(2)
    const latch = await createFixture(DistributedCountDownLatch)
    await latch.parties[0]!.resource.trySetCount(1)

    const waits = [
      election.parties[1]!.resource.campaign({ timeout }),
      barrier.parties[1]!.resource.await({ timeout }),
      latch.parties[1]!.resource.await({ timeout }),
    ].map((wait) => expect(wait).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT' }))
    await settled()

    for (const { cluster } of [election, barrier, latch]) cluster.advance(timeout)
    await Promise.all(waits)
  })
})

it('a wait that ends with its session has an unknown outcome, because the lock may have been granted (X2)', async () => {
  const { parties } = await createFixture(DistributedLock)
  const one = parties[0]!
  const two = parties[1]!
  const handle = await one.resource.lock()
  const late = expect(two.resource.lock()).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED', outcome: 'unknown' })
  await settled()

  two.client.miss(true)
  await handle.release()
  two.client.end('expired')
  await late
})

it('a wait for a deleted lock has an unknown outcome if the event of a grant was missed', async () => {
  const { parties } = await createFixture(DistributedLock)
  const one = parties[0]!
  const other = parties[1]!
  const handle = await other.resource.lock()
  const waiting = one.resource.lock()
  await settled()

  one.client.miss(true)
  await handle.release()

  // The check of the request arrives after the event of the deletion.
  one.client.failNext(new OverloadedError('on purpose'))
  one.client.miss(false)
  const deleting = other.copycat.delete('/it', { force: true })

  await expect(waiting).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED', outcome: 'unknown', path: '/it' })

  await deleting
})
