import { DistributedMap } from '@copycat/resources-collections'
import { expect, it } from 'vitest'
import { Application, openCluster } from './application.ts'

it('a full queue refuses jobs while others go on, and its workers can empty it', { timeout: 120_000 }, async () => {
  const cluster = await openCluster({ maxMemoryBytes: 8 * 1024 * 1024 })
  const app = await Application.open(cluster, { path: (name) => `/queues/${name}` })
  const queue = app.queue()
  const other = app.queue('other')
  const map = await app.copycat.create('/map', DistributedMap)

  await other.add('first', {})
  const jobs = Array.from({ length: 10 }, () => ({ name: 'large', data: 'x'.repeat(10_000) }))
  const fill = async (): Promise<void> => {
    for (let round = 0; round < 1_000; round++) await queue.addBulk(jobs)
  }

  await expect(fill()).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })

  await Promise.all([other.add('second', {}), map.set('key', 1)])

  // Results would double the queue. The reserve takes the first ones.
  const count = await queue.count()
  app.worker(async (job) => (await job.log('started')) + 'y'.repeat(10_000), { concurrency: 4 })
  await expect.poll(() => queue.getCompletedCount(), { timeout: 60_000 }).toBe(count)

  const messages = app.errors.map(({ message }) => message.replace(/job \d+|:.*/gs, ''))
  expect(new Set(messages)).toEqual(
    new Set(['job progress and logs are not being stored', 'the return value of  was not stored']),
  )

  await queue.clean(0, 0)
  await expect.poll(() => queue.add('again', {}).then(Boolean, () => false), { timeout: 30_000 }).toBe(true)
})

it.each([8, 32])('the results of removed jobs do not keep a quota of %i MiB full', { timeout: 120_000 }, async (mebibytes) => {
  const app = await Application.open(await openCluster({ maxMemoryBytes: mebibytes * 1024 * 1024 }))
  const queue = app.queue()

  await queue.addBulk(Array.from({ length: 400 }, () => ({ name: 'render', data: {}, opts: { removeOnComplete: true } })))
  app.worker((job) => Promise.resolve(job.id!.padEnd(100_000, 'x')), { concurrency: 10 })

  await expect.poll(() => queue.getJobCountByTypes('waiting', 'active'), { timeout: 60_000 }).toBe(0)
  await expect.poll(() => queue.add('again', {}).then(Boolean, () => false), { timeout: 30_000 }).toBe(true)
})
