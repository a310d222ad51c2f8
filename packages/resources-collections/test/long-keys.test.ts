import { ResourceClient } from '@copycat/core'
import { retentionOf } from '@copycat/kit'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { describe, expect, it } from 'vitest'
import { DistributedMap, DistributedMultiMap, DistributedSortedMap } from '../src/index.ts'
import { SetValue } from '../src/map/map-operations.ts'
import { AddPair } from '../src/multi-map/multi-map-operations.ts'

const long = 'k'.repeat(128 * 1024 + 1)
const refusal = /this key is 1310\d\d bytes long, but the limit is 131072/

function openClient(): ResourceClient {
  const manager = new ResourceManager([DistributedMap, DistributedSortedMap, DistributedMultiMap])
  return new ResourceClient(new StateMachineClient(manager), new Serializer())
}

/** Stores a key as a client without the limit would. */
function store(map: AnyMap, key: string, value: number): Promise<void> {
  const retention = retentionOf({}, undefined)
  return map['submit'](new SetValue({ key: map['encodeKey'](key), value: new Serializer().encode(value), retention }))
}

type AnyMap = DistributedMap<string, number>

describe.each([
  ['map', DistributedMap],
  ['sorted map', DistributedSortedMap],
])('a key of more than 128 KiB in a %s', (_name, type) => {
  const openMap = async (client: ResourceClient) => (await client.create('/map', type as typeof DistributedMap)) as AnyMap

  it.each<[string, (map: AnyMap, client: ResourceClient) => Promise<unknown>]>([
    ['set', (map) => map.set(long, 1)],
    ['setIfAbsent', (map) => map.setIfAbsent(long, 1)],
    ['setAll', (map) => map.setAll(Object.entries({ short: 1, [long]: 1 }))],
    ['compareAndSet', (map) => map.compareAndSet(long, undefined, 1)],
    ['increment', (map) => map.increment(long)],
    ['update', (map) => map.update(long, () => 1)],
    ['computeIfAbsent', (map) => map.computeIfAbsent(long, () => 1)],
    ['a transaction', (map, client) => client.transaction((t) => t.on(map).set(long, 1))],
    ['onChange', (map) => map.onChange(long, () => {})],
    ['watch', async (map) => map.watch({ key: long })],
  ])('is refused by %s', async (_, call) => {
    const client = openClient()
    const map = await openMap(client)

    await expect(call(map, client)).rejects.toThrow(refusal)
    expect(await map.size()).toBe(0)
  })

  it('can be read and deleted if it is already stored', async () => {
    const map = await openMap(openClient())
    await store(map, long, 1)

    expect(await map.get(long)).toBe(1)
    expect(await map.computeIfAbsent(long, () => 2)).toBe(1)
    expect(await Array.fromAsync(map.keys())).toEqual([long])
    expect(await map.delete(long)).toBe(true)
  })
})

it('a sorted map takes a key of exactly 128 KiB, and no longer prefix to watch', async () => {
  const map = await openClient().create('/map', DistributedSortedMap)

  await map.set(long.slice(1), 1)

  expect(await map.has(long.slice(1))).toBe(true)
  expect(() => map.watch({ prefix: long })).toThrow(refusal)
})

it('a multimap limits the length of new keys, but not that of values or stored keys', async () => {
  const client = openClient()
  const map = await client.create('/multi', DistributedMultiMap)

  await expect(map.add(long, 1)).rejects.toThrow(refusal)
  await expect(map.replaceValues(long, [1])).rejects.toThrow(refusal)
  await expect(map.onChange(long, () => {})).rejects.toThrow(refusal)
  await expect(client.transaction((t) => t.on(map).add(long, 1))).rejects.toThrow(refusal)

  expect(await map.add('short', long)).toBe(true)

  await map['submit'](new AddPair({ key: map['pair'](long, 1), value: '', retention: retentionOf({}, undefined) }))
  expect(await map.deleteAll(long)).toEqual([1])
})
