import { describe, expect, it } from 'vitest'
import { DistributedMap, DistributedMultiMap, DistributedQueue, DistributedSet } from '../src/index.ts'
import { oneClient } from '@copycat/resource-manager/test/worlds'

const array = Uint8Array.of(1, 2)
const buffer = Buffer.of(1, 2)

describe('a Buffer and a Uint8Array with equal bytes', () => {
  it.each([
    ['keys of a map', array, buffer],
    ['keys of a map, the other way round', buffer, array],
    ['parts of keys', { id: array }, { id: buffer }],
  ])('are equal as %s', async (_, one, other) => {
    const { resource: map } = await oneClient(DistributedMap<unknown, unknown>)

    await map.set(one, one)

    expect(await map.has(other)).toBe(true)
    expect(await map.compareAndSet(other, other, other)).toBe(true)
    expect(await map.compareAndSet(other, other, 1)).toBe(true)
    expect(await map.size()).toBe(1)
  })

  it('are equal in sets', async () => {
    const { resource: set } = await oneClient(DistributedSet<Uint8Array>)

    expect(await set.add(array)).toBe(true)
    expect(await set.add(buffer)).toBe(false)
    expect(await set.has(buffer)).toBe(true)
  })

  it('are equal in multimaps', async () => {
    const { resource: multiMap } = await oneClient(DistributedMultiMap<Uint8Array, Uint8Array>)

    expect(await multiMap.add(array, buffer)).toBe(true)
    expect(await multiMap.add(buffer, array)).toBe(false)
  })

  it('are read as a Buffer that shares no memory', async () => {
    const { resource: map } = await oneClient(DistributedMap<Uint8Array, Uint8Array>)
    await map.set(array, array)
    const { resource: queue } = await oneClient(DistributedQueue<Uint8Array>)
    await queue.add(array)

    const read = [await map.get(buffer), await queue.take()]
    for await (const entry of map) read.push(...entry)

    for (const value of read) {
      expect(value).toStrictEqual(buffer)
      expect(value!.buffer.byteLength).toBe(2)
    }
    expect(read).toHaveLength(4)
  })
})
