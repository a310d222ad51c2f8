import type { ResourceListOptions, ResourceStatus } from '@copycat/protocol'
import { expect, it } from 'vitest'
import { firstScanPages, maxRefreshed, QueueScan, scanLimit } from '../src/queue-scan.ts'

const queue = (path: string, counts = {}): ResourceStatus => ({ path, type: 'job-queue', counts })

const locks = (pages: number): ResourceStatus[] =>
  Array.from({ length: pages * scanLimit }, (_, at) => ({ path: `/lock/${100_000 + at}`, type: 'lock', counts: {} }))

/** A scan of `cluster.resources`, which must be sorted. Each step takes place a second after the one before. */
function scanOf(resources: readonly ResourceStatus[]) {
  const cluster = { resources, now: 0, read: 0 }
  const list = ({ prefix = '', after = '', limit }: ResourceListOptions): Promise<ResourceStatus[]> => {
    const page = cluster.resources.filter(({ path }) => path > after && path.startsWith(prefix)).slice(0, limit)
    cluster.read += page.length
    return Promise.resolve(page)
  }
  const scan = new QueueScan(list, { monotonic: () => cluster.now })

  const step = async (): Promise<QueueScan['result']> => {
    cluster.now += 1_000
    await scan.step()
    return scan.result
  }
  return { cluster, step }
}

it('says that there are no queues only after it has read all resources', async () => {
  const { step } = scanOf(locks(firstScanPages + 1))

  expect(await step()).toBeUndefined()
  expect(await step()).toEqual({ value: { queues: [], total: 0, isComplete: true }, readAt: 1_000 })
})

it('shows the queues that it has found while it looks for more', async () => {
  const { step } = scanOf([queue('/invoices'), ...locks(firstScanPages), queue('/mails')])

  expect(await step()).toMatchObject({ value: { total: 1, isComplete: false } })
  expect(await step()).toMatchObject({ value: { total: 2, isComplete: true } })
})

it('keeps the counts of known queues current without reading all resources again', async () => {
  const { cluster, step } = scanOf([...locks(10), queue('/mails', { failed: 0 })])
  await step()
  cluster.resources = [...locks(10), queue('/mails', { failed: 3 })]
  cluster.read = 0

  const result = await step()

  expect(result).toMatchObject({ value: { queues: [{ counts: { failed: 3 } }] }, readAt: 2_000 })
  expect(cluster.read).toBe(scanLimit + 1)
})

it('is as old as its oldest counts, which it refreshes first', async () => {
  const queues = Array.from({ length: maxRefreshed + 1 }, (_, at) => queue(`/mails/${1_000 + at}`))
  const { step } = scanOf([...locks(10), ...queues])
  await step()

  expect(await step()).toMatchObject({ readAt: 1_000 })
  expect(await step()).toMatchObject({ readAt: 2_000 })
})

it('forgets queues that are gone, on whichever page they were', async () => {
  const { cluster, step } = scanOf([queue('/invoices'), ...locks(3), queue('/mails')])
  await step()
  cluster.resources = locks(3)

  expect(await step()).toMatchObject({ value: { queues: [], total: 0 } })
})

it('lists queues with failures first, and then the paused ones', async () => {
  const { step } = scanOf([queue('/a'), queue('/b', { paused: 1 }), queue('/c', { retrying: 1 })])

  const result = await step()

  expect(result?.value.queues.map(({ path }) => path)).toEqual(['/c', '/b', '/a'])
})
