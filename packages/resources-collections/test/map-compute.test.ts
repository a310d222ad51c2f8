import { describe, expect, it } from 'vitest'
import { DistributedMap } from '../src/index.ts'
import { settled } from '@copycat/resource-manager/test/worlds'
import { createFixture } from '@copycat/resource-manager/testing'

describe('DistributedMap, computed', () => {
  const never = new Promise<never>(() => undefined)

  it('ends at its timeout or signal, also during the callback, and then writes nothing', async () => {
    const {
      cluster,
      parties: [one],
    } = await createFixture(DistributedMap<string, number>)
    const map = one!.resource
    await map.set('there', 1)
    const controller = new AbortController()
    const timed = [
      map.compute('a', () => never, { timeout: 100 }),
      map.withOptions({ timeout: 100 }).computeIfAbsent('a', () => never),
      map.computeIfPresent('there', () => never, { timeout: 100 }),
    ]
    const aborted = map.compute('a', () => never, { signal: controller.signal })
    await settled()
    cluster.advance(100)
    controller.abort(new Error('enough'))
    for (const call of timed)
      await expect(call).rejects.toMatchObject({
        code: 'COPYCAT_TIMEOUT',
        outcome: 'not-applied',
        message: expect.stringMatching(/^compute\w* on \S+: the callback has not returned .* 100 ms/) as unknown,
      })
    await expect(aborted).rejects.toMatchObject({ code: 'COPYCAT_ABORTED', outcome: 'not-applied', cause: new Error('enough') })
    expect(await map.compute('there', async (value) => value! + 1, { timeout: 100 })).toBe(2)
  })

  it('calls the callback only if there is a value, or only if there is none', async () => {
    const {
      parties: [one],
    } = await createFixture(DistributedMap<string, number>)
    const map = one!.resource
    expect(await map.computeIfPresent('a', (value) => value + 1)).toBe(undefined)
    expect(await map.computeIfAbsent('a', () => 5)).toBe(5)
    expect(await map.computeIfAbsent('a', () => 6)).toBe(5)
    expect(await map.computeIfPresent('a', (value) => value + 1)).toBe(6)
    expect(await map.computeIfAbsent('b', () => undefined)).toBe(undefined)
    expect(await map.computeIfPresent('a', () => undefined)).toBe(undefined)
    expect(await map.isEmpty()).toBe(true)
  })

  it('treats a stored undefined as a value', async () => {
    const {
      parties: [one],
    } = await createFixture(DistributedMap<string, number | null | undefined>)
    const map = one!.resource
    await map.set('a', undefined)
    expect(await map.computeIfPresent('a', () => 1)).toBe(1)
    const quicker = async (): Promise<number> => {
      await map.set('b', null)
      return 1
    }
    expect(await map.computeIfAbsent('b', quicker)).toBe(null)
  })

  it('loses no update when many run at once', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>, 3)
    await Promise.all(
      parties.flatMap(({ resource }) => Array.from({ length: 8 }, () => resource.compute('a', (value = 0) => value + 1))),
    )
    expect(await parties[0]!.resource.get('a')).toBe(24)
  })
})

describe.each(['compute', 'computeIfPresent'] as const)('the key of %s', (method) => {
  it('keeps its time to live, unless the call or a default sets one', async () => {
    const { cluster, parties } = await createFixture(DistributedMap<string, number>)
    const map = parties[0]!.resource
    await map.setAll(Object.entries({ kept: 1, set: 1, default: 1, endless: 1 }), { ttl: 100 })
    cluster.advance(60)
    await map[method]('kept', () => 2)
    await map[method]('set', () => 2, { ttl: 100 })
    await map.withOptions({ ttl: 100 })[method]('default', () => 2)
    await map[method]('endless', () => 2, { ttl: Infinity })
    cluster.advance(39)
    expect(await map.get('kept')).toBe(2)
    cluster.advance(1)
    expect([await map.get('kept'), await map.size()]).toEqual([undefined, 3])
    cluster.advance(60)
    expect([await map.get('endless'), await map.size()]).toEqual([2, 1])
  })

  it('keeps its owner', async () => {
    const {
      parties: [owner, other],
    } = await createFixture(DistributedMap<string, number>)
    await owner!.resource.set('a', 1, { persistence: 'EPHEMERAL' })
    await other!.resource[method]('a', () => 2)
    other!.client.end('closed')
    other!.client.recover()
    expect(await other!.resource.get('a')).toBe(2)
    owner!.client.end('closed')
    expect(await other!.resource.get('a')).toBeUndefined()
  })
})
