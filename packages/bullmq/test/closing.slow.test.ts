import { once } from 'node:events'
import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { BullMQQueues } from '../src/index.ts'
import { Application, next, openCluster } from './application.ts'

/** A worker with a running job, which ends at `finish()`. */
async function withRunningJob() {
  const lines: string[] = []
  const warn = (line: string): void => {
    if (line.includes('job 1')) lines.push(line)
  }
  const cluster = await openCluster({ logger: { ...silentLogger, warn } })
  const app = await Application.open(cluster)
  const queue = (await Application.open(cluster)).queue()
  await queue.add('welcome', {})

  let finish!: () => void
  const finished = new Promise<void>((resolve) => (finish = resolve))
  const worker = app.worker(() => finished)
  await next(worker, 'active')
  return { cluster, app, queue, worker, finish, lines }
}

/** A waiting job. Its queue belongs to another application, so it can still be read after `app` has drained. */
async function withWaitingJob() {
  const cluster = await openCluster()
  const app = await Application.open(cluster)
  const otherApp = await Application.open(cluster)
  const queue = otherApp.queue()
  await queue.add('welcome', {})

  const resource = await app.copycat.create('/bullmq', BullMQQueues)
  return { app, client: resource['~context'].client, queue }
}

it('workers close without a cluster, and one line says which job may run again', async () => {
  const { cluster, app, worker, finish, lines } = await withRunningJob()
  const polling = app.worker(() => Promise.resolve(), { drainDelay: 0.01 })

  await next(polling, 'drained')
  await cluster.kill(1)
  const starting = app.worker(() => Promise.resolve())
  await cluster.advance(100)

  const closing = Promise.all([worker, polling, starting].map((one) => one.close()))
  finish()
  await closing

  expect(lines).toEqual([expect.stringMatching(/job 1 in 'bull:mails' finished.* may run again: .* not answered for 5000 ms/)])
  expect(app.errors).toEqual([])
}, 30_000)

it('a report that a pausing worker has stopped waiting for still completes the job', async () => {
  const { cluster, queue, worker, finish, lines } = await withRunningJob()

  cluster.pause(1)
  finish()
  await worker.pause()
  cluster.resume(1)

  await expect.poll(() => queue.getJobState('1').catch(String), { timeout: 15_000 }).toBe('completed')
  expect(lines).toHaveLength(1)
}, 30_000)

it('a job that is still running when Copycat closes is logged, with advice', async () => {
  const { app, worker, finish, lines } = await withRunningJob()
  await app.copycat.drain({ timeout: 10 })
  await expect(worker.extendJobLocks(['1'], ['token'], 1_000)).rejects.toThrow('Close the workers first')

  const closing = worker.close()
  finish()
  await closing
  expect(lines).toEqual([expect.stringMatching(/may run again: Copycat was closed before the worker/)])
  expect(app.errors).toEqual([])
})

it.each([
  { state: 'completed', finish: () => Promise.resolve() },
  { state: 'failed', finish: () => Promise.reject(new Error('no such address')) },
])('a job that has $state in the last seconds of a drain is recorded as such', async ({ state, finish }) => {
  const { app, client, queue } = await withWaitingJob()
  const worker = app.worker(() => once(client.stopping, 'abort').then(finish))
  await next(worker, 'active')

  await Promise.all([worker.close(), app.copycat.drain({ timeout: 4_000 })])

  expect(await queue.getJobState('1')).toBe(state)
})

it('a worker that was closed first is not told to close first', async () => {
  const { cluster, app, worker, finish } = await withRunningJob()

  await cluster.kill(1)
  const extending = worker.extendJobLocks(['1'], ['token'], 1_000).catch(String)
  finish()
  await worker.close()
  await app.copycat.close()

  expect(await extending).toBe('ClosedError: the client was closed')
}, 30_000)
