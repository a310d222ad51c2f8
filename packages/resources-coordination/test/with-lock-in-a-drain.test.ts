import { once } from 'node:events'
import { settled, twoClients } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it, vi } from 'vitest'
import { DistributedLock } from '../src/index.ts'

const tooLate = { code: 'COPYCAT_CLOSED', outcome: 'not-applied' }

async function openDraining() {
  const { one, other } = await twoClients(DistributedLock)
  const { client, resource: lock } = one
  const stopping = new AbortController()
  vi.spyOn(client, 'stopping', 'get').mockReturnValue(stopping.signal)
  client.drain()

  return { client, lock, otherLock: other.resource, stopping }
}

describe('withLock during a drain', () => {
  it('counts its callback as work, but not its wait', async () => {
    const { client, lock, otherLock } = await openDraining()
    const held = await otherLock.lock()

    const hadWorkInside = lock.withLock(() => client.hasWork)
    await settled()
    expect(client.hasWork).toBe(false)

    await held.release()
    expect(await hadWorkInside).toBe(true)
    expect(client.hasWork).toBe(false)
  })

  it('leaves no work behind if its callback throws', async () => {
    const { client, lock } = await openDraining()

    const failing = lock.withLock(() => Promise.reject(new Error('a typo')))

    await expect(failing).rejects.toThrow('a typo')
    expect(client.hasWork).toBe(false)
  })

  it('keeps the lock when jobs are told to stop, and resolves if its callback ignores the signal', async () => {
    const { lock, otherLock, stopping } = await openDraining()

    await lock.withLock(async (handle) => {
      stopping.abort()

      expect(await otherLock.holders()).toMatchObject([{ token: handle.token }])
    })
  })

  it('fires no signal when jobs are told to stop, so that work which then finishes counts', async () => {
    const { lock, stopping } = await openDraining()

    const wasAborted = lock.withLock(({ signal }) => {
      stopping.abort()
      return signal.aborted
    })

    expect(await wasAborted).toBe(false)
  })

  it('starts no callback whose lock arrives after jobs were told to stop, and gives the lock back', async () => {
    const { lock, otherLock, stopping } = await openDraining()
    const held = await otherLock.lock()
    const book = vi.fn()
    const booking = lock.withLock(book).catch((error: unknown) => error)
    await settled()

    stopping.abort()
    await held.release()

    expect(await booking).toMatchObject(tooLate)
    expect(book).not.toHaveBeenCalled()
    expect(await lock.isLocked()).toBe(false)
  })

  it('lets a running callback take a second lock after jobs were told to stop', async () => {
    const { lock, stopping } = await openDraining()

    const transfer = lock.forKey('from').withLock(() => {
      stopping.abort()
      return lock.forKey('to').withLock(() => 'transferred')
    })

    expect(await transfer).toBe('transferred')
  })

  it('lets a running callback finish what it has begun under an inner lock', async () => {
    const { lock, stopping } = await openDraining()
    const book = () => once(stopping.signal, 'abort').then(() => lock.forKey('books').withLock(() => 'booked'))

    const booked = lock.withLock(async () => {
      const { booking } = await lock.forKey('inner').withLock(() => ({ booking: book() }))
      stopping.abort()
      return booking
    })

    expect(await booked).toBe('booked')
  })

  it('starts no callback for what an earlier one has left behind', async () => {
    const { lock, stopping } = await openDraining()
    const { leftBehind } = await lock.withLock(() => ({
      leftBehind: once(stopping.signal, 'abort').then(() => lock.withLock(() => 'booked')),
    }))

    stopping.abort()

    await expect(leftBehind).rejects.toMatchObject(tooLate)
  })
})

it('withLock does not start its callback if the lock arrives while the client is closing', async () => {
  const { one, other } = await twoClients(DistributedLock)
  const held = await other.resource.lock()
  const book = vi.fn()
  const booking = one.resource.withLock(book).catch((error: unknown) => error)
  await settled()

  vi.spyOn(one.client, 'isClosed', 'get').mockReturnValue(true)
  await held.release()

  expect(await booking).toMatchObject({ code: 'COPYCAT_CLOSED', outcome: 'not-applied' })
  expect(book).not.toHaveBeenCalled()
})
