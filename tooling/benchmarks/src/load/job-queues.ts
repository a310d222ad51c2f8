import { setTimeout as delay } from 'node:timers/promises'
import { createBackend } from '@copycat/bullmq'
import { CopycatClient } from '@copycat/core'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TcpTransport } from '@copycat/transport-tcp'
import { type BackendFactory, createRedisBackend, Queue, Worker } from 'bullmq'
import type { JobLibrary, JobWorkloadName, StoreAddress, ValueSize } from './messages.ts'
import { secrets } from './secrets.ts'

/** Calls of `add` in flight, and jobs that run at a time beside them. */
const inFlight = 64

/** Jobs that run at a time off a backlog. */
const backlogConcurrency = 100

/** Both keep so many completed jobs. */
const completedCount = 1_000

/** Jobs in one `addBulk`. */
const bulkSize = 500

/** 200 bytes and 10 kB as JSON. */
const mails = {
  small: { to: 'ada@example.org', text: 'v'.repeat(166) },
  large: { to: 'ada@example.org', text: 'v'.repeat(9_966) },
}

/** What the measurements need of a job queue. */
export interface JobQueue extends AsyncDisposable {
  add(): Promise<unknown>
  addBulk(count: number): Promise<unknown>
  /** Starts a worker whose handler does nothing. */
  work(concurrency: number): Promise<{ close(): Promise<void> }>
  /** Jobs that wait or run. */
  unfinished(): Promise<number>
}

/** Measures so many jobs, and leaves the queue without workers and unfinished jobs. @returns jobs a second. */
type JobWorkload = (queue: JobQueue, count: number) => Promise<number>

export async function openJobs(address: StoreAddress, library: JobLibrary, size: ValueSize): Promise<JobQueue> {
  if (address.kind !== 'copycat') return openBullmq(address, size)

  const { host, port } = address
  const client = await CopycatClient.open({ members: [{ host, port }], transport: new TcpTransport({ secrets }) })
  return library === 'copycat' ? openCopycatJobs(client, size) : openBullmqOnCopycat(client, address, size)
}

async function openCopycatJobs(client: CopycatClient, size: ValueSize): Promise<JobQueue> {
  const mail = mails[size]
  const queue = await client.create('/mails', DistributedJobQueue<typeof mail, void>)
  await queue.configure({ retention: { completed: { count: completedCount } } })

  return {
    add: () => queue.add(mail),
    addBulk: (count) => queue.addBulk(Array.from({ length: count }, () => ({ data: mail }))),
    work: (concurrency) => queue.work(() => {}, { concurrency }),
    unfinished: () => queue.counts().then(({ waiting, active }) => waiting + active),
    [Symbol.asyncDispose]: () => client.close(),
  }
}

/** The same queue and workers as on Redis, with Copycat as their backend. */
function openBullmqOnCopycat(client: CopycatClient, address: StoreAddress, size: ValueSize): JobQueue {
  const queue = openBullmq(address, size, createBackend(client))
  return { ...queue, [Symbol.asyncDispose]: async () => queue[Symbol.asyncDispose]().then(() => client.close()) }
}

function openBullmq(
  { host, port, enableAutoPipelining = false }: StoreAddress,
  size: ValueSize,
  backend: BackendFactory = createRedisBackend,
): JobQueue {
  const mail = mails[size]
  const connection = { host, port, enableAutoPipelining }
  const queue = new Queue('mails', { connection, defaultJobOptions: { removeOnComplete: completedCount } }, backend)
  return {
    add: () => queue.add('mail', mail),
    addBulk: (count) => queue.addBulk(Array.from({ length: count }, () => ({ name: 'mail', data: mail }))),
    async work(concurrency) {
      const worker = new Worker('mails', () => Promise.resolve(), { connection, concurrency }, backend)
      await worker.waitUntilReady()
      return worker
    },
    unfinished: () => queue.getJobCountByTypes('waiting', 'active'),
    [Symbol.asyncDispose]: () => queue.close(),
  }
}

/** Adds jobs one by one while no worker runs. */
const addOnly: JobWorkload = async (queue, count) => {
  const start = performance.now()
  await addEach(queue, count)

  const rate = rateSince(start, count)
  const worker = await drain(queue)
  await worker.close()
  return rate
}

/** Runs jobs that were added before. The time includes the start of the worker. */
const workOffBacklog: JobWorkload = (queue, count) => measureBacklog(queue, count, backlogConcurrency)

/** As {@link workOffBacklog}, with a worker that runs one job at a time. */
const workOneByOne: JobWorkload = (queue, count) => measureBacklog(queue, count, 1)

async function measureBacklog(queue: JobQueue, count: number, concurrency: number): Promise<number> {
  for (let added = 0; added < count; added += bulkSize) await queue.addBulk(Math.min(bulkSize, count - added))
  const start = performance.now()
  const worker = await drain(queue, concurrency)
  const rate = rateSince(start, count)
  await worker.close()

  return rate
}

/** Adds jobs one by one while a worker runs them. */
const addAndWork: JobWorkload = async (queue, count) => {
  const worker = await queue.work(inFlight)
  const start = performance.now()
  await addEach(queue, count)
  await untilFinished(queue)

  const rate = rateSince(start, count)
  await worker.close()
  return rate
}

export const jobWorkloads: Readonly<Record<JobWorkloadName, JobWorkload>> = { addOnly, workOffBacklog, workOneByOne, addAndWork }

async function addEach(queue: JobQueue, count: number): Promise<void> {
  let added = 0
  const loop = async (): Promise<void> => {
    while (added++ < count) await queue.add()
  }

  await Promise.all(Array.from({ length: inFlight }, loop))
}

/** Starts a worker, and returns it when it has run all jobs. */
async function drain(queue: JobQueue, concurrency = backlogConcurrency): ReturnType<JobQueue['work']> {
  const worker = await queue.work(concurrency)
  await untilFinished(queue)
  return worker
}

async function untilFinished(queue: JobQueue): Promise<void> {
  while ((await queue.unfinished()) > 0) await delay(10)
}

function rateSince(start: number, count: number): number {
  return (1_000 * count) / (performance.now() - start)
}
