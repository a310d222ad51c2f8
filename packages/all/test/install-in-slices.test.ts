// @module-tag heavy
import { setImmediate as nextTurn } from 'node:timers/promises'
import { ResourceClient } from '@copycat/core'
import { StateMachineClient } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { expect, it } from 'vitest'
import {
  allResources,
  DistributedAtomicLong,
  DistributedIdGenerator,
  DistributedLock,
  DistributedMap,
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

it('a map pauses while it rebuilds its order and its index of expiry times', async () => {
  for (const options of [{}, { ttl: 60_000 }]) expect(pausesOf(await mapOf(2_560, options))).toBeGreaterThan(10)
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
