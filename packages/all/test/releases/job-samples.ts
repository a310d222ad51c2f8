import { once } from 'node:events'
import { expect } from 'vitest'
import { type DistributedJobQueue, type Job, type JobState, UnrecoverableError } from '../../src/index.ts'

/** In milliseconds. */
export const year: number = 365 * 86_400_000

const farFuture = Date.UTC(2270, 0)

type Queue = DistributedJobQueue<string, string>

/** Each job's data says what happens to it. */
async function runJob(job: Job<string>): Promise<string> {
  await job.step('reserve', () => ({ seat: 7 }))
  await job.step('charge', () => Promise.reject(new Error('card declined'))).catch(() => job.step('invoice', () => 'sent'))

  if (job.data === 'failed') throw new UnrecoverableError('no such mailbox')
  if (job.data === 'retrying') throw new Error('try again later')
  if (job.data === 'sleeping') await job.sleep('nap', year)
  if (job.data === 'active') {
    job.updateProgress(50)
    await once(job.signal, 'abort')
  }

  return 'done'
}

/** Leaves jobs in every state, with successful and failed steps, and a worker that is busy with one of them. */
export async function writeJobs(jobs: Queue): Promise<void> {
  await jobs.configure({ groupConcurrency: 2, retention: { failed: { age: Infinity } } })
  await jobs.work(runJob, { lockDuration: 3_600_000 })

  for (const key of ['completed', 'failed', 'retrying', 'sleeping', 'active'])
    await jobs.add(key, { key, keyTtl: year, attempts: 3, backoff: { delay: year } })
  await expect.poll(() => jobs.get({ key: 'active' })).toMatchObject({ state: 'active', progress: 50 })

  await jobs.add('waiting', { key: 'waiting', name: 'mail', group: 'ada', priority: 3 })
  await jobs.add('delayed', { key: 'delayed', runAt: farFuture })
  await jobs.add('cancelled', { key: 'cancelled' })
  await jobs.cancel({ key: 'cancelled' })
}

/** Checks what {@link writeJobs} left. */
export async function checkJobs(jobs: Queue): Promise<void> {
  const steps = [
    { name: 'reserve', value: { seat: 7 } },
    { name: 'charge', error: { message: 'card declined' } },
    { name: 'invoice', value: 'sent' },
  ]
  const expected: Record<JobState, object> = {
    waiting: { name: 'mail', group: 'ada', priority: 3 },
    delayed: { dueAt: farFuture },
    retrying: { steps, attemptsMade: 1, maxAttempts: 3, error: { message: 'try again later' } },
    active: { steps, progress: 50 },
    completed: { result: 'done' },
    failed: { steps, error: { message: 'no such mailbox' } },
    cancelled: {},
  }

  for (const [state, fields] of Object.entries(expected)) {
    const page = await jobs.list(state as JobState)
    const job = page.jobs.find(({ data }) => data === state)
    expect(job).toMatchObject({ state, key: state, ...fields })
  }

  expect(await jobs.get({ key: 'sleeping' })).toMatchObject({ state: 'delayed', steps: [...steps, { name: 'nap' }] })
  expect(await jobs.settings()).toMatchObject({ groupConcurrency: 2 })
}
