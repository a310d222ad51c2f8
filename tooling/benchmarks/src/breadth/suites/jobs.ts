import { setTimeout as sleep } from 'node:timers/promises'
import type { DistributedJobQueue, JobOptions } from '@copycat/all'
import {
  closing,
  drain,
  first,
  forEach,
  ignore,
  inBatches,
  key,
  range,
  type Setting,
  type Suite,
  suite,
  value,
} from '../suite.ts'
import { type Bull, day, fillBullOnRedis } from './bullmq.ts'

/** A queue, and the id of each of its items. */
export interface Jobs {
  readonly q: DistributedJobQueue<string, unknown>
  readonly ids: readonly number[]
}

const tenJobs = range(10).map(() => ({ name: 'mail', data: value }))
const group = (item: number): string => `tenant ${Math.floor(item / 10)}`
const fail = (): Promise<never> => Promise.reject(new Error('down'))
const onJob = ({ queue }: Bull, item: number, method: 'remove' | 'promote' | 'retry'): Promise<unknown> =>
  queue.getJob(String(item + 1)).then((job) => job?.[method]())

async function fillJobs({ create, product, size }: Setting, optionsOf: (item: number) => JobOptions): Promise<Jobs> {
  const q = await create(product.DistributedJobQueue<string, unknown>)
  const ids: number[] = []

  await inBatches(size, async (items) => {
    const added = await q.addBulk(items.map((item) => ({ name: 'mail', data: value, ...optionsOf(item) })))
    ids.push(...added.map(({ id }) => id))
  })
  return { q, ids }
}

/** Runs a worker until it has started this many jobs. */
async function work({ q }: Jobs, count: number, handler?: () => Promise<void>): Promise<void> {
  const { promise: enough, resolve } = Promise.withResolvers<void>()
  let started = 0
  const process = async (): Promise<void> => {
    if (++started === count) resolve()
    await handler?.()
  }

  const worker = await q.work(process, { concurrency: Math.min(100, count / 10) })
  await enough
  await worker.close()
}

export async function fillFailedJobs(setting: Setting): Promise<Jobs> {
  const jobs = await fillJobs(setting, (item) => ({ attempts: 1, group: group(item) }))
  await jobs.q.configure({ retention: { failed: { count: 2 * setting.size } } })
  await work(jobs, setting.size, fail)
  return jobs
}

/** Leaves a worker running, and each job waiting for the message `go`. */
async function fillWorkflows(setting: Setting): Promise<Jobs> {
  const jobs = await fillJobs(setting, () => ({}))
  const children = range(10).map(() => ({ data: 'child' }))

  await jobs.q.work(
    async (job) => {
      if (job.data === value) await job.waitForMessage('wait', 'go')
      if (job.data !== 'parent') return

      await job.addChildren('add', children)
      await drain(await job.waitForChildren('wait'))
    },
    { concurrency: 100 },
  )

  while ((await jobs.q.counts()).awaitingMessage < setting.size) await sleep(20)
  return jobs
}

export const jobSuites: readonly Suite[] = [
  suite({
    name: 'waiting jobs',
    fill: (setting) => fillJobs(setting, () => ({})),
    fillPeer: (setting) => fillBullOnRedis(setting),
    calls: {
      add: [({ q }) => q.add(value), (b) => b.queue.add('mail', value)],
      'add with a key': [
        ({ q }, { fresh }) => q.add(value, { key: key(fresh) }),
        (b, { fresh }) => b.queue.add('mail', value, { jobId: key(fresh) }),
      ],
      'add with a priority': [({ q }) => q.add(value, { priority: 5 }), (b) => b.queue.add('mail', value, { priority: 5 })],
      'addBulk of 10': [({ q }) => q.addBulk(tenJobs), (b) => b.queue.addBulk(tenJobs)],
      get: [({ q, ids }, { any }) => q.get(ids[any]!), (b, { any }) => b.queue.getJob(String(any))],
      counts: [({ q }) => q.counts(), (b) => b.queue.getJobCounts()],
      'list 10': [({ q }) => q.list('waiting', { limit: 10 }), (b) => b.queue.getWaiting(0, 9)],
      'first of jobs': [({ q }) => first(q.jobs('waiting', { limit: 1 })), (b) => b.queue.getWaiting(0, 0)],
      settings: [({ q }) => q.settings(), (b) => b.queue.getMeta()],
      configure: [({ q }) => q.configure({ groupConcurrency: 1_000 }), (b) => b.queue.setGlobalConcurrency(1_000)],
      'pause, resume': [({ q }) => q.pause().then(() => q.resume()), (b) => b.queue.pause().then(() => b.queue.resume())],
      cancel: [({ q, ids }, { spare }) => q.cancel(ids[spare]!), (b, { spare }) => b.queue.remove(String(spare + 1))],
      'requeue in vain': [({ q, ids }, { any }) => q.requeue(ids[any]!)],
      'clean by age, none': [({ q }) => q.clean({ state: 'waiting', age: day })],
      'work 50 jobs, close': [(jobs) => work(jobs, 50), (b) => b.work(50)],
    },
    scans: {
      jobs: [({ q }) => drain(q.jobs('waiting'))],
      'search in vain': [({ q }) => drain(q.jobs('waiting', { search: 'nobody' }))],
    },
    endings: { 'clean all': [({ q }) => q.clean({ state: 'waiting' }), (b) => b.queue.drain()] },
  }),
  suite({
    name: 'delayed jobs',
    scale: 0.2,
    async fill(setting) {
      const jobs = await fillJobs(setting, () => ({ delay: day }))
      await jobs.q.work(ignore)
      return jobs
    },
    fillPeer: (setting) => fillBullOnRedis(setting, { delay: day }),
    calls: {
      add: [({ q }) => q.add(value, { delay: day }), (b) => b.queue.add('mail', value, { delay: day })],
      'add, result': [({ q }) => q.add(value).then(({ id }) => q.result(id))],
      'work, close': [({ q }) => closing(q.work(ignore))],
      promote: [({ q, ids }, { spare }) => q.promote(ids[spare]!), (b, { spare }) => onJob(b, spare, 'promote')],
    },
  }),
  suite({
    name: 'failed jobs',
    scale: 0.2,
    fill: fillFailedJobs,
    async fillPeer(setting) {
      const bull = await fillBullOnRedis(setting)
      await bull.work(setting.size, fail)
      return bull
    },
    calls: {
      get: [({ q, ids }, { any }) => q.get(ids[any]!), (b, { any }) => b.queue.getJob(String(any))],
      'list 10': [({ q }) => q.list('failed', { limit: 10, reverse: true }), (b) => b.queue.getFailed(0, 9)],
      'clean by age, none': [({ q }) => q.clean({ state: 'failed', age: day }), (b) => b.queue.clean(day, 1_000, 'failed')],
      'retryAll by age, none': [({ q }) => q.retryAll({ age: day }), (b) => b.queue.retryJobs({ timestamp: 1 })],
      retry: [({ q, ids }, { spare }) => q.retry(ids[spare]!), (b, { spare }) => onJob(b, spare, 'retry')],
      remove: [({ q, ids }, { spare }) => q.remove(ids[spare]!), (b, { spare }) => b.queue.remove(String(spare + 1))],
      'retryAll of a group by age, none': [({ q }, { any }) => q.retryAll({ group: group(any), age: day })],
    },
    scans: { 'clean by name, none': [({ q }) => q.clean({ state: 'failed', name: 'other' })] },
    endings: { retryAll: [({ q }) => q.retryAll(), (b) => b.queue.retryJobs()] },
  }),
  suite({
    name: 'job groups',
    fill: (setting) => fillJobs(setting, (item) => ({ group: group(item) })),
    calls: {
      add: [({ q }, { any }) => q.add(value, { group: group(any) })],
      counts: [({ q }, { any }) => q.counts({ group: group(any) })],
      'list 10': [({ q }, { any }) => q.list('waiting', { group: group(any), limit: 10 })],
      'groups, 10': [({ q }, { any }) => q.groups({ after: group(any), limit: 10 })],
      'pause, resume': [({ q }, { any }) => q.pause({ group: group(any) }).then(() => q.resume({ group: group(any) }))],
      configureGroup: [({ q }, { any }) => q.configureGroup(group(any), { concurrency: 20 })],
      promoteAll: [({ q }, { any }) => q.promoteAll({ group: group(any) })],
      'clean by age, none': [({ q }, { any }) => q.clean({ state: 'waiting', group: group(any), age: day })],
      'work 50 jobs, close': [(jobs) => work(jobs, 50)],
    },
  }),
  suite({
    name: 'fair job groups',
    async fill(setting) {
      const q = await setting.create(setting.product.DistributedJobQueue)
      await q.configure({ fairGroups: true })
      return fillJobs(setting, (item) => ({ group: group(item) }))
    },
    calls: {
      add: [({ q }, { any }) => q.add(value, { group: group(any) })],
      'groups that are behind, 10': [({ q }) => q.groups({ only: 'behind', limit: 10 })],
      'promoteAll of retrying jobs, none': [({ q }) => q.promoteAll({ state: 'retrying' })],
      'work 50 jobs, close': [(jobs) => work(jobs, 50)],
    },
  }),
  suite({
    name: 'jobs that wait for a message',
    scale: 0.2,
    fill: fillWorkflows,
    calls: {
      'send, unread': [({ q, ids }, { any }) => q.send(ids[any]!, 'other', value)],
      'send, result': [({ q, ids }, { spare }) => Promise.all([q.result(ids[spare]!), q.send(ids[spare]!, 'go', value)])],
      'parent of 10 children, result': [({ q }) => q.add('parent').then(({ id }) => q.result(id))],
      get: [({ q, ids }, { any }) => q.get(ids[any]!)],
      counts: [({ q }) => q.counts()],
    },
  }),
  suite({
    name: 'schedules',
    scale: 0.05,
    async fill({ create, product, size }) {
      const queue = await create(product.DistributedJobQueue<string>)
      await forEach(size, (item) => queue.schedule(key(item), { every: day }, value))
      return queue
    },
    async fillPeer(setting) {
      const { queue } = await fillBullOnRedis({ ...setting, size: 0 })
      await forEach(setting.size, (item) => queue.upsertJobScheduler(key(item), { every: day }))
      return queue
    },
    calls: {
      schedule: [
        (q, { any }) => q.schedule(key(any), { every: day }, value),
        (b, { any }) => b.upsertJobScheduler(key(any), { every: day }),
      ],
      'schedule by cron': [
        (q, { any }) => q.schedule(key(any), { cron: '0 3 * * *' }, value),
        (b, { any }) => b.upsertJobScheduler(key(any), { pattern: '0 3 * * *' }),
      ],
      'schedules, 10': [(q) => q.schedules({ limit: 10 }), (b) => b.getJobSchedulers(0, 9)],
      unschedule: [(q, { spare }) => q.unschedule(key(spare)), (b, { spare }) => b.removeJobScheduler(key(spare))],
    },
    scans: { schedules: [(q) => q.schedules(), (b) => b.getJobSchedulers()] },
  }),
]
