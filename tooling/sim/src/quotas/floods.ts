import type { ResourceClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedJobQueue, type Job } from '@copycat/resources-jobs'
import { deadline } from '../resources/calls.ts'

const limits = { timeout: deadline }
const scheduleNames = Array.from({ length: 10 }, (_, at) => `schedule-${at}`)

/** One client's handle on a resource that is being flooded. */
export interface Flood {
  /** Adds about half a percent of the quota. @param n differs for each call. */
  grow(n: number): Promise<unknown>
  /** Does what goes on while the resource is over quota, and would grow it if nothing asked. */
  whileFull?(): Promise<unknown>
  /** Takes a step towards an empty resource. @returns whether it is empty. */
  drain(): Promise<boolean>
}

export type OpenFlood = (resources: ResourceClient, path: string) => Promise<Flood>

const map: OpenFlood = async (resources, path) => {
  const entries = await resources.create(path, DistributedMap<string, number>, limits)
  return {
    grow: (n) =>
      entries.setAll(
        Array.from({ length: 25 }, (_, at): [string, number] => [`${n}-${at}`, n]),
        limits,
      ),
    drain: () => entries.clear(limits).then(() => true),
  }
}

/** A backlog of jobs. Workers start when it is over quota, and each job fails with a long error. */
const failingJobs: OpenFlood = async (resources, path) => {
  const queue = await resources.create(path, DistributedJobQueue<string>, limits)
  const work = workerOf(queue, () => Promise.reject(longError()))
  return { grow: () => addJobs(queue), whileFull: work, drain: () => drainQueue(queue, work) }
}

/** Schedules whose jobs nobody takes. */
const schedules: OpenFlood = async (resources, path) => {
  const queue = await resources.create(path, DistributedJobQueue<string>, limits)
  const work = workerOf(queue, () => Promise.resolve())
  return {
    grow: async (n) => {
      const name = scheduleNames[n]
      if (name === undefined) await addJobs(queue)
      else await queue.schedule(name, { every: 1_000, overlap: true }, 'd'.repeat(2_500), limits)
    },
    drain: async () => {
      for (const { name } of await queue.schedules(limits)) await queue.unschedule(name, limits)
      return drainQueue(queue, work)
    },
  }
}

/**
 * A backlog whose jobs each complete in a transaction, with a result and a small successor. They are retried for as long as that
 * is refused, so the queue only drains if such transactions work over quota.
 */
const chainedJobs: OpenFlood = async (resources, path) => {
  const queue = await resources.create(path, DistributedJobQueue<string>, limits)
  const work = workerOf(queue, async (job) => {
    if (job.data === 'successor') return

    await resources.transaction((t) => {
      t.on(queue).add('successor')
      t.on(queue).complete(job, 'done')
    }, limits)
  })

  const retries = { attempts: Infinity, backoff: { delay: 5_000, factor: 1 } }
  return { grow: () => queue.add('d'.repeat(5_000), { ...retries, ...limits }), drain: () => drainQueue(queue, work) }
}

/** The kinds of floods in the run with this seed, by name. */
export function floodsOf(seed: number): Readonly<Record<string, OpenFlood>> {
  return seed % 4 === 3 ? { chainedJobs } : { map, failingJobs, schedules }
}

function longError(): Error {
  const error = new Error('e'.repeat(3_000))

  // The log stores the stack, whose frames differ between machines and between a search and its replay.
  error.stack = String(error)
  return error
}

function addJobs(queue: DistributedJobQueue<string>): Promise<unknown> {
  return queue.addBulk(
    Array.from({ length: 3 }, () => ({ data: 'd'.repeat(1_000), attempts: 1 })),
    limits,
  )
}

/** @returns a function that starts one worker, unless it has one. */
function workerOf(queue: DistributedJobQueue<string>, handler: (job: Job<string>) => Promise<void>): () => Promise<void> {
  let hasWorker = false
  return async () => {
    if (!hasWorker) await queue.work(handler, { concurrency: 5, ...limits })
    hasWorker = true
  }
}

async function drainQueue(queue: DistributedJobQueue<string>, work: () => Promise<void>): Promise<boolean> {
  await queue.configure({ retention: { completed: { count: 0 }, failed: { count: 0 } } }, limits)
  await work()
  const { waiting, delayed, retrying, active } = await queue.counts(limits)
  return waiting + delayed + retrying + active === 0
}
