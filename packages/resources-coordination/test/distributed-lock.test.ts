import { describe, expect, it } from 'vitest'
import { DistributedLock } from '../src/index.ts'
import { drain, settled, twoClients } from '@copycat/resource-manager/test/worlds'

const notHeld = { code: 'COPYCAT_NOT_HELD', message: expect.stringContaining('release() on the handle') as string }

describe('DistributedLock', () => {
  it('can be unlocked by several tasks that share an instance', async () => {
    const { one, other } = await twoClients(DistributedLock)
    const order: string[] = []

    await Promise.all(
      ['a', 'b', 'c'].map(async (task) => {
        const handle = await one.resource.lock()

        // Reading the signal must not change who owns the handle.
        expect(handle.signal.aborted).toBe(false)

        order.push(task)
        await settled()
        order.push(task)
        await one.resource.unlock()
      }),
    )

    expect(order.join('')).toBe('aabbcc')
    expect(await other.resource.isLocked()).toBe(false)
  })

  it.each(['before', 'after'])(
    'refuses unlock() of a task that has lost it, when another task began to wait %s the grant and has it now',
    async (when) => {
      const { one, other } = await twoClients(DistributedLock)
      const first = one.resource.lock()
      if (when === 'after') await first
      const waiting = one.resource.lock()
      await settled()

      one.client.suspend()

      const next = await waiting
      await expect(one.resource.unlock()).rejects.toMatchObject(notHeld)
      expect(next.signal.aborted).toBe(false)

      await one.resource.unlock()
      expect(await other.resource.isLocked()).toBe(false)
    },
  )

  it('accepts a computed timeout in tryLock', async () => {
    const { one, other } = await twoClients(DistributedLock)
    await one.resource.lock()

    const trying = other.resource.tryLock({ timeout: 1.1 * 3_600_000 })
    await settled()
    await one.resource.unlock()

    expect(await trying).toBeDefined()
  })

  it('shows every client who holds it, and how many wait', async () => {
    const { one, other } = await twoClients(DistributedLock)
    const handle = await one.resource.lock()
    const next = other.resource.lock()
    await settled()

    for (const { resource } of [one, other]) {
      expect(await resource.holders()).toEqual([{ token: handle.token, session: one.client.session }])
      expect(await resource.waiting()).toBe(1)
    }

    await handle.release()
    const nextHold = await next
    await nextHold.release()
    expect(await one.resource.holders()).toEqual([])
    expect(await one.resource.waiting()).toBe(0)
  })

  it('can be locked and unlocked repeatedly, also after a failed call', async () => {
    const { one, other } = await twoClients(DistributedLock)

    for (let turn = 0; turn < 2; turn++) {
      await expect(one.resource.lock({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
      await one.resource.lock()
      await one.resource.unlock()
    }

    expect(await other.resource.isLocked()).toBe(false)
  })

  it('can be released but not locked by a draining client', async () => {
    const { one, other } = await twoClients(DistributedLock)
    const handle = await one.resource.lock()
    const next = other.resource.lock()
    await settled()

    drain(one.client)
    await handle.release()

    expect((await next).signal.aborted).toBe(false)
    await expect(one.resource.lock()).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
  })
})
