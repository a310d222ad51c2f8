import { getEventListeners } from 'node:events'
import { Readable } from 'node:stream'
import { settled } from '@copycat/resource-manager/test/worlds'
import { createFixture } from '@copycat/resource-manager/testing'
import { describe, expect, it } from 'vitest'
import { DistributedMap, DistributedSortedMap } from '../src/index.ts'

const finished = { done: true, value: undefined }

describe.each([DistributedMap<string, number>, DistributedSortedMap<number>])('a quiet watch of a $type', (type) => {
  async function openMap() {
    const { cluster, parties } = await createFixture<InstanceType<typeof type>>(type)
    const isSubscribed = (): boolean => {
      const [status] = cluster.runtime.listResources!({ prefix: '', after: '', limit: 1 })
      return (status?.users ?? []).length > 0
    }
    return { map: parties[0]!.resource, isSubscribed }
  }

  it('ends at return(), and leaves nothing behind', async () => {
    const { map, isSubscribed } = await openMap()
    const { signal } = new AbortController()
    const watch = map.watch({ signal })
    const next = watch.next()
    await settled()
    expect(isSubscribed()).toBe(true)

    await watch.return()

    expect(await next).toEqual(finished)
    expect(isSubscribed()).toBe(false)
    expect(getEventListeners(signal, 'abort')).toEqual([])
  })

  it('ends at return() at any moment of its start', async () => {
    const { map, isSubscribed } = await openMap()

    for (let microtasks = 0; microtasks < 40; microtasks++) {
      const watch = map.watch()
      const next = watch.next()
      for (let passed = 0; passed < microtasks; passed++) await Promise.resolve()

      await watch.return()

      expect(await next).toEqual(finished)
      expect(isSubscribed()).toBe(false)
    }
  })

  it('ends at throw(), which rejects with its error', async () => {
    const { map } = await openMap()
    const watch = map.watch()
    const next = watch.next()
    await settled()

    const throwing = watch.throw(new Error('the tab was closed'))

    await expect(throwing).rejects.toThrow('the tab was closed')
    expect(await next).toEqual(finished)
  })

  it('ends when its stream is destroyed', async () => {
    const { map, isSubscribed } = await openMap()
    const stream = Readable.from(map.watch()).resume()
    await settled()

    await new Promise((resolve) => stream.on('close', resolve).destroy())

    expect(isSubscribed()).toBe(false)
  })

  it('shares one abort listener with the other watches of its map, so that Node.js warns of no leak', async () => {
    const { map } = await openMap()
    const { signal } = new AbortController()
    const abortable = map.withOptions({ signal })

    for (let count = 0; count < 3; count++) void abortable.watch().next()
    await settled()

    expect(getEventListeners(signal, 'abort')).toHaveLength(1)
  })

  it('rejects when the default signal of its map fires', async () => {
    const { map } = await openMap()
    const request = new AbortController()
    const next = map.withOptions({ signal: request.signal }).watch().next()
    await settled()

    request.abort('gone')

    await expect(next).rejects.toMatchObject({ code: 'COPYCAT_ABORTED', cause: 'gone' })
  })
})
