import { Serializer } from '@copycat/serializer'
import { TestCluster } from '@copycat/testing'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { allResources, DistributedJobQueue, DistributedMap, DistributedMultiMap, DistributedTopic } from '../src/index.ts'

type Client = Awaited<ReturnType<TestCluster['client']>>

describe('a batch that is too large', () => {
  it.each<[string, (client: Client, values: object[]) => Promise<unknown>]>([
    ['setAll', (client, values) => client.create('/r', DistributedMap).then((map) => map.setAll(values.entries()))],
    ['getAll', (client, values) => client.create('/r', DistributedMap).then((map) => map.getAll(values))],
    ['deleteAll', (client, values) => client.create('/r', DistributedMap).then((map) => map.deleteAll(values))],
    ['replaceValues', (client, values) => client.create('/r', DistributedMultiMap).then((map) => map.replaceValues(1, values))],
    [
      'addBulk',
      (client, values) => client.create('/r', DistributedJobQueue).then((jobs) => jobs.addBulk(values.map((data) => ({ data })))),
    ],
  ])('is refused without encoding the rest: %s', async (_, send) => {
    await using cluster = await TestCluster.open({ size: 1, resources: allResources })
    const client = await cluster.client({ maxEntrySize: 10_000 })
    const encoded = new Set<number>()
    const values = Array.from({ length: 100 }, (_value, n) => ({
      get bytes() {
        encoded.add(n)
        return new Uint8Array(1_000)
      },
    }))

    await expect(send(client, values)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'maxEntrySize' })
    expect(encoded.size).toBe(10)
  })
})

it("a listener that skips a message that it can't decode is told of the gap", async () => {
  class Price {}
  await using cluster = await TestCluster.open({ size: 1, resources: allResources, logger: silentLogger })
  const oldClient = await cluster.client()
  const newClient = await cluster.client({ serializer: new Serializer().register(Price, 1) })
  const listening = await oldClient.create('/prices', DistributedTopic)
  const publishing = await newClient.create('/prices', DistributedTopic)
  const heard: unknown[] = []
  await listening.onMessage((message) => void heard.push(message), { onGap: () => void heard.push('a gap') })

  for (const message of ['first', new Price(), 'last']) await publishing.publish(message)
  await cluster.advance(100)

  expect(heard).toEqual(['first', 'a gap', 'last'])
})
