import { DistributedGroup } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { expect, it } from 'vitest'
import { find, register } from './service-registry.ts'

it('finds the instances that are alive', async () => {
  await using cluster = await TestCluster.open({ size: 3, resources: [DistributedGroup] })
  const instances = [await cluster.client(), await cluster.client(), await cluster.client()]
  const addresses = instances.map((_, at) => ({ host: `server-${at}`, port: 80 }))
  const registered = []

  for (const [at, instance] of instances.entries()) registered.push(await register(instance, 'shop', addresses[at]!))
  expect(await find(instances[0]!, 'shop')).toEqual(addresses)
  expect(await find(instances[0]!, 'stock')).toEqual([])

  await registered[1]!.leave()
  await cluster.kill(instances[2]!)
  await cluster.advance(10_000)
  expect(await find(instances[0]!, 'shop')).toEqual([addresses[0]])
})
