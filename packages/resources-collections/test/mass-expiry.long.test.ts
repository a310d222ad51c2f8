import { ResourceClient } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { expect, it } from 'vitest'
import { DistributedMap } from '../src/index.ts'

const entries = 1_000_000
const batchSize = 500

it('a million keys that expire together never block the event loop for 100 ms', async () => {
  const cluster = new StateMachineCluster(new ResourceManager([DistributedMap]))
  const map = await new ResourceClient(new StateMachineClient(cluster), new Serializer()).create('/map', DistributedMap)

  for (let from = 0; from < entries; from += batchSize) {
    const batch = Array.from({ length: batchSize }, (_, at) => [`key ${from + at}`, 'x'.repeat(100)] as const)
    await map.setAll(batch, { ttl: 60_000 })
  }

  cluster.time += 60_000
  let longest = 0
  while (cluster.runtime.nextDue <= cluster.time) {
    const start = performance.now()
    cluster.runtime.advance(cluster.time, ++cluster.index)
    longest = Math.max(longest, performance.now() - start)
  }

  console.log(`longest pause of the event loop: ${Math.round(longest)} ms`)

  expect(await map.size()).toBe(0)
  expect(longest).toBeLessThan(100)
}, 600_000)
