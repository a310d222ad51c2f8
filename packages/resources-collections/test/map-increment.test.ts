import { StateMachineTester } from '@copycat/executor/testing'
import { oneClient, settled, twoClients } from '@copycat/resource-manager/test/worlds'
import { opaqueText, permanent } from '@copycat/kit'
import { describe, expect, it } from 'vitest'
import { DistributedMap, DistributedSortedMap } from '../src/index.ts'
import { Get, Increment, SetValue } from '../src/map/map-operations.ts'

const max = Number.MAX_SAFE_INTEGER
const min = Number.MIN_SAFE_INTEGER
const refusal = { code: 'COPYCAT_APPLICATION', outcome: 'not-applied' }

describe.each([
  ['a map', DistributedMap<string, unknown>],
  ['a sorted map', DistributedSortedMap<unknown> as unknown as typeof DistributedMap<string, unknown>],
])('increment in %s', (_, type) => {
  it('starts at 0, returns each sum once, and takes one log entry', async () => {
    const { cluster, one, other } = await twoClients(type)
    const { index } = cluster

    const calls = Array.from({ length: 100 }, () => [one.resource.increment('n'), other.resource.increment('n')])
    const sums = await Promise.all(calls.flat())

    expect(sums).toEqual(Array.from({ length: 200 }, (_, at) => at + 1))
    expect(cluster.index - index).toBe(200)
  })

  it('goes below zero with a negative amount', async () => {
    const { resource: map } = await oneClient(type)
    await map.increment('n', 200)

    expect(await map.increment('n', -201)).toBe(-1)
    expect(await map.get('n')).toBe(-1)
  })

  it('reads and writes integers of every size as the serializer does', async () => {
    const { resource: map } = await oneClient(type)
    const edges = [0, 2 ** 5, 2 ** 7, 2 ** 8, 2 ** 15, 2 ** 16, 2 ** 31, 2 ** 32, max - 1].flatMap((edge) => [edge, -edge])

    for (const edge of edges) {
      await map.set('n', edge - 1)
      // Adding 0 turns -0 into 0.
      for (const sum of [edge + 0, edge + 1]) {
        expect(await map.increment('n')).toBe(sum)
        expect(await map.compareAndSet('n', sum, sum)).toBe(true)
      }
    }

    expect(await map.increment('low', min)).toEqual(min)
    expect(await map.increment('low', max)).toBe(0)
  })

  it.each([['1'], [1.5], [1n], [2n ** 63n], [max + 1], [NaN], [Infinity], [null], [undefined], [true], [[1]], [new Date(0)]])(
    'refuses the value %o, and leaves it as it is',
    async (value) => {
      const { resource: map } = await oneClient(type)
      await map.set('n', value)
      const before = await map.getVersioned('n')

      await expect(map.increment('n', -1)).rejects.toMatchObject(refusal)
      expect(await map.getVersioned('n')).toEqual(before)
    },
  )

  it('refuses a sum or an amount that is not a safe integer', async () => {
    const { resource: map } = await oneClient(type)
    await map.setAll(Object.entries({ max, min }))

    await expect(map.increment('max')).rejects.toMatchObject(refusal)
    await expect(map.increment('min', -1)).rejects.toMatchObject(refusal)
    for (const by of [0.5, NaN, max + 1, 1n, '1', null, { ttl: 5 }])
      await expect(map.increment('new', by as number)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'by' })
    expect(await map.get('max')).toEqual(max)
    expect(await map.get('min')).toEqual(min)
    expect(await map.size()).toBe(2)
  })

  it('applies a time to live only when it creates the key', async () => {
    const { cluster, resource: map } = await oneClient(type)

    await map.set('lasting', 1)
    await map.increment('lasting', 1, { ttl: 100 })
    await map.withOptions({ ttl: 100 }).increment('window')
    cluster.advance(99)
    expect(await map.increment('window', 1, { ttl: 100 })).toBe(2)
    expect(await map.increment('window')).toBe(3)

    cluster.advance(1)
    expect(await map.increment('window')).toBe(1)
    expect(await map.get('lasting')).toBe(2)
  })

  it('keeps the owner of a key', async () => {
    const { one: owner, other } = await twoClients(type)
    await owner.resource.increment('n', 1, { persistence: 'EPHEMERAL' })

    await other.resource.increment('n')
    owner.client.end('expired')

    expect(await other.resource.has('n')).toBe(false)
  })

  it('is seen by listeners, local copies and transactions', async () => {
    const { one, other } = await twoClients(type)
    const changes: unknown[] = []
    await other.resource.onChange('n', (change) => void changes.push([change.type, change.previous, change.value]))
    const copy = await other.resource.local()

    await one.resource.increment('n', 5)

    const seen: unknown[] = []
    await other.copycat.transaction(async (t) => {
      seen.push(await t.on(other.resource).get('n'))
      if (seen.length === 1) await one.resource.increment('n', 2)
      t.on(other.resource).set('other', 1)
    })
    await settled()

    expect(changes).toEqual([
      ['set', undefined, 5],
      ['update', 5, 7],
    ])
    expect(copy.get('n')).toBe(7)
    expect(seen).toEqual([5, 7])

    await copy.close()
  })
})

it.each(['cc05', 'cd0005', 'ce00000005', 'd005', 'd10005', 'd200000005', 'ca40a00000', 'cb4014000000000000'])(
  'increment accepts %s, which another MessagePack encoder may write for 5',
  (hex) => {
    const session = new StateMachineTester(DistributedMap.stateMachine()).register()
    session.submit(new SetValue({ key: 'n', value: Buffer.from(hex, 'hex'), retention: permanent }))

    expect(session.submit(new Increment({ key: 'n', by: 1, retention: permanent }))).toBe(6)
    expect(opaqueText(session.submit(new Get('n'))!)).toBe('\x06')
  },
)
