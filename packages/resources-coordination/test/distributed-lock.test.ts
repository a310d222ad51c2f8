import { describe, expect, it } from 'vitest'
import { DistributedLock } from '../src/index.ts'
import { drain, settled, twoClients } from '@copycat/resource-manager/test/worlds'

describe('DistributedLock', () => {
  it('can be used by several tasks that share an instance', async () => {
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
        await handle.release()
      }),
    )

    expect(order.join('')).toBe('aabbcc')
    expect(await other.resource.isLocked()).toBe(false)
  })

  it('accepts a computed timeout in tryLock', async () => {
    const { one, other } = await twoClients(DistributedLock)
    const handle = await one.resource.lock()

    const trying = other.resource.tryLock({ timeout: 1.1 * 3_600_000 })
    await settled()
    await handle.release()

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

  it('can be locked and released repeatedly, also after a failed call', async () => {
    const { one, other } = await twoClients(DistributedLock)

    for (let turn = 0; turn < 2; turn++) {
      await expect(one.resource.lock({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
      const handle = await one.resource.lock()
      await handle.release()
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
