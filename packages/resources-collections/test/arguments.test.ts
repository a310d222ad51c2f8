import { describeSlips } from '@copycat/resource-manager/test/options'
import { createFixture } from '@copycat/resource-manager/testing'
import { expect, it } from 'vitest'
import { DistributedMap, DistributedMultiMap, DistributedQueue, DistributedSet, DistributedSortedMap } from '../src/index.ts'

const callback = (): void => {}

for (const type of [DistributedMap, DistributedSortedMap]) {
  describeSlips(type, [
    ['set', ['key'], 'set(key, value'],
    ['set', ['key', 1, {}, callback], 'too many arguments'],
    ['getAndSet', ['key'], 'getAndSet(key, value)'],
    ['setIfAbsent', ['key'], 'setIfAbsent(key, value)'],
    ['replace', ['key'], 'replace(key, value)'],
    ['compareAndSet', ['key', 1], 'compareAndSet(key, expected, value)'],
    ['compareAndDelete', ['key'], 'compareAndDelete(key, expected)'],
    ['setIfVersion', ['key', 0], 'setIfVersion(key, version, value)'],
    ['setAll', [['ab', 'cd']], '[key, value] pairs'],
    ['setAll', [{ key: 1 }], 'the entries argument of setAll()'],
    ['getAll', ['key'], 'the keys argument of getAll()'],
    ['get', [], 'get(key)'],
    ['has', [], 'has(key)'],
    ['delete', [], 'delete(key)'],
    ['increment', [], 'increment(key'],
    ['update', ['key', 1], 'the change argument of update()'],
    ['update', ['key', callback], 'return the new value, or use deleteIfVersion()'],
    ['updateIfPresent', ['key'], 'the change argument of updateIfPresent()'],
    ['computeIfAbsent', ['key', 1], 'the make argument of computeIfAbsent()'],
    ['watch', ['key', callback], 'onChange()'],
    ['watch', [{ key: 'key' }, callback], 'onChange()'],
  ])
}

describeSlips(DistributedMultiMap, [
  ['add', ['key'], 'add(key, value)'],
  ['delete', ['key'], 'deleteAll(key)'],
  ['deleteAll', [], 'deleteAll(key)'],
  ['hasEntry', ['key'], 'hasEntry(key, value)'],
])

describeSlips(DistributedSet, [['add', [], 'add(value)']])

describeSlips(DistributedQueue, [
  ['add', [], 'add(item'],
  ['add', ['name', {}, { delay: 5 }], 'too many arguments'],
])

async function openMap<V>(): Promise<DistributedMap<string, V>> {
  const { parties } = await createFixture(DistributedMap<string, V>, 1)
  return parties[0]!.resource
}

it('watch rejects a callback although nobody iterates', async () => {
  const map = await openMap()

  expect(() => map.watch(callback as never)).toThrow('onChange()')
})

it.each(['update', 'updateIfPresent'] as const)('%s keeps the entry if its callback returns nothing', async (method) => {
  const map = await openMap<number[] | undefined>()
  await map.set('list', [1])

  // @ts-expect-error the types reject it too, even where `undefined` is a valid value.
  await expect(map[method]('list', (list) => void list!.push(2))).rejects.toThrow('returned undefined')
  expect(await map.get('list')).toEqual([1])
})

it('compareAndSet with undefined matches only a missing key or a stored undefined', async () => {
  const map = await openMap<number | undefined>()

  expect(await map.compareAndSet('key', undefined, undefined)).toBe(true)
  expect(await map.compareAndSet('key', undefined, 0)).toBe(true)
  expect(await map.compareAndSet('key', undefined, 1)).toBe(false)
  expect(await map.get('key')).toBe(0)
})

for (const type of [DistributedMap, DistributedSortedMap, DistributedMultiMap, DistributedQueue, DistributedSet]) {
  it(`${type.name} rejects size as a number`, () => {
    const collection = type.prototype as unknown as { size: number }

    expect(() => collection.size > 0).toThrow('size is a method')
  })
}
