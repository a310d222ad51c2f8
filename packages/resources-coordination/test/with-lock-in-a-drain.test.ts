import { settled, twoClients } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it, vi } from 'vitest'
import { DistributedLock } from '../src/index.ts'

const notStarted = { code: 'COPYCAT_CLOSED', outcome: 'not-applied' }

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

  it('fires the signal when handlers must stop, but keeps the lock until the callback ends', async () => {
    const { lock, otherLock, stopping } = await openDraining()

    await lock.withLock(async (handle) => {
      stopping.abort()

      expect(handle.signal.reason).toMatchObject({ code: 'COPYCAT_LOCK_LOST' })
      expect(await otherLock.holders()).toMatchObject([{ token: handle.token }])
    })

    expect(await otherLock.isLocked()).toBe(false)
  })

  it('releases a lock that is granted too late, without starting the callback', async () => {
    const { lock, otherLock, stopping } = await openDraining()
    const callback = vi.fn()

    const call = lock.withLock(callback)
    stopping.abort()

    await expect(call).rejects.toMatchObject(notStarted)
    expect(callback).not.toHaveBeenCalled()
    expect(await otherLock.isLocked()).toBe(false)
  })

  it('stops waiting when handlers must stop, and releases a later grant', async () => {
    const { lock, otherLock, stopping } = await openDraining()
    const held = await otherLock.lock()
    const onRejected = vi.fn()
    lock.withLock(vi.fn()).catch(onRejected)
    await settled()

    stopping.abort()
    await settled()
    expect(onRejected).toHaveBeenCalledWith(expect.objectContaining(notStarted))

    await held.release()
    await settled()
    expect(await otherLock.isLocked()).toBe(false)
  })

  it('does not begin to wait once handlers must stop', async () => {
    const { lock, otherLock, stopping } = await openDraining()
    await otherLock.lock()

    stopping.abort()

    await expect(lock.withLock(vi.fn())).rejects.toMatchObject(notStarted)
  })
})
