// @module-tag heavy
import { setImmediate as nextTurn } from 'node:timers/promises'
import { type Resource, ResourceClient, type ResourceType } from '@copycat/core'
import { StateMachineClient } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { expect, it } from 'vitest'
import {
  allResources,
  DistributedAtomicLong,
  DistributedAtomicValue,
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedIdGenerator,
  DistributedLeaderElection,
  DistributedLock,
  DistributedMap,
  DistributedQueue,
  DistributedTopic,
  ResourceManager,
  type WriteOptions,
} from '../src/index.ts'

async function snapshotAfter(fill: (copycat: ResourceClient) => Promise<unknown>): Promise<Uint8Array[]> {
  const manager = new ResourceManager(allResources)
  await fill(new ResourceClient(new StateMachineClient(manager), new Serializer()))
  return [...manager.snapshot()]
}

function mapOf(size: number, options: WriteOptions = {}): Promise<Uint8Array[]> {
  const entries = Array.from({ length: size }, (_, key) => [key, key] as const)
  return snapshotAfter(async (copycat) => (await copycat.create('/map', DistributedMap)).setAll(entries, options))
}

function pausesOf(chunks: readonly Uint8Array[]): number {
  return [...new ResourceManager(allResources).installInSlices(chunks)].length
}

it('every built-in resource but those with a single number is installed in slices', () => {
  const atOnce = allResources.filter((type) => !('installInSlices' in type.stateMachine()))
  expect(new Set(atOnce)).toEqual(new Set([DistributedAtomicLong, DistributedIdGenerator]))
})

it('a map pauses while it reads its entries, and while it rebuilds their order', async () => {
  for (const options of [{}, { ttl: 60_000 }]) expect(pausesOf(await mapOf(2_560, options))).toBeGreaterThan(20)
})

/** Starts so many calls that each leave an item in a resource, and takes a snapshot. Some of the calls never finish. */
function filledBy<R extends Resource>(
  type: ResourceType<R>,
  add: (resource: R, at: number) => Promise<unknown>,
  prepare?: (resource: R) => Promise<unknown>,
): (count: number) => Promise<Uint8Array[]> {
  return (count) =>
    snapshotAfter(async (copycat) => {
      const resource = await copycat.create('/resource', type)
      await prepare?.(resource)

      for (let at = 0; at < count; at++) void add(resource, at).catch(() => undefined)
      await nextTurn()
    })
}

// Subscriptions are read, counted and indexed, and requests are also sorted.
it.each([
  ['listeners of a topic', 3, filledBy(DistributedTopic, (topic) => topic.onMessage(() => {}))],
  ['listeners of a value', 3, filledBy(DistributedAtomicValue, (value) => value.onChange(() => {}))],
  ['waiters of a queue', 4, filledBy(DistributedQueue, (queue) => queue.take())],
  ['waiters of a lock', 4, filledBy(DistributedLock, (lock) => lock.lock())],
  ['candidates of an election', 4, filledBy(DistributedLeaderElection, (election) => election.campaign())],
  ['members of a group', 4, filledBy(DistributedGroup, (group, at) => group.join(at))],
  [
    'waiters of a latch',
    4,
    filledBy(
      DistributedCountDownLatch,
      (latch) => latch.await(),
      (latch) => latch.trySetCount(1),
    ),
  ],
  [
    'waiters of a barrier',
    4,
    filledBy(
      DistributedBarrier,
      (barrier) => barrier.await(),
      (barrier) => barrier.setParties(5_000),
    ),
  ],
])('the %s are installed in %i passes, which all pause', async (_, passes, snapshotOf) => {
  const pausesPerPass = 2
  const small = await snapshotOf(2)
  const large = await snapshotOf(2 + 256 * pausesPerPass)

  expect(pausesOf(large) - pausesOf(small)).toBeGreaterThanOrEqual(passes * pausesPerPass)
})

it('a lock pauses while it restores the timers of its requests and finds them again', async () => {
  const waiting = (request: (lock: DistributedLock) => Promise<unknown>): Promise<Uint8Array[]> =>
    snapshotAfter(async (copycat) => {
      const lock = await copycat.create('/lock', DistributedLock)
      await lock.lock()
      for (let count = 0; count < 2_560; count++) void request(lock).catch(() => undefined)
      await nextTurn()
    })

  const patient = await waiting((lock) => lock.lock())
  const timed = await waiting((lock) => lock.tryLock({ timeout: 60_000 }))

  expect(pausesOf(timed) - pausesOf(patient)).toBeGreaterThan(20)
})

it('the table of resources pauses after each resource', async () => {
  const chunks = await snapshotAfter(async (copycat) => {
    for (let at = 0; at < 300; at++) await copycat.create(`/${at}`, DistributedLock)
  })
  expect(pausesOf(chunks)).toBeGreaterThanOrEqual(300)
})

it('the table of resources pauses while it closes the old ones', async () => {
  const manager = new ResourceManager(allResources)
  const empty = [...manager.snapshot()]
  const copycat = new ResourceClient(new StateMachineClient(manager), new Serializer())
  for (let at = 0; at < 300; at++) await copycat.create(`/${at}`, DistributedLock)

  const pauses = [...manager.installInSlices(empty)].length

  expect(pauses).toBeGreaterThan(pausesOf(empty))
})

it('an aborted installation leaves no timer behind', async () => {
  const chunks = await mapOf(1_000, { ttl: 60_000 })
  const manager = new ResourceManager(allResources)
  const empty = [...manager.snapshot()]
  const installation = manager.installInSlices(chunks)
  while (manager.nextDue === Infinity) expect(installation.next().done).toBe(false)

  manager.install(empty)
  expect(manager.nextDue).toBe(Infinity)
  expect([...manager.snapshot()]).toEqual(empty)
})
