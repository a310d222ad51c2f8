// @module-tag heavy
import { DistributedTopic } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'
import { expect, it, onTestFinished } from 'vitest'

const kibibyte = 1024
const mebibyte = 1024 * kibibyte

async function openTopic(listenerCount: number, limits: object = {}) {
  const warnings: string[] = []
  const logger = { warn: (message: string) => void warnings.push(message) }
  const cluster = await TestCluster.open({ size: 1, resources: [DistributedTopic], logger, ...limits })
  onTestFinished(() => cluster.close())

  const listeners = []
  for (let count = 0; count < listenerCount; count++) {
    const client = await cluster.client({ sessionTimeout: 60_000 })
    const topic = await cluster.until(client.create('/news', DistributedTopic<Uint8Array>))
    const listener = { client, heard: 0 }
    await cluster.until(topic.onMessage(() => listener.heard++))
    listeners.push(listener)
  }

  const publisher = await cluster.client()
  const topic = await cluster.until(publisher.create('/news', DistributedTopic<Uint8Array>))
  const burst = async (count: number, bytes: number, inTransactions = false): Promise<void> => {
    const message = new Uint8Array(bytes)
    const publish = () => (inTransactions ? publisher.transaction((t) => t.on(topic).publish(message)) : topic.publish(message))
    await cluster.until(Promise.all(Array.from({ length: count }, publish)))
  }

  return { cluster, listeners, burst, warnings }
}

it.each([
  { name: 'a message that fits only once', count: 1, bytes: mebibyte, limits: { maxUnacknowledgedBytes: 8 * mebibyte } },
  { name: 'more bytes than the cluster keeps', count: 100, bytes: 20 * kibibyte, limits: { maxUnacknowledgedBytes: mebibyte } },
  { name: 'more messages than a session keeps', count: 500, bytes: 1, limits: { maxEventsPerSession: 100 } },
  { name: 'transactions', count: 300, bytes: 1, limits: { maxEventsPerSession: 100 }, inTransactions: true },
])('every listener hears $name', async ({ count, bytes, limits, inTransactions }) => {
  const { cluster, listeners, burst, warnings } = await openTopic(8, limits)

  await burst(count, bytes, inTransactions)
  await cluster.advance(100)

  expect(listeners.map(({ heard }) => heard)).toEqual(listeners.map(() => count))
  expect(warnings.filter((warning) => !warning.includes('bootstrapped'))).toEqual([])
})

it('listeners that are cut off hold up the others for about a second, and then log a gap', async () => {
  const { cluster, listeners, burst, warnings } = await openTopic(4, { maxEventsPerSession: 1_000 })
  const cutOff = listeners.slice(1).map(({ client }) => client)
  cluster.partition(cutOff, [1])
  const start = cluster.now()

  await burst(1_500, 1)
  expect(cluster.now() - start).toBeGreaterThanOrEqual(1_000)
  expect(cluster.now() - start).toBeLessThan(2_000)

  cluster.heal()
  await cluster.advance(30_000)
  expect(listeners[0]!.heard).toBe(1_500)
  expect(warnings.filter((warning) => warning.includes('may have missed events'))).toHaveLength(3)
})
