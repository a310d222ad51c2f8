import { expect, it } from 'vitest'
import { DistributedJobQueue, DistributedSet, DistributedSortedMap } from '../src/index.ts'
import { openShops } from './shop.ts'

it('the audit log gets each command that can delete in bulk, whatever its name, and no other', async () => {
  const [{ cluster, copycat, stock, mails }] = await openShops()
  const audited: string[] = []

  cluster.runtime.attach({ publish: () => undefined, audit: (action, path, type) => audited.push(`${action} ${path} ${type}`) })
  const sorted = await copycat.create('/sorted', DistributedSortedMap)
  await sorted.set('a', 1)

  await sorted.delete('a')
  await sorted.deleteAll(['a', 'b'])
  await sorted.clear({ prefix: 'a' })
  await stock.clear()
  await mails.clear()

  const set = await copycat.create('/set', DistributedSet)
  await set.clear()
  const queue = await copycat.create('/jobs', DistributedJobQueue)
  await queue.configure({ retention: { failed: { count: 0 } } })

  expect(audited).toEqual([
    'deleteAll /sorted sorted-map',
    'deleteRange /sorted sorted-map',
    `clear ${stock.path} map`,
    `clear ${mails.path} queue`,
    'clear /set set',
    'configure /jobs job-queue',
  ])
})
