// @module-tag lengthy
import { createRequire } from 'node:module'
import { DistributedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'
import { SeededRandom } from '@copycat/utils/testing'
import type { Keyv } from 'keyv'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { KeyvCopycat } from '../src/index.ts'

const require = createRequire(import.meta.url)
const keys = ['a', 'b', 'c:d', 'é']

let cluster: TestCluster
let map: DistributedMap<unknown, unknown>

beforeAll(async () => {
  cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
  const client = await cluster.client()
  map = await client.create('/cache', DistributedMap)
})

afterAll(() => cluster.close())

function randomCall(random: SeededRandom, step: number): (cache: Keyv) => Promise<unknown> {
  const key = random.pick(keys)
  const some = random.shuffle([...keys]).slice(0, 2)
  const value = random.pick([step, { step }, null, '', Buffer.from([step])])
  const ttl = random.pick([undefined, 0, -1_000, 3_600_000, Number.MAX_SAFE_INTEGER])

  return random.pick<(cache: Keyv) => Promise<unknown>>([
    (cache) => cache.set(key, value),
    (cache) => cache.set(key, value, ttl).then(() => cache.get(key)),
    (cache) => Promise.all(some.map((each) => cache.set(each, value))),
    (cache) => cache.get(key),
    (cache) => cache.get(some),
    (cache) => cache.has(key),
    (cache) => cache.delete(key),
    (cache) => cache.delete(some),
    (cache) => cache.clear(),
    async (cache) => new Map(await Array.fromAsync(cache.iterator!(undefined) as AsyncIterable<[string, unknown]>)),
  ])
}

describe.each(['keyv-oldest', 'keyv', 'keyv-6-oldest', 'keyv-6'])('with the package %s', (name) => {
  const loaded = require(name) as typeof Keyv & { Keyv?: typeof Keyv }
  const Cache = loaded.Keyv ?? loaded
  const cases = [1, 2, 3].flatMap((seed) => [true, false].map((useKeyPrefix) => ({ seed, useKeyPrefix })))

  it.each(cases)('a cache answers random calls as it does on a Map (%o)', async ({ seed, useKeyPrefix }) => {
    await map.clear()
    const random = SeededRandom.of(seed, 'keyv')
    const stores = [new KeyvCopycat(map), new Map()]
    const caches = stores.map((store) => new Cache({ store, namespace: 'shop', useKeyPrefix }))

    for (let step = 0; step < 80; step++) {
      const call = randomCall(random, step)

      const [ours, reference] = await Promise.all(caches.map(call))

      expect(ours, `step ${step}: ${String(call)}`).toEqual(reference)
    }
  })
})
