import { dropEvents, reportGap, settled, twoClients } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it, vi } from 'vitest'
import { DistributedLeaderElection, DistributedLock, DistributedSemaphore } from '../src/index.ts'

const lost = { code: 'COPYCAT_LOCK_LOST', outcome: 'unknown' }

describe('withLock', () => {
  it('rejects if the lock was lost before its function returned', async () => {
    const { one } = await twoClients(DistributedLock)

    await expect(one.resource.withLock(() => one.client.suspend())).rejects.toMatchObject(lost)
  })

  it('rejects if its function has ignored the loss that release() reported', async () => {
    const { one } = await twoClients(DistributedLock)

    const working = one.resource.withLock(async (handle) => {
      one.client.suspend()
      await handle.release().catch(() => undefined)
    })

    await expect(working).rejects.toMatchObject(lost)
  })

  it('rejects if the lease has run out, although a blocked event loop has kept the signal from firing', async () => {
    const { one } = await twoClients(DistributedLock)

    const working = one.resource.withLock(() => void vi.spyOn(one.client.lease, 'isValid').mockReturnValue(false))

    await expect(working).rejects.toMatchObject(lost)
  })

  it('resolves if the session is lost after its function has released the lock', async () => {
    const { one } = await twoClients(DistributedLock)

    const result = await one.resource.withLock(async (handle) => {
      await handle.release()
      one.client.suspend()
      return 'done'
    })

    expect(result).toBe('done')
  })

  it('keeps the error of a function that throws after the loss', async () => {
    const { one } = await twoClients(DistributedLock)

    const working = one.resource.withLock(() => {
      one.client.suspend()
      throw new RangeError('no stock')
    })

    await expect(working).rejects.toThrow(RangeError)
  })
})

describe('a permit that was lost', () => {
  async function losePermit() {
    const { one } = await twoClients(DistributedSemaphore)
    await one.resource.initialize(1)
    const permit = await one.resource.acquire()
    one.client.suspend()
    return permit
  }

  it('rejects the end of its block', async () => {
    const permit = await losePermit()

    await expect(permit[Symbol.asyncDispose]()).rejects.toMatchObject(lost)
  })

  it('rejects its first release, and only that', async () => {
    const permit = await losePermit()

    await expect(permit.release()).rejects.toMatchObject(lost)

    await permit.release()
    await permit[Symbol.asyncDispose]()
  })
})

it('a lock is not handed out if it was deleted among the events that were dropped during its request', async () => {
  const { one, other } = await twoClients(DistributedLock)
  const submit = one.client.submitCommand.bind(one.client)
  vi.spyOn(one.client, 'submitCommand').mockImplementationOnce(async (write, decode) => {
    const grant = await submit(write, decode)
    dropEvents(one.client)
    await other.copycat.delete('/it', { force: true })
    reportGap(one.client)
    await settled()
    return grant
  })

  await expect(one.resource.lock()).rejects.toMatchObject({ code: 'COPYCAT_LOCK_LOST' })
})

describe('a leader whose listener is running', () => {
  async function elect() {
    const { one, other } = await twoClients(DistributedLeaderElection)
    const work = Promise.withResolvers<void>()
    const started = Promise.withResolvers<AbortSignal>()
    const listener = await one.resource.onElection((_, signal) => {
      started.resolve(signal)
      return work.promise
    })
    const successor = vi.fn()
    await other.resource.onElection(successor)

    return { ...one, listener, work, successor, signal: await started.promise }
  }

  it.each<[string, (leader: Awaited<ReturnType<typeof elect>>) => unknown]>([
    ['a drain', ({ client }) => client.drain()],
    ['resign()', ({ resource }) => resource.resign()],
    ['closing the listener', ({ listener }) => listener.close()],
  ])('gets its signal at %s, and is replaced only when the listener has finished', async (_, stop) => {
    const leader = await elect()

    await stop(leader)
    await settled()
    expect(leader.signal.aborted).toBe(true)
    expect(leader.successor).not.toHaveBeenCalled()

    leader.work.resolve()
    await settled()
    expect(leader.successor).toHaveBeenCalledOnce()
  })

  it('can await its own resignation', async () => {
    const { one, other } = await twoClients(DistributedLeaderElection)
    const first = await other.resource.campaign()
    await one.resource.onElection(() => one.resource.resign())
    const next = other.resource.campaign()
    await settled()

    await first.resign()

    expect((await next).signal.aborted).toBe(false)
  })
})
