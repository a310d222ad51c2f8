import { AsyncLocalStorage } from 'node:async_hooks'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedRateLimiter } from '@copycat/resources-coordination'
import { DistributedJobQueue, type Job } from '@copycat/resources-jobs'
import { jobsChannel, type JobsEvent } from '@copycat/resources-jobs/internal'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished } from 'vitest'

const second = 1_000
const minute = 60_000
const hour = 3_600_000

/** A cluster on virtual time, with its log, and a way for handlers to wait in that time. */
async function open(size: number = 1) {
  const lines: string[] = []
  const write = (message: string, details?: unknown): void =>
    void lines.push(details instanceof Error ? `${message}\n${details.stack}` : message)
  const resources = [DistributedJobQueue, DistributedMap, DistributedRateLimiter]
  const cluster = await TestCluster.open({ size, resources, logger: { warn: write, error: write }, ioTimeout: 0 })
  onTestFinished(() => cluster.close())

  const queueOf = (copycat: Pick<CopycatClient, 'create'>) => copycat.create('/jobs', DistributedJobQueue<string>)
  const queue = await queueOf(cluster.replica(1))
  const sleep = (milliseconds: number, signal?: AbortSignal): Promise<void> =>
    new Promise((resolve, reject) => {
      const timer = queue['~context'].after(milliseconds, resolve)
      signal?.addEventListener('abort', () => {
        timer.cancel()
        reject(signal.reason as Error)
      })
    })

  const problems = async (member: number = 1): Promise<string[]> => {
    const health = await cluster.until(cluster.replica(member).health())

    expect(health.isReady).toBe(true)
    return health.problems.map(({ code }) => code).filter((code) => /JOBS|SCHEDULE/.test(code))
  }

  return { cluster, queue, queueOf, lines, sleep, problems }
}

describe('jobs in an ordinary week', { timeout: 120_000 }, () => {
  it('a rolling update restarts long jobs, and neither fails them nor holds up short ones', async () => {
    const { cluster, queue, queueOf, sleep } = await open()
    let longestWait = 0
    let videos = 0
    const handler = async ({ data, signal, addedAt }: Job<string>): Promise<void> => {
      if (data === 'short') longestWait = Math.max(longestWait, cluster.now() - addedAt)
      else await sleep(3 * minute, signal).then(() => videos++)
    }

    const startPod = async (): Promise<CopycatClient> => {
      const pod = await cluster.client()
      const podQueue = await queueOf(pod)
      await podQueue.work(handler, { concurrency: 10 })
      return pod
    }

    const addShortJobsFor = async (milliseconds: number): Promise<void> => {
      for (let passed = 0; passed < milliseconds; passed += 10 * second) {
        await queue.add('short')
        await cluster.advance(10 * second)
      }
    }

    const pods = [await startPod(), await startPod(), await startPod()]
    await queue.addBulk(Array.from({ length: 12 }, () => ({ data: 'video', attempts: 1 })))

    for (const pod of pods) {
      await addShortJobsFor(20 * second)
      await cluster.until(pod.drain())
      await startPod()
    }

    // A job that all three drains have interrupted waits up to a minute before it starts again.
    await addShortJobsFor(4 * minute + 10 * second)

    expect(videos).toBe(12)
    expect(await queue.counts()).toMatchObject({ failed: 0 })
    expect(longestWait).toBeLessThan(second)
  })

  it.each([
    { ending: 'returns', transacts: false, drains: false },
    { ending: 'completes it in a transaction', transacts: true, drains: false },
    { ending: 'returns while its client drains', transacts: false, drains: true },
  ])(
    'a job runs once although its process is blocked for 10 seconds, if its handler then $ending',
    async ({ transacts, drains }) => {
      const { cluster, queue, queueOf, sleep } = await open()
      const client = await cluster.client()
      const own = await queueOf(client)
      const receipts = await client.create('/receipts', DistributedMap<number, number>)
      let mails = 0

      await own.work(async (job) => {
        mails += 1
        await sleep(11 * second)
        if (!transacts) return

        await client.transaction(async (t) => {
          const count = await t.on(receipts).get(job.id)
          t.on(receipts).set(job.id, (count ?? 0) + 1)
          t.on(own).complete(job)
        })
      })

      const { id } = await queue.add('report', { attempts: 1 })
      await queue.work(() => void (mails += 1))
      await cluster.advance(second)
      const session = client.session.id

      if (drains) void client.drain({ timeout: 30 * second })
      cluster.pause(client)
      await cluster.advance(10 * second + 100)
      cluster.resume(client)
      await cluster.advance(minute)

      expect(mails).toBe(1)
      expect(await queue.get(id)).toMatchObject({ state: 'completed', interruptions: 0 })
      if (!drains) expect(client.session.id).not.toBe(session)
      if (transacts) expect(await receipts.get(id)).toBe(1)
    },
  )

  it('a worker that is cut off gets its signal before its job starts elsewhere, and only the leader logs the stall', async () => {
    const { cluster, queue, queueOf, lines } = await open(3)
    const client = await cluster.client()
    let signalledAt = NaN
    let restartedAt = NaN
    const clientQueue = await queueOf(client)
    await clientQueue.work(async ({ signal }) => {
      await new Promise((resolve) => signal.addEventListener('abort', resolve))
      signalledAt = cluster.now()
    })
    await queue.add('job')
    await queue.work(() => void (restartedAt = cluster.now()))
    await cluster.advance(100)

    const start = cluster.now()
    cluster.partition([client], cluster.members)
    await cluster.advance(40 * second)

    // The signal fires after 3/4 of the lock's 30 seconds. The cluster waits for the session's end and then for the whole lock.
    expect(signalledAt - start).toBeGreaterThan(20 * second)
    expect(signalledAt - start).toBeLessThanOrEqual(22.5 * second)
    expect(restartedAt - start).toBeGreaterThan(33 * second)
    expect(restartedAt - start).toBeLessThan(37 * second)
    expect(lines.filter((line) => line.includes('stalled'))).toHaveLength(1)
  })

  it('a job whose handler hangs in each attempt occupies no slot permanently, and health and the log say so', async () => {
    const { cluster, queue, lines, problems } = await open()
    await queue.work(({ data }) => (data === 'bad' ? new Promise(() => undefined) : 'done'), { concurrency: 2 })

    await queue.add('bad', { attemptTimeout: 10 * second, attempts: 4 })
    await cluster.advance(4 * minute)
    await queue.addBulk(Array.from({ length: 20 }, () => ({ data: 'good' })))
    await cluster.advance(second)

    expect(await queue.counts()).toMatchObject({ completed: 20, failed: 1, abandoned: 4 })
    expect(await problems()).toEqual(['COPYCAT_JOBS_ABANDONED'])
    expect(lines.join()).toMatch('was abandoned')
  })

  it('a typing mistake in a handler is logged at once, and the job keeps the stack', async () => {
    const { cluster, queue, lines } = await open()
    const renderGreeting = (order: string): string => (order as unknown as { custmer: { name: string } }).custmer.name
    await queue.work(({ data }) => renderGreeting(data))

    const { id } = await queue.add('order')
    await cluster.advance(100)

    expect(lines.join()).toMatch(/in '\/jobs' failed \(attempt 1 of 15[^]*renderGreeting/)
    expect((await queue.get(id))!.error).toMatchObject({ name: 'TypeError', stack: expect.stringContaining('renderGreeting') })
  })

  it('a delayed job is moved by cancel and add, and a date that has just passed means now', async () => {
    const { cluster, queue } = await open()
    const sent: string[] = []
    await queue.work(({ data }) => void sent.push(data))
    const options = { key: 'remind grace', keyTtl: hour }

    const { id } = await queue.add('at ten', { ...options, delay: minute })
    await queue.cancel(id)
    await queue.add('at eleven', { ...options, delay: 2 * minute })
    await queue.add('now', { delay: -3 })
    await cluster.advance(3 * minute)

    expect(sent).toEqual(['now', 'at eleven'])
  })

  it.each(['snooze', 'groupRateLimit'])('%s keeps to the limit of an API for each customer, and no job fails', async (way) => {
    const { cluster, queue } = await open()
    const rate = { max: 10, duration: minute }
    const limits = await cluster.replica(1).create('/limits', DistributedRateLimiter)
    const api = limits.of('api', rate)
    if (way === 'groupRateLimit') await queue.configure({ groupRateLimit: rate })
    let waited = Infinity
    await queue.work(
      async (job) => {
        const { allowed, retryAfter } = await api.take(job.data)
        if (!allowed) job.snooze(retryAfter)
        if (job.data === 'small') waited = cluster.now() - job.addedAt
      },
      { concurrency: 10 },
    )

    const jobOf = (data: string) => ({ data, group: data, attemptTimeout: 30 * second, attempts: 1 })
    await queue.addBulk(Array.from({ length: 40 }, () => jobOf('big')))
    await cluster.advance(2 * second)
    await queue.addBulk([jobOf('small')])
    await cluster.advance(4 * minute)

    expect(await queue.counts()).toMatchObject({ completed: 41, failed: 0 })
    expect(waited).toBeLessThan(second)
  })

  it('a change of a document that comes while its job runs is indexed too', async () => {
    const { cluster, queue, sleep } = await open()
    let version = 0
    let indexed = 0

    await queue.work(
      async () => {
        const read = version
        await sleep(2 * second)
        indexed = read
      },
      { concurrency: 5 },
    )

    for (let save = 0; save < 2; save++) {
      version += 1
      await queue.add('7', { key: 'document 7', onDuplicate: 'replace' })
      await cluster.advance(second)
    }
    await cluster.advance(10 * second)

    expect(indexed).toBe(2)
  })
})

describe('health', { timeout: 120_000 }, () => {
  it('reports jobs without a worker after a minute on each member of a quiet cluster, unless the queue is paused', async () => {
    const { cluster, queue, problems } = await open(3)
    await queue.add('job')
    await cluster.advance(59 * second)
    expect(await problems()).toEqual([])

    await cluster.advance(2 * second)
    for (const member of cluster.members) expect(await problems(member)).toEqual(['COPYCAT_JOBS_NO_WORKER'])

    await queue.pause()

    // A member reports its own state, and a follower learns of the commit with the next heartbeat.
    await cluster.advance(150)
    for (const member of cluster.members) expect(await problems(member)).toEqual([])
  })

  it('reports jobs without a free place, and a schedule that only skips, after ten minutes', async () => {
    const { cluster, queue, sleep, problems } = await open()
    await queue.work(({ schedule }) => (schedule === undefined ? undefined : sleep(11 * minute)))
    await queue.schedule('sweep', { every: 10 * second }, 'sweep')
    await cluster.advance(20 * second)

    await queue.add('job')
    await cluster.advance(9.5 * minute)
    expect(await problems()).toEqual([])

    await cluster.advance(40 * second)
    expect(await problems()).toEqual(['COPYCAT_JOBS_BACKLOG', 'COPYCAT_SCHEDULE_SKIPPING'])

    await cluster.advance(minute)
    expect(await problems()).toEqual([])
  })
})

it('a subscriber of the channel carries a trace from add to the handler', async () => {
  const { cluster, queue, queueOf } = await open()
  const trace = new AsyncLocalStorage<string | undefined>()
  const ends: object[] = []
  const listener = (message: unknown): void => {
    const event = message as JobsEvent
    if (event.type === 'add') event.traceContext = trace.getStore()
    else if (event.type === 'process') event.wrap((run) => trace.run(event.job.traceContext, run))
    else return

    event.onEnd((end: object) => void ends.push(end))
  }

  subscribe(jobsChannel, listener)
  onTestFinished(() => void unsubscribe(jobsChannel, listener))

  await trace.run('request 1', () => queue.add('a'))
  await trace.run('request 2', () => cluster.replica(1).transaction((t) => t.on(queue).add('b')))
  const tooLongTrace = 'x'.repeat(513)
  await trace.run(tooLongTrace, () => queue.addBulk([{ data: 'c' }, { data: 'd', traceContext: 'own' }]))

  const seen: unknown[] = []
  const workerClient = await cluster.client()
  const workerQueue = await queueOf(workerClient)
  await workerQueue.work((job) => {
    seen.push(trace.getStore())
    if (job.data === 'd') job.snooze(hour)
  })
  await cluster.advance(100)
  expect(seen).toEqual(['request 1', 'request 2', undefined, 'own'])

  const outcomes = ['completed', 'completed', 'completed', 'snoozed'].map((outcome) => ({ outcome }))
  expect(ends).toMatchObject([{ added: [{}] }, {}, { added: [{}, {}] }, ...outcomes])
})
