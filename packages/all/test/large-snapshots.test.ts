// @module-tag heavy
import { createHash } from 'node:crypto'
import { expectGolden } from '@copycat-tooling/vitest-config/golden'
import { ResourceClient } from '@copycat/core'
import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { expect, it } from 'vitest'
import {
  allResources,
  defineResource,
  DistributedJobQueue,
  DistributedMap,
  DistributedQueue,
  ResourceManager,
  table,
} from '../src/index.ts'

const Documents = defineResource({
  name: 'documents',
  state: { rows: table<string>() },
  commands: {
    put({ state }, { key, text }: { key: string; text: string }) {
      state.rows.set(key, text)
    },
  },
})

// A leader of 0.10.0 logged no mark for a definition's fields, and the sample shows the snapshots of that state.
const { writes } = (Documents as unknown as { '~definition': { initial: { writes: Map<string, string> } } })['~definition']
  .initial
for (const key of writes.keys()) if (key.startsWith('\x04')) writes.delete(key)

const types = [...allResources, Documents]
const kinds = ['map', 'queue', 'jobs', 'table'] as const

/** A manager with one resource of each kind, and functions that store a numbered text in them. */
async function createResources(revision: number = Infinity) {
  const manager = new ResourceManager(types)
  const cluster = new StateMachineCluster(manager)
  cluster.activate(revision)
  const copycat = new ResourceClient(new StateMachineClient(cluster), new Serializer())

  const map = await copycat.create('/map', DistributedMap)
  const queue = await copycat.create('/queue', DistributedQueue)
  const jobs = await copycat.create('/jobs', DistributedJobQueue)
  const documents = await copycat.create('/table', Documents)

  const retentions = [{}, { ttl: 60_001 }, { persistence: 'EPHEMERAL' }] as const
  const store: Record<(typeof kinds)[number], (number: number, text: string) => Promise<unknown>> = {
    map: (number, text) => map.set(number, text, retentions[number % retentions.length]),
    queue: (_, text) => queue.add(text),
    jobs: (_, text) => jobs.add(text),
    table: (number, text) => documents.put({ key: String(number), text }),
  }
  return { manager, copycat, store }
}

function describeChunk(chunk: Uint8Array): string {
  return `${chunk.length} ${createHash('sha256').update(chunk).digest('hex').slice(0, 16)}`
}

/** The bytes of all arrays that `run` creates, other than views. */
function countAllocatedBytes(run: () => unknown): number {
  const Original = Uint8Array
  let bytes = 0

  const Counted = new Proxy(Original, {
    construct(_, values: unknown[]) {
      const array = Reflect.construct(Original, values) as Uint8Array
      if (array.buffer !== values[0]) bytes += array.length
      return array
    },
  })

  // `slice` finds the constructor through the prototype.
  Original.prototype.constructor = Counted
  globalThis.Uint8Array = Counted
  try {
    run()
  } finally {
    Original.prototype.constructor = Original
    globalThis.Uint8Array = Original
  }
  return bytes
}

it('snapshots have the same chunks and hashes as in 0.10.0, even if they overlap amid writes', async () => {
  const { manager, copycat, store } = await createResources(1)
  const empty = [...manager.snapshot()]

  await copycat.create('/empty', DistributedMap)
  const idle = await copycat.create('/idle', DistributedMap)
  await idle.set('price', '5 €')

  for (const kind of kinds) {
    for (let number = 0; number < 600; number++) await store[kind](number, 'é'.padEnd(number, kind))
    await store[kind](7, ''.padEnd(kind === 'jobs' ? 200_003 : 3_000_017, kind))
  }

  // Two snapshots begin three rounds apart. In each round, both give one chunk, and every resource changes.
  const snapshots: { readonly chunks: Iterator<Uint8Array>; readonly taken: Uint8Array[]; isDone?: boolean }[] = []
  for (let round = 0; snapshots[1]?.isDone !== true; round++) {
    if (round === 0 || round === 3) snapshots.push({ chunks: manager.snapshot()[Symbol.iterator](), taken: [] })

    for (const snapshot of snapshots) {
      const step = snapshot.chunks.next()
      if (step.done === true) snapshot.isDone = true
      else snapshot.taken.push(step.value)
    }
    for (const kind of kinds) await store[kind](round * 37, ''.padEnd(10_007, String(round)))
  }

  expectGolden(new URL('large-snapshots.json', import.meta.url), {
    empty: empty.map(describeChunk),
    overlapping: snapshots.map(({ taken }) => taken.map(describeChunk)),
    last: [...manager.snapshot()].map(describeChunk),
    hash: manager.stateHash(),
  })
})

it.each([
  ['map', 1],
  ['jobs', 1],
  ['queue', 2],
  ['table', 2],
] as const)('a snapshot of a %s allocates %i times the bytes of its values', async (kind, times) => {
  const valueCount = 300
  const valueBytes = 20_000
  const { manager, store } = await createResources()
  for (let number = 0; number < valueCount; number++) await store[kind](number, 'x'.repeat(valueBytes))

  const allocatedBytes = countAllocatedBytes(() => [...manager.snapshot()])

  expect(Math.round(allocatedBytes / (valueCount * valueBytes))).toBe(times)
})
