// @module-tag lengthy
import { DistributedJobQueue, UnrecoverableError } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'
import { Registry } from '@prometheus-io/client'
import { expect, it, onTestFinished } from 'vitest'
import { collectMetrics } from '../src/index.ts'

it('metrics show the jobs in each state, since when the oldest one waits and runs, and a pause', { tags: 'heavy' }, async () => {
  const register = new Registry()
  const listener = collectMetrics({ register })
  onTestFinished(() => listener.close())

  await using cluster = await TestCluster.open({ size: 1, resources: [DistributedJobQueue] })
  const figures = async (path: string = '/mails'): Promise<Record<string, number>> => {
    await cluster.advance(2_000)
    const { values } = await register.getSingleMetric('copycat_resource_stat')!.get()
    const own = values.filter(({ labels }) => labels['copycat_resource_path'] === path)
    return Object.fromEntries(own.map(({ labels, value }) => [labels['copycat_stat']!, value]))
  }

  const client = await cluster.client()
  const mails = await client.create('/mails', DistributedJobQueue<string>)
  const addedAt = cluster.now()

  await mails.addBulk(['bad', 'slow', 'next', 'last'].map((data) => ({ data })))
  await cluster.advance(3_000)
  let finish = (): void => undefined
  const finished = new Promise<void>((resolve) => (finish = resolve))
  await mails.work(({ data }) => (data === 'bad' ? Promise.reject(new UnrecoverableError('no mailbox')) : finished))

  const others = {
    delayed: 0,
    retrying: 0,
    failed: 1,
    cancelled: 0,
    workers: 1,
    paused: 0,
    awaitingMessage: 0,
    awaitingChildren: 0,
  }
  expect(await figures()).toEqual({
    ...others,
    waiting: 2,
    active: 1,
    completed: 0,
    oldestWaitingSince: expect.closeTo(addedAt / 1_000, 0),
    oldestActiveSince: expect.closeTo(addedAt / 1_000 + 3, 0),
  })

  finish()
  expect(await figures()).toEqual({ ...others, waiting: 0, active: 0, completed: 3 })

  const refunds = await client.create('/refunds', DistributedJobQueue<string>)
  await refunds.work((job) => job.waitForMessage('decision', 'approve'))
  await refunds.add('refund')
  const waitedSince = cluster.now()
  expect(await figures('/refunds')).toMatchObject({
    awaitingMessage: 1,
    oldestAwaitingSince: expect.closeTo(waitedSince / 1_000, 0),
  })

  await mails.pause()
  expect(await figures()).toMatchObject({ paused: 1 })
})
