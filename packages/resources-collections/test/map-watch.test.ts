import { ResourceClient } from '@copycat/core'
import { SessionExpiredError } from '@copycat/protocol'
import { ResourceManager } from '@copycat/resource-manager'
import { createFixture, StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { ClosedError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { DistributedMap } from '../src/index.ts'
import { type Change, Reader } from './watch-reader.ts'
import { settled } from '@copycat/resource-manager/test/worlds'

describe('DistributedMap, watched', () => {
  it('ends after the last change when the map is deleted, like its listeners', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    const received: number[] = []
    let gone = 0

    await one.resource.onChange(({ value }) => received.push(value!), { onDelete: () => gone++ })
    const watch = one.resource.watch()
    const first = watch.next()
    await settled()

    await other.resource.set('a', 1)
    await other.resource.set('a', 2)
    await other.copycat.delete('/it')
    await settled()

    expect(received).toEqual([1, 2])
    expect(gone).toBe(1)
    expect(await first).toMatchObject({ value: { key: 'a', value: 1 } })
    expect(await watch.next()).toMatchObject({ value: { key: 'a', value: 2 } })
    await expect(watch.next()).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED', path: '/it' })
    expect(await watch.next()).toEqual({ done: true, value: undefined })
  })

  it('yields the changes of a deleted map that have arrived, and a gap if some are missing', { tags: 'heavy' }, async () => {
    for (const [count, isAll] of [
      [3, true],
      [1_100, false],
    ] as const) {
      const { parties } = await createFixture(DistributedMap<string, number>)
      const one = parties[0]!
      const other = parties[1]!
      const watch = one.resource.watch()
      const first = watch.next()
      await settled()

      await other.resource.set('key', 0)
      await first
      for (let value = 1; value <= count; value++) await other.resource.set('key', value)
      await other.copycat.delete('/it')

      const items: unknown[] = []
      const end = (async () => {
        for await (const item of watch) items.push(item.type === 'gap' ? 'gap' : item.value)
      })()

      await expect(end).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED' })
      expect(items.length).toBeGreaterThan(isAll ? 2 : 1_000)
      expect(items.filter((item) => item !== 'gap')).toEqual(
        Array.from({ length: items.length - Number(!isAll) }, (_, at) => at + 1),
      )
      expect(items.indexOf('gap')).toBe(isAll ? -1 : items.length - 1)
    }
  })

  it('yields the changes that have arrived if the map is deleted before the watch has found its start', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    const watch = one.resource.watch()
    const first = watch.next()

    void other.resource.set('a', 1)
    void other.copycat.delete('/it')

    expect(await first).toMatchObject({ value: { key: 'a', value: 1 } })
    await expect(watch.next()).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED' })
  })

  it('starts with the first change if the map had a listener then', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!

    await one.resource.onChange(() => undefined)
    await one.resource.set('a', 1)
    await one.resource.set('b', 2)
    const watch = one.resource.watch({ from: 0 })

    expect([await watch.next(), await watch.next()]).toMatchObject([{ value: { key: 'a' } }, { value: { key: 'b' } }])
  })

  it('ends when the map is deleted while the watch waits', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    const next = one.resource.watch().next()
    await settled()

    await other.copycat.delete('/it')

    await expect(next).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED' })
  })

  it('misses no change after the cluster has registered the subscription', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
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
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    const watch = one.resource.watch()

    one.client.miss(true)
    const first = watch.next()
    await other.resource.set('a', 1)
    one.client.miss(false)

    expect(await first).toEqual({ done: false, value: { type: 'gap' } })
  })

  it('yields the current state if asked for, and each later change once', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    const map = one.resource
    const writer = other.resource

    await map.setAll([
      ['a', 1],
      ['b', 2],
    ])

    const watch = new Reader(map, { initial: true })
    await writer.set('b', 3)
    await writer.delete('a')
    await settled()

    await writer.set('c', 4)
    await watch.stop()
    const state = new Map<string, number>()
    for (const { type, key, value } of watch.changes)
      if (type === 'set' || type === 'update') state.set(key, value!)
      else state.delete(key)

    expect(state).toEqual(
      new Map([
        ['b', 3],
        ['c', 4],
      ]),
    )
    expect(watch.items.every(({ type }) => type !== 'gap')).toBe(true)

    const seen = watch.changes.map(({ key, version }) => `${key} ${version}`)
    expect(new Set(seen).size).toBe(seen.length)
  })

  it('continues after the last change, also between changes of one command', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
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
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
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

    for (const [{ changes }, options] of [
      [all, {}],
      [ofB, { key: 'b' }],
    ] as const) {
      for (const [at, { version, ordinal }] of changes.entries()) {
        const from = JSON.parse(JSON.stringify({ version, ordinal })) as Pick<Change, 'version' | 'ordinal'>
        const rest = new Reader(map, { ...options, from })
        await rest.stop()
        expect(rest.items).toEqual(changes.slice(at + 1))
      }
    }
  })

  it('yields all changes after a position in the initial state', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    await other.resource.set('a', 1)

    const state = new Reader(one.resource, { initial: true })
    await state.stop()
    expect(state.items).toMatchObject([{ type: 'set', key: 'a', ordinal: 0 }])

    const again = new Reader(one.resource, { initial: true, from: state.changes[0]! })
    await again.stop()
    expect(again.items).toMatchObject([{ type: 'gap' }, { type: 'set', key: 'a' }])
  })

  it('continues in a new session without a gap while the map keeps the changes', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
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

    expect(watch.items.map((item) => (item.type === 'gap' ? 'gap' : item.key))).toEqual(['a', 'b', 'c'])
  })

  it('yields a gap where changes are missing, and the state again if asked for', { tags: 'heavy' }, async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    const plainWatch = new Reader(one.resource)
    const stateWatch = new Reader(one.resource, { initial: true })
    await settled()

    one.client.end('expired', true)
    for (let at = 0; at < 2200; at++) await other.resource.set('a', at)
    one.client.recover()
    await settled()

    await other.resource.set('b', 1)
    await plainWatch.stop()
    await stateWatch.stop()

    expect(plainWatch.items.map((item) => (item.type === 'gap' ? 'gap' : item.key))).toEqual(['gap', 'b'])
    expect(stateWatch.items.map((item) => (item.type === 'gap' ? 'gap' : `${item.key} ${item.value}`))).toEqual([
      'gap',
      'a 2199',
      'b 1',
    ])
  })

  it('continues in a new session if the session ends during one of its requests', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    await other.resource.set('a', 1)

    const expired = new SessionExpiredError('the session has ended', { outcome: 'unknown' })
    for (let failed = 0; failed < 4; failed++) {
      const watch = new Reader(one.resource, { initial: true })

      // Another request fails each time: the subscription, the search for the start, and reading the state.
      for (let at = 0; at < failed; at++) await Promise.resolve()
      one.client.failNext(expired)
      await settled()

      await other.resource.set('b', failed)
      await watch.stop()
      expect(watch.items.at(-1)).toMatchObject({ key: 'b', value: failed })
    }
  })

  it.each(['expired', 'closed'] as const)('ends when its session has %s and the client gets no other', async (end) => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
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
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    const watch = one.resource.watch()
    const first = watch.next()
    await settled()

    await other.resource.set('a', 1)
    expect((await first).value).toMatchObject({ key: 'a', value: 1 })

    const second = watch.next()
    one.client.miss(true)
    await other.resource.set('b', 2)

    one.client.miss(false)
    await other.resource.set('c', 3)
    expect((await second).value).toMatchObject({ key: 'b', value: 2 })
    expect((await watch.next()).value).toMatchObject({ key: 'c', value: 3 })
  })

  it('yields all changes from version 0 on, or a gap', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!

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
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    const { client, resource } = one

    await resource.onChange(() => undefined)
    await resource.set('a', 0)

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
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const other = parties[1]!
    const watch = one.resource.watch()
    const first = watch.next()
    await settled()

    for (let at = 0; at < 1500; at++) await other.resource.set('a', at)
    const seen: number[] = []
    for (let next = await first; next.done !== true; next = await watch.next()) {
      if (next.value.type !== 'gap') seen.push(next.value.value!)
      if (seen.at(-1) === 1499) break
    }

    await watch.return()

    expect(seen).toEqual(Array.from({ length: 1500 }, (_, at) => at))
  })

  it('ends when its signal fires, and removes its subscription', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!
    const controller = new AbortController()
    const next = one.resource.watch({ signal: controller.signal }).next()
    await settled()

    const reason = new Error('stop')
    controller.abort(reason)
    const aborted = { code: 'COPYCAT_ABORTED', cause: reason }

    await expect(next).rejects.toMatchObject(aborted)
    await expect(one.resource.watch({ signal: controller.signal }).next()).rejects.toMatchObject(aborted)
  })

  it('ends without an error when the client drains, whether it waits, asks for the state or is in the middle of it', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>, 4)
    const waiting = parties[0]!
    const reading = parties[1]!
    const late = parties[2]!
    const other = parties[3]!
    for (const key of ['a', 'b']) await other.resource.set(key, 1)
    const next = waiting.resource.watch().next()
    await settled()
    waiting.client.drain()
    expect(await next).toEqual({ done: true, value: undefined })

    const state = reading.resource.watch({ initial: true })
    const first = state.next()
    reading.client.drain()
    expect(await first).toEqual({ done: true, value: undefined })

    const changes = late.resource.watch({ initial: true })
    expect(await changes.next()).toMatchObject({ value: { key: 'a' } })

    late.client.drain()
    expect(await changes.next()).toEqual({ done: true, value: undefined })
    expect(await late.resource.watch().next()).toEqual({ done: true, value: undefined })
  })

  it('rejects when the client was lost', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>)
    const one = parties[0]!

    one.client.failNext(new ClosedError('the client was closed'))

    await expect(one.resource.watch().next()).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
  })
})
