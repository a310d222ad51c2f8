import { setImmediate as nextTurn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { ResourceClient } from '@copycat/core'
import { StateMachineClient } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { beforeAll, expect, it } from 'vitest'
import {
  allResources,
  DistributedGroup,
  DistributedLock,
  DistributedMap,
  DistributedMultiMap,
  DistributedQueue,
  type WriteOptions,
  ResourceManager,
} from '../src/index.ts'

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

type Fill = (copycat: ResourceClient) => Promise<void>

async function times(count: number, step: (at: number) => unknown): Promise<void> {
  for (let at = 0; at < count; at++) await step(at)
}

function entries(count: number, value: unknown, options: WriteOptions = {}): Fill {
  return async (copycat) => {
    const map = await copycat.create('/map', DistributedMap)
    const batch = (at: number): [number, unknown][] => Array.from({ length: 100 }, (_, key) => [100 * at + key, value])
    await times(count / 100, (at) => map.setAll(batch(at), options))
  }
}

const fills: Readonly<Record<string, Fill>> = {
  'small entries': entries(50_000, null),
  'large entries': entries(500, 'x'.repeat(20_000)),
  'entries with a time to live': entries(20_000, null, { ttl: 60_000 }),
  'entries of a session': entries(30_000, null, { persistence: 'EPHEMERAL' }),
  'values of a multimap': async (copycat) => {
    const map = await copycat.create('/map', DistributedMultiMap)
    await times(15_000, (at) => map.add(at, at))
  },
  'items of a queue': async (copycat) => {
    const queue = await copycat.create('/queue', DistributedQueue)
    await times(20_000, (at) => queue.add(at))
  },
  'requests that wait for a lock': async (copycat) => {
    const lock = await copycat.create('/lock', DistributedLock)
    await times(8_000, () => void lock.tryLock({ timeout: 60_000 }).catch(() => undefined))
  },
  'keys that are locked': async (copycat) => {
    const lock = await copycat.create('/lock', DistributedLock)
    await times(8_000, (at) => lock.forKey(`order ${at}`).lock())
  },
  'metadata in groups': (copycat) =>
    times(300, async (at) => (await copycat.create(`/${at % 30}`, DistributedGroup)).join('x'.repeat(10_000))),
  'topics of subscriptions': (copycat) =>
    times(300, async (at) => (await copycat.create(`/${at % 30}`, DistributedMap)).onChange(`${at}`.padEnd(10_000), () => {})),
  'resources that sleep': (copycat) => times(8_000, (at) => copycat.create(`/${at}`, DistributedLock)),
  'locks that are held': (copycat) => times(500, async (at) => (await copycat.create(`/${at}`, DistributedLock)).lock()),
  'maps that are awake': (copycat) =>
    times(500, async (at) => (await copycat.create(`/${at}`, DistributedMap)).set(1, 1, { ttl: 60_000 })),
}

async function liveBytes(): Promise<number> {
  await times(3, () => nextTurn(collectGarbage()))
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}

// V8 drops the bytecode of unused functions only after several collections. Otherwise the first test would count that as data.
beforeAll(() => times(4, liveBytes), 120_000)

it.each(Object.entries(fills))(
  'the memory estimate for %s is close to the real use, and errs on the high side',
  async (_, fill) => {
    const manager = new ResourceManager(allResources)
    const empty = [...manager.snapshot()]

    await fill(new ResourceClient(new StateMachineClient(manager), new Serializer()))
    // V8 shares equal keys of maps, so the client must be gone, or it would keep some of the state alive.
    manager.attach({ publish() {} })
    const filled = await liveBytes()
    const count = manager.countMemory(false)

    let step = count.next()
    while (step.done !== true) step = count.next()
    manager.install(empty)
    const real = filled - (await liveBytes())

    expect(step.value / real).toBeGreaterThan(0.85)
    expect(step.value / real).toBeLessThan(2.5)
  },
  120_000,
)

it('an entry of 100 bytes with a time to live takes at most 420 bytes, also after it was renewed or restored', async () => {
  const count = 50_000
  const manager = new ResourceManager(allResources)
  const empty = [...manager.snapshot()]
  const map = await new ResourceClient(new StateMachineClient(manager), new Serializer()).create('/map', DistributedMap)

  const batch = (at: number): [string, string][] =>
    Array.from({ length: 100 }, (_, key) => [`key ${100 * at + key}`, 'x'.repeat(100)])
  const fill = (): Promise<void> => times(count / 100, (at) => map.setAll(batch(at), { ttl: 60_000 + ((at * 7_919) % 1_000) }))
  const restore = (): Promise<void> => Promise.resolve(manager.install([...manager.snapshot()]))
  const sizes: number[] = []

  for (const change of [fill, fill, restore]) {
    await change()
    sizes.push(await liveBytes())
  }

  manager.install(empty)

  expect((Math.max(...sizes) - (await liveBytes())) / count).toBeLessThanOrEqual(420)
}, 120_000)
