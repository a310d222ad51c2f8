import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { DistributedGroup, DistributedMap, DistributedMultiMap } from '../src/index.ts'
import { openShops } from './shop.ts'

/** V8 hashes texts of this length by their length alone. */
const longKeys = Array.from({ length: 20 }, (_, at) => `${'k'.repeat(16_384)}${at + 10}`)

/** V8 hashes numbers without a secret, so a writer can choose thousands with one hash. These stand for them. */
const numberKeys = Array.from({ length: 20 }, (_, at) => 7_000_000 + at)

/** Counts the keys that could collide which get into a `Map` or a `Set` from now on. This is more exact than measuring time. */
function countRiskyKeys(): () => number {
  const spies = [vi.spyOn(Map.prototype, 'set'), vi.spyOn(Set.prototype, 'add')]
  onTestFinished(() => spies.forEach((spy) => spy.mockRestore()))
  const isRisky = (key: unknown): boolean => (typeof key === 'string' ? key.length >= 16_384 : numberKeys.includes(key as number))
  return () => spies.flatMap((spy): unknown[][] => spy.mock.calls).filter(([key]) => isRisky(key)).length
}

describe('Keys that a writer has chosen to collide', () => {
  const keys = [...longKeys, ...numberKeys]

  it('never become Map keys in a local copy, whether it loads or follows them', async () => {
    const [{ copycat }] = await openShops()
    const map = await copycat.create('/map', DistributedMap)
    await map.setAll(keys.map((key) => [key, 'old']))
    const count = countRiskyKeys()

    const copy = await map.local()
    await map.setAll(keys.map((key) => [key, 'new']))
    await map.delete(numberKeys[0])

    expect(count()).toBe(0)
    expect(keys.map((key) => copy.get(key))).toEqual(keys.map((key) => (key === numberKeys[0] ? undefined : 'new')))
    expect(copy.size).toBe(keys.length - 1)
    expect([...copy.keys()]).toHaveLength(keys.length - 1)
    expect(copy.get(String(numberKeys[1]))).toBeUndefined()
  })

  it('never become Map keys in a watch', async () => {
    const [{ copycat }] = await openShops()
    const map = await copycat.create('/map', DistributedMap)
    await map.setAll(keys.map((key) => [key, 1]))
    const count = countRiskyKeys()

    let seen = 0
    for await (const { type } of map.watch({ initial: true })) {
      if (type === 'gap') break

      seen += 1
      if (seen === keys.length) break
    }

    expect(count()).toBe(0)
    expect(seen).toBe(keys.length)
  })

  it('never become Set members in a multimap, on the server or on the client', async () => {
    const [{ copycat }] = await openShops()
    const multiMap = await copycat.create('/multi', DistributedMultiMap)
    const count = countRiskyKeys()

    await multiMap.replaceValues('values', [...longKeys, ...longKeys])
    for (const key of keys) await multiMap.add(key, 1)
    let seen = 0
    for await (const key of multiMap.keys()) if (key !== undefined) seen++

    expect(count()).toBe(0)
    expect(seen).toBe(keys.length + 1)
    expect(await multiMap.size()).toBe(keys.length + longKeys.length)
  })
})

it('the local copy of a large group lists the oldest member first', { tags: 'heavy' }, async () => {
  const [{ copycat }] = await openShops()
  const group = await copycat.create('/group', DistributedGroup<number>)
  const order = Array.from({ length: 4_200 }, (_, at) => at)
  await Promise.all(order.map((at) => group.join(at)))

  const copy = await group.local()

  expect(copy.members().map(({ metadata }) => metadata)).toEqual(order)
})
