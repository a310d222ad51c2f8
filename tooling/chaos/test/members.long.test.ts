import { rm } from 'node:fs/promises'
import { afterEach, expect, it } from 'vitest'
import { ProcessCluster, type ProcessClusterOptions } from '../src/process-cluster.ts'
import { Writers } from '../src/writers.ts'

let cluster: ProcessCluster | undefined

afterEach(() => cluster?.stop())

/** Does the steps while clients write, and tells the longest gap between two writes of each. */
async function underLoad(
  options: ProcessClusterOptions,
  work: (cluster: ProcessCluster, step: (title: string, change: () => Promise<unknown>) => Promise<void>) => Promise<void>,
): Promise<void> {
  const started = (cluster = await ProcessCluster.start({ stateMachine: 'append', ...options }))
  const writers = await Writers.start(started.addresses)
  const gaps: string[] = []

  await work(started, async (title, change) => {
    await change()
    gaps.push(`${title}: ${writers.takeGap()}`)
  })
  const count = await writers.stop()
  console.log(`${count} lines; longest gaps between two writes: ${gaps.join('; ')}`)

  expect(count).toBeGreaterThan(100)
}

it(
  'members come and go under load: 1 to 5, all replaced, back to 3, then every disk lost: no line is lost',
  () =>
    underLoad({ size: 1 }, async (members, step) => {
      for (const contact of [1, 2, 3, 4]) await step(`member ${contact + 1} joins`, () => members.add(contact))
      for (const id of [1, 2, 3, 4, 5]) {
        await step(`member ${id + 5} joins`, () => members.add(id + 1))
        await step(`member ${id} goes`, () => members.remove(id, id + 1))
      }

      for (const id of [6, 7]) await step(`member ${id} goes`, () => members.remove(id, 8))
      for (const id of [8, 9, 10]) {
        const emptied = (): Promise<void> => rm(members.directoryOf(id), { recursive: true })
        await step(`member ${id} loses its disk`, () => members.replace(id, emptied))
      }
    }),
  600_000,
)

it(
  'every process of a cluster in memory is killed and started again under load, twice: no line is lost',
  () =>
    underLoad({ storage: { level: 'MEMORY' } }, async (members, step) => {
      for (const id of [1, 2, 3, 1, 2, 3]) await step(`member ${id} starts again`, () => members.replace(id))
    }),
  600_000,
)
