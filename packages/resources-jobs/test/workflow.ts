import { settled } from '@copycat/resource-manager/test/worlds'
import type { Job, JobHandler, JobInfo, JobOptions } from '../src/index.ts'
import { openShop, type Party, type Shop } from './shop.ts'

export const day = 86_400_000

export interface Workflow extends Party {
  readonly shop: Shop
  /** The id of the job with the data `root`. */
  readonly id: number
  /** The data of each job whose handler was called. */
  readonly calls: string[]
  /** Lets the queue and its worker do what they can, and then returns a job, by default the root. */
  job(id?: number): Promise<JobInfo<string, unknown>>
}

/** Waits for a message `go`, and fails if that has the value `fail`. */
export async function waitToGo(job: Job<string>): Promise<unknown> {
  const { value } = await job.waitForMessage('go', 'go')
  if (value === 'fail') throw new Error('it went wrong')
  return value
}

/** A queue with a worker and one job, which retries without a backoff. Other jobs run {@link waitToGo}. */
export async function startWorkflow(
  root: JobHandler<string, unknown>,
  options: JobOptions = {},
  other: JobHandler<string, unknown> = waitToGo,
): Promise<Workflow> {
  const opened = await openShop()
  const { shop, queue } = opened
  const calls: string[] = []

  await queue.pause()
  await queue.work((job) => {
    calls.push(job.data)
    return job.data === 'root' ? root(job) : other(job)
  })
  const { id } = await queue.add('root', { backoff: { delay: 0 }, ...options })

  const job = async (jobId: number = id): Promise<JobInfo<string, unknown>> => {
    await queue.resume()
    for (let turn = 0; turn < 3; turn++) await shop.pass(1)
    await settled()
    return (await queue.get(jobId))!
  }
  return { ...opened, id, calls, job }
}
