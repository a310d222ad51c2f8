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

  /** Adds a listener whose process is busy for `millis` with each message. */
  const addBusyListener = async (millis: number) => {
    const client = await cluster.client({ sessionTimeout: 60_000 })
    const listener = { millis, heard: 0, gaps: 0 }
    let busyUntil = 0
    const hear = (): void => {
      listener.heard += 1
      busyUntil = Math.max(busyUntil, cluster.now()) + listener.millis
      if (busyUntil > cluster.now()) cluster.pause(client)
    }

    const own = await cluster.until(client.create('/news', DistributedTopic<Uint8Array>))
    await cluster.until(own.onMessage(hear, { onGap: () => void listener.gaps++ }))
    busy.push(() => void (cluster.now() >= busyUntil && cluster.resume(client)))
    return listener
  }

  const busy: (() => void)[] = []
  const pass = async (millis: number): Promise<void> => {
    for (const end = cluster.now() + millis; cluster.now() < end; await cluster.advance(5)) for (const wake of busy) wake()
  }

  /** Returns the milliseconds that a burst takes, and for which it holds up the publisher's other calls. */
  const timeBurst = async (count: number, bytes: number): Promise<number> => {
    const start = cluster.now()
    let end: number | undefined
    const message = new Uint8Array(bytes)
    const all = Promise.all(Array.from({ length: count }, () => topic.publish(message))).finally(() => (end = cluster.now()))
    while (end === undefined) await pass(5)
    await all
    return end - start
  }

  return { cluster, listeners, burst, warnings, addBusyListener, pass, timeBurst }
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

it('listeners that are cut off hold up the others for less than half a second, and then log a gap', async () => {
  const { cluster, listeners, burst, warnings } = await openTopic(4, { maxEventsPerSession: 1_000 })
  const cutOff = listeners.slice(1).map(({ client }) => client)
  cluster.partition(cutOff, [1])
  const start = cluster.now()

  await burst(1_500, 1)
  expect(cluster.now() - start).toBeGreaterThanOrEqual(300)
  expect(cluster.now() - start).toBeLessThan(500)

  cluster.heal()
  await cluster.advance(30_000)
  expect(listeners[0]!.heard).toBe(1_500)
  expect(warnings.filter((warning) => warning.includes('may have missed events'))).toHaveLength(3)
})

it.each([3, 10, 40])('a listener that needs %d ms for each message delays a burst only briefly', async (millis) => {
  const { listeners, addBusyListener, timeBurst, pass } = await openTopic(1, { maxEventsPerSession: 600 })
  await addBusyListener(millis)

  expect(await timeBurst(4_000, 1)).toBeLessThan(750)

  await pass(100)
  expect(listeners[0]!.heard).toBe(4_000)
})

it('nobody waits for a slow listener again until it has caught up', async () => {
  const { addBusyListener, timeBurst, pass } = await openTopic(0, { maxEventsPerSession: 600 })
  const listener = await addBusyListener(10)
  await timeBurst(1_000, 1)

  await pass(1_500)
  expect(await timeBurst(1_000, 1)).toBe(0)

  listener.millis = 0
  await pass(15_000)
  expect(await timeBurst(1_000, 1)).toBeGreaterThan(0)
})

it('a burst waits only briefly for late acknowledgements, and still reaches every idle listener', async () => {
  const { cluster, listeners, burst } = await openTopic(5, { maxEventsPerSession: 40 })
  const start = cluster.now()

  await burst(200, 1)

  expect(cluster.now() - start).toBeLessThan(500)
  expect(listeners.map(({ heard }) => heard)).toEqual(listeners.map(() => 200))
})

it('a large message does not wait until its listeners have acknowledged the small ones', async () => {
  const { cluster, listeners, burst, timeBurst } = await openTopic(2)
  await burst(9, kibibyte)

  expect(await timeBurst(1, 5 * mebibyte)).toBe(0)

  await cluster.advance(100)
  expect(listeners.map(({ heard }) => heard)).toEqual([10, 10])
})
