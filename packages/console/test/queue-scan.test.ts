import type { ResourceListOptions, ResourceStatus } from '@copycat/protocol'
import { expect, it } from 'vitest'
import { QueueScan, scanLimit } from '../src/queue-scan.ts'

const queue = (path: string, failed: number): ResourceStatus => ({ path, type: 'job-queue', counts: { failed } })

it('finds queues after many other resources, one page in each step, and forgets those that are gone', async () => {
  const locks = Array.from({ length: scanLimit }, (_, at) => ({ path: `/lock/${1_000 + at}`, type: 'lock', counts: {} }))
  let resources = [queue('/invoices', 0), ...locks, queue('/mails', 3)]
  const list = async ({ after = '', limit }: ResourceListOptions) => resources.filter(({ path }) => path > after).slice(0, limit)
  const scan = new QueueScan()
  const step = async (): Promise<string[]> => (await scan.step(list)).map(({ path }) => path)

  expect([await step(), await step(), await step()]).toEqual([['/invoices'], ['/mails', '/invoices'], ['/mails', '/invoices']])

  resources = [queue('/mails', 3)]
  await step()
  expect(await step()).toEqual(['/mails'])
})
