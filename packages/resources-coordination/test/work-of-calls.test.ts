// @module-tag lengthy
import { EventType, type Resource, type ResourceType } from '@copycat/core'
import { range } from '@copycat/resource-manager/test/replay'
import { settled } from '@copycat/resource-manager/test/worlds'
import { createFixture } from '@copycat/resource-manager/testing'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { DistributedGroup, DistributedLock, DistributedTopic } from '../src/index.ts'

afterEach(() => void vi.restoreAllMocks())

async function open<R extends Resource>(type: ResourceType<R>) {
  const { cluster, parties } = await createFixture(type)
  return { cluster, ...parties[0]!, other: parties[1]!.resource }
}

describe('a large group', () => {
  it('names its oldest member, though all members would not fit in an answer', async () => {
    const { cluster, resource: group } = await open(DistributedGroup<string>)
    await group.join('first')
    await Promise.all(range(3).map(() => group.join('x'.repeat(6 * 1024 * 1024))))
    const query = vi.spyOn(cluster, 'query')

    expect(await group.oldest()).toMatchObject({ metadata: 'first' })
    expect((query.mock.results[0]!.value as Uint8Array).length).toBeLessThan(50)
  })

  it('names its oldest member before the switch', async () => {
    const { cluster, resource: group } = await open(DistributedGroup<string>)
    cluster.activate(1)
    await group.join('first')

    expect(await group.oldest()).toMatchObject({ metadata: 'first' })
  })

  it('does not show a new member to each membership of a client that listens', async () => {
    const { resource: group, other } = await open(DistributedGroup<number>)
    await Promise.all(range(200).map((n) => group.join(n)))
    const listener = vi.fn()
    await group.onJoin(listener)
    const match = vi.spyOn(EventType.prototype, 'match')

    await other.join(-1)
    await settled()

    expect(listener).toHaveBeenCalledOnce()
    expect(match.mock.calls.length).toBeLessThan(20)
  })
})

describe('one more listener of a topic', () => {
  it('starts without visiting the others', async () => {
    const { resource: topic } = await open(DistributedTopic<number>)
    await Promise.all(range(200).map(() => topic.onMessage(() => {})))
    const match = vi.spyOn(EventType.prototype, 'match')

    await topic.onMessage(() => {})

    expect(match.mock.calls.length).toBeLessThan(10)
  })
})

describe('a client that holds many locks', () => {
  async function holdMany() {
    const opened = await open(DistributedLock)
    const handles = await Promise.all(range(1_200).map((n) => opened.resource.forKey(`k${n}`).lock()))
    return { ...opened, handles, submit: vi.spyOn(opened.client, 'submitCommand') }
  }

  it('loses all at once when it closes, with one error and without a command', async () => {
    const { cluster, client, handles, submit } = await holdMany()
    const early = handles.slice(0, -1).map(({ signal }) => signal)

    client.end('closed')
    const reasons = new Set<unknown>([...early, handles.at(-1)!.signal].map(({ reason }): unknown => reason))
    cluster.advance(10)

    expect([...reasons]).toMatchObject([{ code: 'COPYCAT_LOCK_LOST' }])
    expect(submit).not.toHaveBeenCalled()
    expect(() => handles[1_000]!.token).toThrow('may have been lost')
  })

  it('loses all at once when the lock is deleted, with one error', async () => {
    const { copycat, handles, submit } = await holdMany()

    await copycat.delete('/it', { force: true })

    expect([...new Set(handles.map(({ signal }): unknown => signal.reason))]).toMatchObject([{ message: "'/it' was deleted" }])
    expect(submit).toHaveBeenCalledOnce()
    await expect(handles[0]!.release()).rejects.toMatchObject({ code: 'COPYCAT_LOCK_LOST' })
  })

  it('releases them in slices when its lease ends', async () => {
    const { cluster, client, other, submit } = await holdMany()

    client.suspend()
    expect(submit).not.toHaveBeenCalled()

    cluster.advance(10)
    await settled()
    expect(submit).toHaveBeenCalledTimes(1_200)
    expect(await other.forKey('k1199').isLocked()).toBe(false)
  })
})
