import { ResourceManager } from '@copycat/resource-manager'
import { createFixture } from '@copycat/resource-manager/testing'
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { DistributedMap, DistributedMultiMap, DistributedSet } from '../src/index.ts'
import { Reader } from './watch-reader.ts'

const minute = 60_000
const ephemeral = { persistence: 'EPHEMERAL' } as const

async function newMap(revision: number = 2) {
  const { cluster, parties } = await createFixture(DistributedMap<string, number>)
  cluster.activate(revision)
  return { cluster, map: await parties[0]!.copycat.create('/map', DistributedMap<string, number>) }
}

async function newSet() {
  const { cluster, parties } = await createFixture(DistributedSet<string>, 3)
  const [first, second, observer] = parties
  const removed: string[] = []
  await observer!.resource.onRemove((value) => void removed.push(value))

  const has = (): Promise<boolean> => observer!.resource.has('v')
  return { cluster, first: first!, second: second!, has, removed }
}

describe('a value that is added to a set again', () => {
  it.each([
    [{ ttl: minute }, {}],
    [{}, { ttl: minute }],
    [ephemeral, {}],
    [{}, ephemeral],
  ])('is permanent after %o and %o', async (before, after) => {
    const { cluster, first, has } = await newSet()
    await first.resource.add('v', before)
    expect(await first.resource.add('v', after)).toBe(false)

    cluster.endSession(first.client.session, 'expired')
    cluster.advance(2 * minute)
    expect(await has()).toBe(true)
  })

  it('keeps its first ttl', async () => {
    const { cluster, first, has } = await newSet()
    await first.resource.add('v', { ttl: minute })
    await first.resource.add('v', { ttl: 5 * minute })

    cluster.advance(minute)
    expect(await has()).toBe(false)
  })

  it.each(['first', 'second'] as const)('stays until both sessions have ended, the %s before the other', async (leaver) => {
    const world = await newSet()
    const { cluster, first, second, has, removed } = world
    await first.resource.add('v', ephemeral)
    await second.resource.add('v', ephemeral)

    cluster.endSession(world[leaver].client.session, 'expired')
    await settled()
    expect({ has: await has(), removed }).toEqual({ has: true, removed: [] })

    cluster.endSession((leaver === 'first' ? second : first).client.session, 'expired')
    await settled()
    expect({ has: await has(), removed }).toEqual({ has: false, removed: ['v'] })
  })

  it('outlasts its session by a ttl, and no longer', async () => {
    const { cluster, first, has } = await newSet()
    await first.resource.add('v', ephemeral)
    await first.resource.add('v', { ttl: minute })

    cluster.endSession(first.client.session, 'expired')
    cluster.advance(minute - 1)
    expect(await has()).toBe(true)
    cluster.advance(1)
    expect(await has()).toBe(false)
  })

  it('outlasts its ttl by a session, and can then get another ttl', async () => {
    const { cluster, first, has } = await newSet()
    await first.resource.add('v', { ttl: minute })
    await first.resource.add('v', ephemeral)
    cluster.advance(2 * minute)
    expect(await has()).toBe(true)

    await first.resource.add('v', { ttl: minute })
    cluster.advance(2 * minute)
    await first.resource.add('v', { ttl: minute })
    cluster.endSession(first.client.session, 'expired')
    expect(await has()).toBe(true)
  })

  it('is permanent after both calls of one transaction', async () => {
    const { cluster, first, has } = await newSet()
    await first.copycat.transaction((t) => {
      t.on(first.resource).add('v', { ttl: minute })
      t.on(first.resource).add('v')
    })

    cluster.advance(2 * minute)
    expect(await has()).toBe(true)
  })

  it('keeps its ttl at revision 1', async () => {
    const { cluster, parties } = await createFixture(DistributedSet<string>)
    cluster.activate(1)
    const set = await parties[0]!.copycat.create('/old', DistributedSet<string>)
    await set.add('v', { ttl: minute })
    await set.add('v')

    cluster.advance(minute)
    expect(await set.has('v')).toBe(false)
  })
})

it("adding a multimap's pair again extends it, but setIfAbsent leaves a map's key alone", async () => {
  const { cluster, parties } = await createFixture(DistributedMultiMap<string, string>)
  await parties[0]!.resource.add('k', 'v', { ttl: minute })
  await parties[0]!.resource.add('k', 'v')
  cluster.advance(minute)
  expect(await parties[0]!.resource.count('k')).toBe(1)

  const world = await newMap()
  await world.map.set('k', 1, { ttl: minute })
  await world.map.setIfAbsent('k', 1)
  world.cluster.advance(minute)
  expect(await world.map.has('k')).toBe(false)
})

describe('while the cluster is off', () => {
  it('a ttl passes, also one from revision 1, and later ones are not shortened', async () => {
    const { cluster, map } = await newMap(1)
    await map.set('short', 1, { ttl: 15 * minute })
    await map.set('long', 1, { ttl: 70 * minute })
    cluster.activate(2)

    cluster.switchOffFor(60 * minute)
    expect(await Array.fromAsync(map.keys())).toEqual(['long'])

    await map.set('later', 1, { ttl: 11 * minute })
    cluster.advance(10 * minute - 1)
    expect(await map.size()).toBe(2)
    cluster.advance(1)
    expect(await Array.fromAsync(map.keys())).toEqual(['later'])
  })

  it('more values may expire than one entry removes, and none of them can be read', async () => {
    const { cluster, map } = await newMap()
    const entries = Array.from({ length: 3_000 }, (_, index) => [String(index), 1] as const)
    await map.setAll(entries, { ttl: minute })

    cluster.runtime.downtimePassed!(minute, cluster)
    expect(await map.get('2999')).toBeUndefined()
    expect(await Array.fromAsync(map.keys())).toEqual([])
    expect(await map.setIfAbsent('2998', 2)).toBe(true)

    cluster.advance(1)
    expect(await map.size()).toBe(1)
  })
})

describe("a map's history", () => {
  const secret = 'a forgotten secret'

  async function deleteSecret(revision: number) {
    const { cluster, parties } = await createFixture(DistributedMap<string, string>)
    cluster.activate(revision)
    const map = await parties[0]!.copycat.create('/secrets', DistributedMap<string, string>)
    const listener = await map.onChange(() => undefined)
    listener.close()
    await map.set('k', secret)
    await map.delete('k')

    const isKept = (): boolean => [...cluster.runtime.snapshot()].some((chunk) => Buffer.from(chunk).includes(secret))
    return { cluster, map, isKept }
  }

  it('has a deleted value for ten minutes, even if the map is cleared, and needs no ticks for it', async () => {
    const { cluster, map, isKept } = await deleteSecret(2)
    await map.clear()
    expect(cluster.runtime.nextDelayDue).toBe(Infinity)

    cluster.advance(10 * minute)
    await map.set('other', 'value')
    expect(isKept()).toBe(true)
    cluster.advance(minute)
    expect(isKept()).toBe(false)
  })

  it.each([2, 3])(
    'forgets what revision 1 has recorded after a switch to %i, although nobody writes the map',
    async (revision) => {
      const { cluster, isKept } = await deleteSecret(1)
      cluster.advance(20 * minute)
      expect(isKept()).toBe(true)

      cluster.activate(revision)
      cluster.advance(0)
      cluster.advance(11 * minute)
      expect(isKept()).toBe(false)
    },
  )

  it('keeps the dates of its changes in a switch from revision 2 to 3', async () => {
    const { cluster, isKept } = await deleteSecret(2)
    cluster.advance(9 * minute)

    cluster.activate(3)
    cluster.advance(0)
    cluster.advance(2 * minute)

    expect(isKept()).toBe(false)
  })

  it('is upgraded in slices that are the same after a restart', async () => {
    const { cluster, parties } = await createFixture(DistributedMap<string, string>)
    cluster.activate(1)
    for (let n = 0; n < 120; n++) await parties[0]!.copycat.create(`/maps/${n}`, DistributedMap)
    cluster.activate(2)
    const { runtime, index, time } = cluster

    runtime.advance(time, index + 1)
    cluster.restart(new ResourceManager([DistributedMap]))
    expect(cluster.runtime.oldestRevision!('map')).toBe(1)

    for (const each of [runtime, cluster.runtime]) each.advance(time, index + 2)
    expect(cluster.runtime.stateHash()).toBe(runtime.stateHash())

    cluster.runtime.advance(time, index + 3)
    expect(cluster.runtime.oldestRevision!('map')).toBe(2)
    expect(cluster.runtime.nextDue).toBe(Infinity)
  })

  it('expires on time after the clocks are set back', async () => {
    const { cluster, isKept } = await deleteSecret(2)
    cluster.setTimeOfDay(cluster.timeOfDay - 12 * minute)

    cluster.advance(11 * minute)
    expect(isKept()).toBe(false)
  })

  it.each([
    { written: 1, seen: 1, expected: ['set'] },
    { written: 2, seen: 2, expected: ['set'] },
    { written: 2, seen: 1, expected: ['gap'] },
  ])('gives $expected after a quiet night to a watch that saw $seen of $written changes', async ({ written, seen, expected }) => {
    const { cluster, map } = await newMap()
    const before = new Reader(map)
    await settled()
    await map.setAll(Array.from({ length: written }, (_, index) => [String(index), 1] as const))
    await before.stop()

    cluster.advance(600 * minute)
    await map.set('morning', 1)
    const after = new Reader(map, { from: before.changes[seen - 1]! })
    await settled()
    await after.stop()
    expect(after.items.map(({ type }) => type)).toEqual(expected)
  })
})
