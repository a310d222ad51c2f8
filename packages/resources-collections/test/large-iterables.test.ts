import { ResourceClient } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { expect, it } from 'vitest'
import { DistributedMap, DistributedMultiMap } from '../src/index.ts'

it('calls for many keys refuse a long generator as soon as it passes their limit', async () => {
  const manager = new ResourceManager([DistributedMap, DistributedMultiMap])
  const client = new ResourceClient(new StateMachineClient(manager), new Serializer())
  const map = await client.create('/map', DistributedMap)
  const multiMap = await client.create('/multi', DistributedMultiMap)

  let pulled = 0
  function* pairs() {
    while (pulled < 1_000_000) yield [pulled++, 0] as const
  }

  await expect(map.setAll(pairs())).rejects.toThrow('the limit is 10000')
  await expect(map.getAll(pairs())).rejects.toThrow('the limit is 20000')
  await expect(map.deleteAll(pairs())).rejects.toThrow('the limit is 20000')
  await expect(multiMap.replaceValues('key', pairs())).rejects.toThrow('the limit is 20000')
  await expect(client.transaction((t) => t.on(map).getAll(pairs()))).rejects.toThrow('the limit is 20000')
  expect(pulled).toBe(90_005)
})
