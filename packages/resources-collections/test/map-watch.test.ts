import { ResourceClient } from '@copycat/core'
import { dropEvents, oneClient, reportGap, settled, twoClients } from '@copycat/resource-manager/test/worlds'
import { SessionExpiredError } from '@copycat/protocol'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { ClosedError } from '@copycat/utils'
import { describe, expect, it, vi } from 'vitest'
import { DistributedMap } from '../src/index.ts'
import { type Change, Reader } from './watch-reader.ts'

const ended = { done: true, value: undefined }

/** The numbers from 1 to `last`. */
const upTo = (last: number): number[] => Array.from({ length: last }, (_, at) => at + 1)

/** Sets the values from 1 to `changes` and deletes the map while a watch is not read. @returns what the watch yields then. */
async function readAfterDeletion(changes: number): Promise<unknown[]> {
  const { one, other } = await twoClients(DistributedMap<string, number>)
  const watch = one.resource.watch()
  const first = watch.next()
  await settled()
  await other.resource.set('key', 0)
  await first

  for (const value of upTo(changes)) await other.resource.set('key', value)
  await other.copycat.delete('/it')

  const items: unknown[] = []
  const readAll = async (): Promise<void> => {
    for await (const item of watch) items.push(item.type === 'gap' ? 'gap' : item.value)
  }
  await expect(readAll()).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED' })

  return items
}

describe('DistributedMap, watched', () => {
  it('ends after the last change when the map is deleted, like its listeners', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const received: number[] = []
    let deletions = 0
    await one.resource.onChange(({ value }) => received.push(value!), { onDelete: () => deletions++ })
    const watch = one.resource.watch()
    const first = watch.next()
    await settled()

    await other.resource.set('a', 1)
    await other.resource.set('a', 2)
    await other.copycat.delete('/it')
    await settled()

    expect(received).toEqual([1, 2])
    expect(deletions).toBe(1)
    expect(await first).toMatchObject({ value: { key: 'a', value: 1 } })
    expect(await watch.next()).toMatchObject({ value: { key: 'a', value: 2 } })
    await expect(watch.next()).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED', path: '/it' })
    expect(await watch.next()).toEqual(ended)
  })

  it('goes on after a second gap that it learns of while it fetches the changes of an empty first one', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const reader = new Reader(one.resource)
    await settled()
    const query = one.client.submitQuery.bind(one.client)
    vi.spyOn(one.client, 'submitQuery').mockImplementationOnce(async (write, decode) => {
      const changes = await query(write, decode)
      reportGap(one.client)
      await settled()
      return changes
    })

    reportGap(one.client)
    await settled()
    await settled()
    await other.resource.set('a', 1)
    await reader.stop()

    expect(reader.items).toMatchObject([{ key: 'a', value: 1 }])
  })

  it('yields the changes of a deleted map that have arrived', async () => {
    const items = await readAfterDeletion(3)

    expect(items).toEqual([1, 2, 3])
  })

  it('ends with a gap if it could not keep all changes of a deleted map', { tags: 'heavy' }, async () => {
    // A watch keeps 1,024 unread changes.
    const items = await readAfterDeletion(1_100)

    expect(items.length).toBeGreaterThan(1_000)
    expect(items).toEqual([...upTo(items.length - 1), 'gap'])
  })

  it('yields the changes that have arrived if the map is deleted before the watch has found its start', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const watch = one.resource.watch()
    const first = watch.next()

    void other.resource.set('a', 1)
    void other.copycat.delete('/it')

    expect(await first).toMatchObject({ value: { key: 'a', value: 1 } })
    await expect(watch.next()).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED' })
  })

  it('starts with the first change if the map had a listener then', async () => {
    const one = await oneClient(DistributedMap<string, number>)
    await one.resource.onChange(() => undefined)
    await one.resource.set('a', 1)
    await one.resource.set('b', 2)

    const watch = one.resource.watch({ from: 0 })

    expect(await watch.next()).toMatchObject({ value: { key: 'a' } })
    expect(await watch.next()).toMatchObject({ value: { key: 'b' } })
  })

  it('ends when the map is deleted while the watch waits', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const next = one.resource.watch().next()
    await settled()

    await other.copycat.delete('/it')

    await expect(next).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED' })
  })

  it('misses no change after the cluster has registered the subscription', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const watch = one.resource.watch()
    const first = watch.next()

    await one.resource.set('a', 1)
    await other.resource.set('a', 2)
    await settled()
    await other.resource.set('a', 3)
    expect(await first).toMatchObject({ value: { key: 'a', value: 1 } })

    one.client.end('expired')
    one.client.recover()
    for (const value of [2, 3]) expect(await watch.next()).toMatchObject({ value: { key: 'a', value } })
  })

  it('yields a gap if events are lost before the watch has found its start', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const watch = one.resource.watch()

    dropEvents(one.client)
    const first = watch.next()
    await other.resource.set('a', 1)
    reportGap(one.client)

    expect(await first).toEqual({ done: false, value: { type: 'gap' } })
  })

  it('yields the current state if asked for, and each later change once', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const map = one.resource
    const writer = other.resource
    await map.setAll(Object.entries({ a: 1, b: 2 }))

    const watch = new Reader(map, { initial: true })
    await writer.set('b', 3)
    await writer.delete('a')
    await settled()
    await writer.set('c', 4)
    await watch.stop()

    const state = new Map<string, number>()
    for (const { type, key, value } of watch.changes) {
      if (type === 'set' || type === 'update') state.set(key, value!)
      else state.delete(key)
    }
    expect(Object.fromEntries(state)).toStrictEqual({ b: 3, c: 4 })
    expect(watch.items.map(({ type }) => type)).not.toContain('gap')

    const seen = watch.changes.map(({ key, version }) => `${key} ${version}`)
    expect(new Set(seen).size).toBe(seen.length)
  })

  it('continues after the last change, also between changes of one command', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const map = one.resource
    const writer = other.resource
    const first = new Reader(map)
    await settled()

    await writer.set('a', 1)
    await first.stop()

    await writer.setAll([
      ['a', 2],
      ['b', 2],
    ])
    await writer.delete('a')

    const second = new Reader(map, { from: first.last })
    await writer.set('c', 3)
    await second.stop()
    expect(second.items.map((item) => item.type)).toEqual(['update', 'set', 'delete', 'set'])

    const third = new Reader(map, { from: first.last, key: 'a' })
    await third.stop()
    expect(third.items.map((item) => item.type)).toEqual(['update', 'delete'])
  })

  it('continues after any stored position, also between changes of one command', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const map = one.resource
    const writer = other.resource
    const all = new Reader(map)
    const ofB = new Reader(map, { key: 'b' })
    const received: Change[] = []
    await map.onChange((change) => received.push(change))
    await settled()

    await writer.set('a', 1)
    await writer.setAll([
      ['a', 2],
      ['b', 2],
      ['c', 2],
      ['b', 3],
    ])
    await writer.clear()
    await all.stop()
    await ofB.stop()

    expect(all.changes.map(({ ordinal }) => ordinal)).toEqual([1, 1, 2, 3, 4, 1, 2, 3])
    expect(ofB.changes.map(({ ordinal }) => ordinal)).toEqual([1, 2, 1])
    expect(received).toEqual(all.changes)

    const watches = [
      { changes: all.changes, options: {} },
      { changes: ofB.changes, options: { key: 'b' } },
    ]
    for (const { changes, options } of watches) {
      for (const [at, { version, ordinal }] of changes.entries()) {
        const from = JSON.parse(JSON.stringify({ version, ordinal })) as Pick<Change, 'version' | 'ordinal'>
        const rest = new Reader(map, { ...options, from })
        await rest.stop()
        expect(rest.items).toEqual(changes.slice(at + 1))
      }
    }
  })

  it('yields all changes after a position in the initial state', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    await other.resource.set('a', 1)

    const state = new Reader(one.resource, { initial: true })
    await state.stop()
    expect(state.items).toMatchObject([{ type: 'set', key: 'a', ordinal: 0 }])

    const again = new Reader(one.resource, { initial: true, from: state.changes[0]! })
    await again.stop()
    expect(again.items).toMatchObject([{ type: 'gap' }, { type: 'set', key: 'a' }])
  })

  it('continues in a new session without a gap while the map keeps the changes', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const watch = new Reader(one.resource)
    await settled()
    await other.resource.set('a', 1)
    await settled()

    one.client.end('expired', true)
    await other.resource.set('b', 2)
    one.client.recover()
    await settled()

    await other.resource.set('c', 3)
    await watch.stop()

    const keys = watch.items.map((item) => (item.type === 'gap' ? 'gap' : item.key))
    expect(keys).toEqual(['a', 'b', 'c'])
  })

  it('yields a gap where changes are missing, and the state again if asked for', { tags: 'heavy' }, async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const moreThanTheMapKeeps = 2_200
    const plainWatch = new Reader(one.resource)
    const stateWatch = new Reader(one.resource, { initial: true })
    await settled()

    one.client.end('expired', true)
    for (let at = 0; at < moreThanTheMapKeeps; at++) await other.resource.set('a', at)
    one.client.recover()
    await settled()

    await other.resource.set('b', 1)
    await plainWatch.stop()
    await stateWatch.stop()

    const plainItems = plainWatch.items.map((item) => (item.type === 'gap' ? 'gap' : item.key))
    const stateItems = stateWatch.items.map((item) => (item.type === 'gap' ? 'gap' : `${item.key} ${item.value}`))
    expect(plainItems).toEqual(['gap', 'b'])
    expect(stateItems).toEqual(['gap', `a ${moreThanTheMapKeeps - 1}`, 'b 1'])
  })

  it('continues in a new session if the session ends during one of its requests', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    await other.resource.set('a', 1)

    const expired = new SessionExpiredError('the session has ended', { outcome: 'unknown' })
    for (let microtasks = 0; microtasks < 4; microtasks++) {
      const watch = new Reader(one.resource, { initial: true })

      // Another request fails each time: the subscription, the search for the start, and reading the state.
      for (let at = 0; at < microtasks; at++) await Promise.resolve()
      one.client.failNext(expired)
      await settled()

      await other.resource.set('b', microtasks)
      await watch.stop()
      expect(watch.items.at(-1)).toMatchObject({ key: 'b', value: microtasks })
    }
  })

  it.each(['expired', 'closed'] as const)('ends when its session has %s and the client gets no other', async (end) => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const watch = one.resource.watch()
    const first = watch.next()
    await settled()
    await other.resource.set('a', 1)
    await first
    const second = watch.next()

    one.client.end(end)

    await expect(second).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })
  })

  it('misses no change if events are lost while the session is alive', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const watch = one.resource.watch()
    const first = watch.next()
    await settled()

    await other.resource.set('a', 1)
    expect((await first).value).toMatchObject({ key: 'a', value: 1 })

    const second = watch.next()
    dropEvents(one.client)
    await other.resource.set('b', 2)
    reportGap(one.client)
    await other.resource.set('c', 3)

    expect((await second).value).toMatchObject({ key: 'b', value: 2 })
    expect(await watch.next()).toMatchObject({ value: { key: 'c', value: 3 } })
  })

  it('yields all changes from version 0 on, or a gap', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    await one.resource.set('a', 1)

    const types: string[] = []
    for await (const change of other.resource.watch({ from: 0, initial: true })) {
      types.push(change.type)
      if (types.length === 2) break
    }

    expect(types).toEqual(['gap', 'set'])
  })

  it('starts with a gap after a position in a deleted map, also if the new map has no changes yet', async () => {
    const cluster = new StateMachineCluster(new ResourceManager([DistributedMap]))
    const copycat = new ResourceClient(new StateMachineClient(cluster), new Serializer())
    const former = await copycat.create('/it', DistributedMap<string, number>)
    await former.set('a', 1)
    const { version } = (await former.getVersioned('a'))!
    await copycat.delete('/it')

    const map = await copycat.create('/it', DistributedMap<string, number>)
    for (const from of [version, { version, ordinal: 1 }, { version, ordinal: 0 }]) {
      const watch = map.watch({ from })
      expect(await watch.next()).toEqual({ done: false, value: { type: 'gap' } })
      await watch.return()
    }
  })

  it('yields changes that happen while it reads missed ones, also if that answer is late', async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const { client, resource } = one
    await resource.onChange(() => undefined)
    await resource.set('a', 0)

    // The other client writes while the answer to the first query is on its way.
    const submit = client.submitQuery.bind(client)
    let write = (): unknown => other.resource.set('a', 1)
    client.submitQuery = async (query, decode) => {
      const answer = await submit(query, (bytes) => bytes?.slice())
      await write()
      write = () => undefined
      await settled()
      return decode(answer)
    }

    const watch = resource.watch({ from: 0 })
    const values = [await watch.next(), await watch.next()].map(({ value }) => (value as Change).value)
    await watch.return()

    expect(values).toEqual([0, 1])
  })

  it('waits for a slow reader, and reads the changes that it could not keep from the map', { tags: 'heavy' }, async () => {
    const { one, other } = await twoClients(DistributedMap<string, number>)
    const moreThanAWatchKeeps = 1_500
    const watch = one.resource.watch()
    const first = watch.next()
    await settled()

    for (let at = 0; at < moreThanAWatchKeeps; at++) await other.resource.set('a', at)

    const seen: number[] = []
    for (let next = await first; next.done !== true; next = await watch.next()) {
      if (next.value.type !== 'gap') seen.push(next.value.value!)
      if (seen.at(-1) === moreThanAWatchKeeps - 1) break
    }

    await watch.return()

    expect(seen).toEqual(Array.from({ length: moreThanAWatchKeeps }, (_, at) => at))
  })

  it('ends when its signal fires, and removes its subscription', async () => {
    const one = await oneClient(DistributedMap<string, number>)
    const controller = new AbortController()
    const next = one.resource.watch({ signal: controller.signal }).next()
    await settled()

    const reason = new Error('stop')
    controller.abort(reason)

    const aborted = { code: 'COPYCAT_ABORTED', cause: reason }
    await expect(next).rejects.toMatchObject(aborted)
    await expect(one.resource.watch({ signal: controller.signal }).next()).rejects.toMatchObject(aborted)
  })

  describe('ends without an error when the client drains', () => {
    async function mapWithTwoKeys() {
      const { one, other } = await twoClients(DistributedMap<string, number>)
      for (const key of ['a', 'b']) await other.resource.set(key, 1)
      return one
    }

    it('while it waits for a change', async () => {
      const { client, resource } = await mapWithTwoKeys()
      const next = resource.watch().next()
      await settled()

      client.drain()

      expect(await next).toEqual(ended)
    })

    it('while it asks for the state', async () => {
      const { client, resource } = await mapWithTwoKeys()
      const first = resource.watch({ initial: true }).next()

      client.drain()

      expect(await first).toEqual(ended)
    })

    it('in the middle of the state, and so does a later watch', async () => {
      const { client, resource } = await mapWithTwoKeys()
      const changes = resource.watch({ initial: true })
      expect(await changes.next()).toMatchObject({ value: { key: 'a' } })

      client.drain()

      expect(await changes.next()).toEqual(ended)
      expect(await resource.watch().next()).toEqual(ended)
    })
  })

  it('rejects when the client was lost', async () => {
    const one = await oneClient(DistributedMap<string, number>)
    one.client.failNext(new ClosedError('the client was closed'))

    await expect(one.resource.watch().next()).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
  })
})
