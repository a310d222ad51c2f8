import { createFixture } from '@copycat/resource-manager/testing'
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { DistributedMap, DistributedMultiMap, DistributedSet, DistributedSortedMap } from '../src/index.ts'
import { Get, SetValue } from '../src/map/map-operations.ts'
import { AddPair, HasPair } from '../src/multi-map/multi-map-operations.ts'
import { permanent } from '@copycat/kit'

const canonical = { a: 0, b: 2, c: 3 }
const one = { b: 2, a: 0, c: 3 }
const other = { c: 3, b: 2, a: -0 }

async function newMap() {
  const { cluster, parties } = await createFixture(DistributedMap<unknown, unknown>)
  return { cluster, map: parties[0]!.resource, copycat: parties[0]!.copycat }
}

describe.each([
  [canonical, one],
  [one, canonical],
  [one, other],
  [0, -0],
  [-0, 0],
])('a key that is stored as %o and given as %o', (stored, given) => {
  it('is one key of a map, and keeps its spelling', async () => {
    const { map } = await newMap()
    await map.set(stored, 1)

    expect(await map.setIfAbsent(given, 9)).toBe(false)
    expect(await map.increment(given)).toBe(2)
    expect(await map.compareAndSet(given, 2, 3)).toBe(true)
    expect(await map.update(given, (value) => Number(value) + 1)).toBe(4)
    expect(await map.replace(given, 5)).toBe(true)
    await map.setAll([[given, 6]])
    expect(await map.getAndSet(given, 7)).toBe(6)
    expect([...(await map.getAll([given])).values()]).toEqual([7])

    const keys = await Array.fromAsync(map.keys())
    expect(keys).toEqual([stored])
    expect(JSON.stringify(keys)).toBe(JSON.stringify([stored]))

    expect(await map.delete(given)).toBe(true)
    expect(await map.has(stored)).toBe(false)
  })

  it('matches as an expected value', async () => {
    const { parties } = await createFixture(DistributedSortedMap<unknown>)
    const map = parties[0]!.resource
    await map.set('k', stored)

    expect(await map.compareAndSet('k', given, stored)).toBe(true)
    expect(await map.compareAndDelete('k', { ...canonical, a: 1 })).toBe(false)
    expect(await map.compareAndDelete('k', given)).toBe(true)
  })

  it('reaches listeners, watches and local copies', async () => {
    const { map } = await newMap()
    const heard: unknown[] = []
    await map.onChange(given, ({ value }) => void heard.push(value))
    await map.onChange('another key', () => undefined)
    using copy = await map.local()

    await map.set(stored, 'first')
    await settled()
    expect({ heard, copied: copy.get(given) }).toEqual({ heard: ['first'], copied: 'first' })

    const watch = map.watch({ key: given, from: 0 })
    expect((await watch.next()).value).toMatchObject({ value: 'first' })
    await watch.return()

    await map.delete(given)
    expect(copy.has(given)).toBe(false)
  })

  it('is one key in a transaction', async () => {
    const { map, copycat } = await newMap()
    const seen = await copycat.transaction(async (t) => {
      t.on(map).set(stored, 1)
      const value = await t.on(map).get(given)
      t.on(map).set(given, 2)
      return { value, size: await t.on(map).size() }
    })

    expect(seen).toEqual({ value: 1, size: 1 })
    expect(await map.get(stored)).toBe(2)
  })

  it('is one value of a set', async () => {
    const { parties } = await createFixture(DistributedSet<unknown>)
    const set = parties[0]!.resource

    expect([await set.add(stored), await set.add(given)]).toEqual([true, false])
    using copy = await set.local()
    expect(copy.has(given)).toBe(true)
  })

  it('is one key, and one value, of a multimap', async () => {
    const { parties } = await createFixture(DistributedMultiMap<unknown, unknown>)
    const map = parties[0]!.resource
    const heard: unknown[] = []
    await map.onChange(given, ({ value }) => void heard.push(value))

    await map.add(stored, 'first')
    await map.add(given, stored)
    await map.add(stored, 'last')
    await settled()
    expect(heard).toEqual(['first', stored, 'last'])

    expect(await map.add(stored, given)).toBe(false)
    expect(await map.get(given)).toEqual(['first', stored, 'last'])
    expect(await Array.fromAsync(map.keys())).toHaveLength(1)

    await map.replaceValues(stored, [given, stored])
    expect(await map.count(given)).toBe(1)
    await map.deleteAll(stored)
    expect(await map.size()).toBe(0)
  })
})

describe('a key that revision 1 has stored in two spellings', () => {
  async function storeBoth() {
    const { cluster, map } = await newMap()
    cluster.activate(1)
    await map.set(one, 1)
    await map.set(other, 2)
    expect(await map.has(canonical)).toBe(false)

    cluster.activate(2)
    return map
  }

  it('answers to each with its own value, and to any other', async () => {
    const map = await storeBoth()
    expect([await map.get(one), await map.get(other), await map.has(canonical)]).toEqual([1, 2, true])
  })

  it('is deleted in both', async () => {
    const map = await storeBoth()
    expect(await map.delete(other)).toBe(true)
    expect(await map.size()).toBe(0)
  })

  it('is overwritten in both', async () => {
    const map = await storeBoth()
    await map.set(one, 3)
    expect(await map.get(other)).toBe(3)
  })
})

it("a read waits for its client's write of the key in another spelling", () => {
  const ab = '\x82\xa1a\x01\xa1b\x02'
  const ba = '\x82\xa1b\x02\xa1a\x01'
  const write = (key: string) => ({ input: { key, value: '', retention: permanent } })

  expect(Get.singleKey!({ input: ab } as never)).toBe(SetValue.singleKey!(write(ba) as never))
  expect(HasPair.singleKey({ input: `\x07${ab}${ba}` })).toBe(AddPair.singleKey(write(`\x07${ba}${ab}`)))
})

describe('spellings that revision 1 has stored', () => {
  async function storeBoth() {
    const { cluster, parties } = await createFixture(DistributedMap<object, number>)
    const { copycat } = parties[0]!
    cluster.activate(1)
    const map = await copycat.create('/old', DistributedMap<object, number>)
    await map.set(one, 1)
    await map.set(other, 2)
    return { cluster, copycat, map }
  }

  it('are different keys in a local copy until the switch', async () => {
    const { cluster, map } = await storeBoth()
    await using copy = await map.local()
    expect(copy.has(canonical)).toBe(false)

    cluster.activate(3)
    expect(copy.has(canonical)).toBe(true)
  })

  it.each<[string, (map: DistributedMap<object, number>) => Promise<unknown>]>([
    ['update', (map) => map.update(one, () => 3)],
    ['replace', (map) => map.replace(one, 3)],
    ['compareAndSet', (map) => map.compareAndSet(one, 1, 3)],
    ['increment', (map) => map.increment(one, 2)],
  ])('all get the value of %s', async (_, write) => {
    const { cluster, map } = await storeBoth()
    cluster.activate(3)

    await write(map)

    expect({ value: await map.get(other), size: await map.size() }).toEqual({ value: 3, size: 1 })
  })

  it.each(['set', 'delete'] as const)("all count in a transaction's size after a %s", async (write) => {
    const { cluster, copycat, map } = await storeBoth()
    cluster.activate(3)

    const size = await copycat.transaction((t) => {
      if (write === 'set') t.on(map).set(one, 3)
      else t.on(map).delete(one)
      return t.on(map).size()
    })

    expect(size).toBe(await map.size())
  })
})

it.each([
  { revision: 2, winners: [true, true] },
  { revision: 3, winners: [true, false] },
])('a rotated set is another value from revision 3 on: $revision', async ({ revision, winners }) => {
  const { cluster, parties } = await createFixture(DistributedMap<string, object>)
  cluster.activate(revision)
  const map = await parties[0]!.copycat.create('/line', DistributedMap<string, object>)
  await map.set('k', { line: new Set('abc'), day: 1 })
  const rotate = () => map.compareAndSet('k', { day: 1, line: new Set('abc') }, { line: new Set('bca'), day: 1 })

  expect([await rotate(), await rotate()]).toEqual(winners)
})
