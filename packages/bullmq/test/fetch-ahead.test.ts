// @module-tag lengthy
import type { Job, Queue, Worker } from 'bullmq'
import { describe, expect, it, vi } from 'vitest'
import * as commands from '../src/formats/commands.ts'
import { MoveToActive } from '../src/formats/worker-commands.ts'
import { Application, next, openCluster } from './application.ts'
import { many, Queues } from './queues.ts'
import { loopToken, newJob, upsert } from './samples.ts'

function withJobs(count: number, { idleWorkers = [] }: { idleWorkers?: readonly number[] } = {}): Queues {
  const queues = new Queues()
  for (const worker of idleWorkers) queues.connectIdle(worker)
  queues.add(...many(count, () => newJob()))
  return queues
}

describe('one command', () => {
  it('locks a job for each free slot under the next tokens, and says so if the queue has run empty', () => {
    const queues = withJobs(5)

    expect(queues.takeSeveral(3)).toEqual(['1', '2', '3'])
    expect(queues.takeSeveral(9)).toEqual(['4', '5', undefined])
    expect(['1', '2', '3'].map((id) => queues.job(id)?.token)).toEqual(many(3, loopToken))
  })

  it("fetches nothing ahead under the worker's or the queue's rate limit, so that only started jobs count", () => {
    const ofWorker = withJobs(9)
    const ofQueue = withJobs(9)
    const limiter = { max: 2, duration: 1_000 }
    ofQueue.send(commands.SetMeta, { fields: Object.entries(limiter).map(([name, value]) => ({ name, value: String(value) })) })

    expect(many(3, () => ofWorker.takeSeveral(9, limiter))).toEqual([['1'], ['2'], [undefined]])
    expect(many(3, () => ofQueue.takeSeveral(9))).toEqual([['1'], ['2'], [undefined]])
  })

  it('keeps to the global concurrency', () => {
    const queues = withJobs(9)
    queues.send(commands.SetMeta, { fields: [{ name: 'concurrency', value: '1' }] })

    expect(queues.takeSeveral(9)).toEqual(['1', undefined])
  })

  it("ends with a scheduler's job, with a full page, and if the next token is unknown", () => {
    const queues = withJobs(1)
    queues.send(commands.UpsertScheduler, upsert('s'))
    queues.add(...many(5, () => newJob({ data: '1'.repeat(200_000) })))

    expect(queues.takeSeveral(9), "up to the scheduler's job").toHaveLength(2)
    expect(queues.takeSeveral(9), 'a full page').toHaveLength(2)
    expect(queues.takeSeveral(9, { token: 'mine' }), 'an unknown next token').toHaveLength(1)
  })
})

describe("a worker's share", () => {
  it('is the same for all idle workers, and what one leaves goes to the others', () => {
    const queues = withJobs(90, { idleWorkers: [1, 2, 3] })
    const take = (count: number, worker: number): unknown[] => queues.takeSeveral(count, { worker }).filter(Boolean)

    expect(take(100, 1)).toHaveLength(30)
    expect(take(10, 2)).toHaveLength(10)
    expect(take(100, 3)).toHaveLength(50)
  })

  it('does not grow when the worker asks again, until an idle worker has stayed away for too long', () => {
    const queues = withJobs(100, { idleWorkers: [1, 2] })
    expect(queues.takeSeveral(100)).toHaveLength(50)
    expect(queues.takeSeveral(50, { running: 50 })).toHaveLength(1)

    queues.tester.advance(200)
    expect(queues.takeSeveral(49, { running: 51 })).toHaveLength(1)
    expect(queues.takeSeveral(48, { running: 52 })).toHaveLength(1)

    queues.tester.advance(100)
    expect(queues.takeSeveral(47, { running: 53 })).toHaveLength(1)
    expect(queues.takeSeveral(46, { running: 54 })).toHaveLength(46)
  })

  it('leaves nothing for a worker that has disconnected', () => {
    const queues = withJobs(100, { idleWorkers: [1, 2] })
    queues.send(commands.Disconnect, { request: 2 })

    expect(queues.takeSeveral(100)).toHaveLength(100)
  })
})

describe("BullMQ's worker", () => {
  const never = (): Promise<void> => new Promise(() => {})
  const add = (queue: Queue, count: number): Promise<Job[]> => queue.addBulk(many(count, () => ({ name: 'mail', data: {} })))

  it('fills 50 slots with a few commands', async () => {
    const app = await Application.open()
    await add(app.queue(), 60)
    const sent = vi.spyOn(MoveToActive.codec!, 'write')
    const started: string[] = []

    app.worker(
      (job) => {
        started.push(job.id!)
        return never()
      },
      { concurrency: 50 },
    )

    await expect.poll(() => started).toEqual(many(50, (at) => String(at + 1)))
    expect(await app.queue().getJobCounts('active', 'waiting')).toMatchObject({ active: 50, waiting: 10 })
    expect(sent.mock.calls.length).toBeLessThan(3)

    sent.mockRestore()
  })

  it('shares a burst with another idle worker', async () => {
    const cluster = await openCluster()
    const startWorker = async () => {
      const app = await Application.open(cluster)
      const processor = vi.fn(never)
      await next(app.worker(processor, { concurrency: 100, drainDelay: 600 }), 'drained')
      return { app, started: () => processor.mock.calls.length }
    }
    const [one, other] = await Promise.all([startWorker(), startWorker()])

    await add(one.app.queue(), 100)

    await expect.poll(() => one.started() + other.started()).toBe(100)
    expect(one.started()).toBeGreaterThan(40)
    expect(other.started()).toBeGreaterThan(40)
  })

  it.each([
    ['closes', (worker: Worker) => worker.close()],
    ['is closed by force', (worker: Worker) => worker.close(true)],
    ['pauses without waiting', (worker: Worker) => worker.pause(true)],
    ['lowers its concurrency', (worker: Worker) => Promise.resolve(void (worker.concurrency = 3))],
  ])('gives back the jobs it has not started when it %s, in their order and as if untouched', async (how, stop) => {
    const app = await Application.open()
    const queue = app.queue()
    await add(queue, 12)

    const worker = app.worker(() => (how === 'closes' ? Promise.resolve() : never()), { concurrency: 10 })
    await new Promise((resolve) => {
      worker.on('active', ({ id }) => {
        if (id === '3') resolve(stop(worker))
      })
    })

    const waiting = async (): Promise<unknown[]> => {
      const jobs = await queue.getWaiting()
      return jobs.map(({ id, attemptsStarted, processedOn }) => ({ id, attemptsStarted, processedOn }))
    }
    const untouched = many(9, (at) => ({ id: String(at + 4), attemptsStarted: 0, processedOn: undefined }))

    // A process may exit as soon as `close()` has resolved.
    if (how === 'closes') expect(await waiting()).toEqual(untouched)
    else await expect.poll(waiting).toEqual(untouched)
  })

  it.each([
    ['with the token of a main loop that does not run', false, loopToken(0)],
    ['with a token of its own', true, 'mine:1'],
  ])('fetches a single job for getNextJob %s', async (_, checksStalled, token) => {
    const app = await Application.open()
    const queue = app.queue()
    const events = app.events()
    const active: string[] = []
    events.on('active', ({ jobId }) => void active.push(jobId))
    await events.waitUntilReady()
    await add(queue, 10)
    const worker = app.worker(null, { concurrency: 10 })
    if (checksStalled) await worker.startStalledCheckTimer()

    const { id } = await worker.getNextJob(token)
    await Promise.all([next(events, 'paused'), queue.pause()])

    expect(active).toEqual([id])
  })
})
