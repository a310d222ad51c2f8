import { describe, expect, it } from 'vitest'
import { DistributedMap, DistributedMultiMap, DistributedSet, DistributedSortedMap } from '../src/index.ts'
import { oneClient } from '@copycat/resource-manager/test/worlds'

const refused = { code: 'COPYCAT_CONFIGURATION' }

class Tenant {
  get prefix(): string | undefined {
    return undefined
  }
}

describe('a value that is missing by mistake', () => {
  it.each([
    { prefix: undefined },
    { prefix: '' },
    { from: undefined, to: 'b' },
    { from: 'b', to: undefined },
    { prefx: undefined },
    new Tenant(),
    undefined,
  ])('does not widen clear(%o) of a sorted map', async (range) => {
    const { resource: map } = await oneClient(DistributedSortedMap<number>)
    await map.setAll(Object.entries({ 'ada/1': 1, 'bob/1': 2 }))

    await expect(map.clear(range)).rejects.toMatchObject(refused)
    expect(await map.size()).toBe(2)

    await map.clear({ timeout: undefined })
    expect(await map.size()).toBe(0)
  })

  it('is refused by the collections that cannot narrow clear', async () => {
    const clients = await Promise.all([oneClient(DistributedMap), oneClient(DistributedSet), oneClient(DistributedMultiMap)])

    for (const { resource } of clients)
      await expect(resource.clear({ prefix: undefined } as never)).rejects.toMatchObject(refused)
  })

  it.each([undefined, 5, { id: 1 }, 'text'])(
    'is not taken for an empty list, so replaceValues(key, %o) removes nothing',
    async (values) => {
      const { resource: map } = await oneClient(DistributedMultiMap<string, number>)
      await map.add('a', 1)

      await expect(map.replaceValues('a', values as never)).rejects.toMatchObject(refused)
      expect(await map.get('a')).toEqual([1])
    },
  )
})
