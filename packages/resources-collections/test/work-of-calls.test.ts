// @module-tag lengthy
import { EventType, type Resource, type ResourceType } from '@copycat/core'
import { CopySync } from '@copycat/kit'
import { range } from '@copycat/resource-manager/test/replay'
import { numRuns, settled } from '@copycat/resource-manager/test/worlds'
import { createFixture } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import * as fc from 'fast-check'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { DistributedMap, DistributedMultiMap, DistributedSortedMap } from '../src/index.ts'

afterEach(() => void vi.restoreAllMocks())

async function open<R extends Resource>(type: ResourceType<R>) {
  const { cluster, parties } = await createFixture(type)
  return { cluster, map: parties[0]!.resource, other: parties[1]! }
}

describe('the keys of a multimap', () => {
  it('are read without the values', async () => {
    const { cluster, map } = await open(DistributedMultiMap<string, number>)
    await map.replaceValues('b', range(3_000))
    await map.replaceValues('a', range(3_000))
    const query = vi.spyOn(cluster, 'query')

    expect(await Array.fromAsync(map.keys())).toEqual(['b', 'a'])

    expect(query).toHaveBeenCalledOnce()
    expect((query.mock.results[0]!.value as Uint8Array).length).toBeLessThan(20)
  })

  it.each([1, 2])('have the order of their oldest pairs at revision %i', async (revision) => {
    const step = fc.record({ isAdd: fc.boolean(), key: fc.constantFrom('a', 'ab', 'b', 'c'), value: fc.nat(2) })
    const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), async (steps) => {
      const { cluster, map } = await open(DistributedMultiMap<string, number>)
      vi.spyOn(cluster, 'revision', 'get').mockReturnValue(revision)
      for (const { isAdd, key, value } of steps) await (isAdd ? map.add(key, value) : map.delete(key, value))

      const pairs = await Array.fromAsync(map.entries())
      expect(await Array.fromAsync(map.keys({ pageSize: 2 }))).toEqual([...new Set(pairs.map(([key]) => key))])
    })

    await fc.assert(property, { numRuns })
  })

  it('leave out a key whose values are all hidden, because their session has ended', async () => {
    const { map, other } = await open(DistributedMultiMap<string, number>)
    for (const key of ['filler', 'gone', 'kept'])
      await other.resource.replaceValues(key, range(2_000), { persistence: 'EPHEMERAL' })
    await map.add('kept', -1)

    other.client.end('closed')

    expect(await Array.fromAsync(map.keys())).toEqual(['kept'])
  })
})

describe('clearing a sorted map', () => {
  const entries = range(2_500).map((n) => [`a/${n}`, n] as const)

  it.each([{}, { prefix: 'a/' }])('takes one command if %o has all keys and nobody listens', async (keys) => {
    const { cluster, map } = await open(DistributedSortedMap<number>)
    await map.setAll(entries)
    const command = vi.spyOn(cluster, 'command')

    await map.clear(keys)

    expect({ commands: command.mock.calls.length, size: await map.size() }).toEqual({ commands: 1, size: 0 })
  })

  it('keeps a key outside the range', async () => {
    const { map } = await open(DistributedSortedMap<number>)
    await map.setAll([...entries, ['b', 0]])

    await map.clear({ prefix: 'a/' })

    expect(await Array.fromAsync(map.keys())).toEqual(['b'])
  })

  it('tells a listener of each key, however many there are', async () => {
    const { map, other } = await open(DistributedSortedMap<number>)
    await map.setAll(range(10_000).map((n) => [`k${n}`, n]))
    await map.set('last', 0)
    const listener = vi.fn()
    await other.resource.onChange('last', listener)

    await map.clear()

    expect(listener).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ type: 'delete' }))
  })
})

describe('an iterator of a local copy', () => {
  it.each([DistributedMap<string, object>, DistributedSortedMap<object>])('decodes only what is read', async (type) => {
    const { map } = await open<DistributedMap<string, object> | DistributedSortedMap<object>>(type)
    await map.setAll(range(1_000).map((n) => [`k${n}`, { n }]))
    const copy = await map.local()
    const decode = vi.spyOn(Serializer.prototype, 'readObject')
    const sort = vi.spyOn(Array.prototype, 'sort')

    const [first] = copy.values()

    expect(decode.mock.calls.length).toBeLessThanOrEqual(2)
    expect(sort).not.toHaveBeenCalled()
    expect(first).toEqual({ n: 0 })
  })

  it('does not show later changes', async () => {
    const { map } = await open(DistributedSortedMap<number>)
    await map.setAll(Object.entries({ d: 4, b: 2, a: 1 }))
    const copy = await map.local()

    const entries = copy.entries()
    await Promise.all([map.delete('a'), map.set('b', 0), map.set('c', 3)])

    expect(Object.fromEntries(entries)).toEqual({ a: 1, b: 2, d: 4 })
    expect([...copy.values()]).toEqual([0, 3, 4])
  })

  it.each(['keys', 'values', 'entries'] as const)('of %s goes on after an early exit, like that of a Map', async (method) => {
    const { map } = await open(DistributedSortedMap<number>)
    const expected = new Map(Object.entries({ a: 1, b: 2, c: 3 }))
    await map.setAll(expected)
    const iterator = (await map.local())[method]()

    const [first] = iterator

    expect([first, ...iterator]).toEqual([...expected[method]()])
  })
})

describe.each(['/', ':'])('among many prefixes that end with %s', (separator) => {
  const prefixes = range(200).map((n) => `tenant${n}${separator}`)

  async function openCopies() {
    const opened = await open(DistributedSortedMap<number>)
    return { ...opened, copies: await Promise.all(prefixes.map((prefix) => opened.map.local({ prefix }))) }
  }

  it('a write visits only the copy that has its key', async () => {
    const { map, copies } = await openCopies()
    const receive = vi.spyOn(CopySync.prototype, 'receive')
    const catchUp = vi.spyOn(CopySync.prototype, 'catchUp')

    await map.set(`${prefixes[7]}a`, 1)

    expect(receive).toHaveBeenCalledOnce()
    expect(catchUp).not.toHaveBeenCalled()
    expect(copies.flatMap((copy) => [...copy.keys()])).toEqual([`${prefixes[7]}a`])
  })

  it('one query confirms that all copies are fresh', async () => {
    const { cluster, copies } = await openCopies()
    await copies[0]!.close()
    const query = vi.spyOn(cluster, 'query')

    cluster.advance(1_000)
    await settled()

    expect(query).toHaveBeenCalledOnce()
    expect(copies.map(({ age }) => age)).toEqual([1_000, ...prefixes.slice(1).map(() => 0)])
  })

  it('a change visits only the watch that has its key', async () => {
    const { map } = await open(DistributedSortedMap<number>)
    const changes = prefixes.map((prefix) => map.watch({ prefix }).next())
    await settled()
    const match = vi.spyOn(EventType.prototype, 'match')

    await map.set(`${prefixes[7]}a`, 1)

    expect(await changes[7]).toMatchObject({ value: { key: `${prefixes[7]}a` } })
    expect(match.mock.calls.length).toBeLessThan(20)
  })
})
