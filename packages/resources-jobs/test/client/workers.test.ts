// @module-tag lengthy
import { ForbiddenError, SessionExpiredError } from '@copycat/protocol'
import { dropEvents, reportGap, settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it, vi } from 'vitest'
import { DistributedJobQueue, type Job, UnrecoverableError } from '../../src/index.ts'
import { openShop, problemsOf } from '../shop.ts'

const lockDuration = 30_000
/** How long a worker without a session trusts its lock. */
const trustedTime = 0.75 * lockDuration
const firstBackoff = 1_000
const hour = 3_600_000

const expired = (outcome: 'unknown' | 'not-applied'): SessionExpiredError =>
  new SessionExpiredError('the session has ended', { outcome })

/** A worker with one active job, and an idle worker in another process. */
async function withActiveJob(options = {}) {
  const opened = await openShop()
  const first = await opened.manualWorker()
  const { id } = await opened.queue.add('job', options)
  const other = await opened.shop.party()
  const second = await other.manualWorker()
  return { ...opened, id, first, second, run: first.runs[0]!, job: () => other.queue.get(id) }
}

describe('a worker that is stopped', () => {
  it.each([
    { timeout: 10_000, signalAt: 8_000 },
    { timeout: 1_000, signalAt: 500 },
  ])('can still write after its signal: timeout $timeout ms, signal after $signalAt ms', async ({ timeout, signalAt }) => {
    const { shop, copycat, queue, first, second, run, job } = await withActiveJob({ attempts: 1 })

    const closing = first.worker.close({ timeout })
    await shop.pass(signalAt - 1)
    expect(run.job.signal.aborted).toBe(false)

    await shop.pass(1)
    expect(run.job.signal.reason).toMatchObject({ code: 'COPYCAT_CLOSED' })

    await copycat.transaction((t) => [t.require(run.job), t.on(queue).add('checkpoint', { delay: 60_000 })])
    await run.fail(run.job.signal.reason)
    await closing
    expect(second.started()).toEqual(['job'])
    expect(await job()).toMatchObject({ attemptsMade: 1, interruptions: 1, error: undefined })
  })

  it('loses the job of a handler that ignores its signal after lockDuration, and not before', async () => {
    const { shop, first, second, job } = await withActiveJob()

    void first.worker.close({ timeout: 0 })
    await shop.pass(0)
    await shop.pass(lockDuration - 1)
    expect(second.started()).toEqual([])

    await shop.pass(1)
    expect(second.started()).toEqual(['job'])
    expect(await job()).toMatchObject({ attemptsMade: 1, interruptions: 1 })
  })

  it('causes no stall if its session ends before the handler that it has stopped', async () => {
    const { shop, client, first, job } = await withActiveJob()

    void first.worker.close()
    await settled()
    client.end('expired')
    await shop.pass(lockDuration)

    expect(await job()).toMatchObject({ state: 'active', attemptsMade: 1, interruptions: 1 })
    expect(shop.cluster.warnings).toEqual([])
  })
})

describe('the lock of a worker', () => {
  it('needs no renewal', async () => {
    const { shop, run } = await withActiveJob()
    await settled()

    const before = shop.cluster.index
    await shop.pass(10 * lockDuration)

    expect(run.job.signal.aborted).toBe(false)
    // Passing the time takes one index.
    expect(shop.cluster.index).toBe(before + 1)
  })

  it('does not end between the parts of a transaction', { tags: 'heavy' }, async () => {
    const { shop, copycat, queue, manualWorker } = await openShop()
    const { worker, runs } = await manualWorker(1_000)
    await queue.addBulk(Array.from({ length: 1_000 }, () => ({ data: 'deaf' })))
    await shop.pass(1)
    void worker.close({ timeout: 0 })
    await shop.pass(0)

    // The timer cannot end so many attempts in one step. So the lock is over, and some of its jobs are still active.
    await shop.pass(lockDuration)
    const active = await queue.list('active', { limit: 1 })
    const { id } = active.jobs[0]!
    const run = runs.find(({ job }) => job.id === id)!

    await copycat.transaction((t) => {
      t.on(queue).add('effect')
      t.on(queue).complete(run.job)
    })

    expect(await queue.get(id)).toMatchObject({ state: 'completed' })
  })
})

describe('a worker whose session ends', () => {
  it.each(['closed', 'expired'] as const)('keeps its jobs for lockDuration, then stalls (%s)', async (end) => {
    const { shop, client, second, run, id, job } = await withActiveJob({ name: 'mail' })

    client.end(end)
    expect(run.job.signal.reason).toMatchObject({ code: 'COPYCAT_CLOSED' })

    await shop.pass(lockDuration - 1)
    expect(second.started()).toEqual([])
    expect(await job()).toMatchObject({ state: 'active', session: undefined })

    await shop.pass(1)
    expect(second.started()).toEqual(['job'])
    expect(await job()).toMatchObject({ attemptsMade: 1, interruptions: 1 })
    expect(shop.cluster.warnings).toEqual([expect.stringContaining(`'/jobs': job ${id} (mail) stalled`)])
  })

  it('keeps its jobs when the time of day jumps ahead', async () => {
    const { shop, client, queue, job } = await withActiveJob()
    await queue.add('due after the jump', { delay: 60_000 })

    client.end('expired')
    shop.cluster.setTimeOfDay(shop.cluster.timeOfDay + hour)
    await shop.pass(1)

    expect(await job()).toMatchObject({ state: 'active', interruptions: 0 })
  })

  it('claims its jobs in the next session, and their signals stay quiet', async () => {
    const { shop, client, second, run, job } = await withActiveJob()
    client.end('expired', true)
    await shop.pass((2 * lockDuration) / 3)

    client.recover()
    await shop.pass(10 * lockDuration)
    expect(run.job.signal.aborted).toBe(false)
    expect(second.started()).toEqual([])
    expect(await job()).toMatchObject({ session: client.session })

    await run.succeed('done')
    expect(await job()).toMatchObject({ state: 'completed', result: 'done', attemptsMade: 1 })
  })

  it('runs the jobs that never arrived, and stops those that were cancelled', async () => {
    const { shop, client, queue, manualWorker } = await openShop()
    const { runs, started } = await manualWorker(2)
    const { id } = await queue.add('cancelled')
    await settled()

    dropEvents(client)
    await queue.add('missed')
    client.end('expired', true)

    const operator = await shop.party()
    await operator.queue.cancel(id)
    client.recover()
    reportGap(client)
    await settled()

    expect(started()).toEqual(['cancelled', 'missed'])
    const stopped = runs.filter(({ job }) => job.signal.aborted).map(({ job }) => job.data)
    expect(stopped).toEqual(['cancelled'])
  })

  it('fires the signal after 3/4 of lockDuration; a handler that aborts has stalled despite a claim', async () => {
    const { shop, client, run, job } = await withActiveJob()

    client.end('expired', true)
    await shop.pass(trustedTime - 1)
    expect(run.job.signal.aborted).toBe(false)

    await shop.pass(1)
    expect(run.job.signal.reason).toMatchObject({ code: 'COPYCAT_LOCK_LOST' })

    client.recover()
    await run.fail(run.job.signal.reason)
    expect(await job()).toMatchObject({ state: 'active', attemptsMade: 1, interruptions: 1 })
  })

  it('fires the signal although it has a new session, as long as its claim fails', async () => {
    const { shop, client, run } = await withActiveJob()
    vi.spyOn(client, 'backoff').mockReturnValue(new Promise(() => {}))

    client.end('expired', true)
    client.failNext(expired('not-applied'))
    client.recover()
    await shop.pass(trustedTime)

    expect(run.job.signal.reason).toMatchObject({ code: 'COPYCAT_LOCK_LOST' })
  })

  it('does not close before the cluster has its report', async () => {
    const { client, first, run, job } = await withActiveJob()
    client.end('expired', true)
    await run.succeed()

    const closed = vi.fn()
    const closing = first.worker.close().then(closed)
    await settled()
    expect(closed).not.toHaveBeenCalled()

    client.recover()
    await closing
    expect(await job()).toMatchObject({ state: 'completed' })
  })

  it('closes after 3/4 of lockDuration if the cluster stays away', async () => {
    const { shop, client, first, run } = await withActiveJob()
    client.end('expired', true)

    const closed = vi.fn()
    void first.worker.close().then(closed)
    await run.succeed()
    await shop.pass(trustedTime)

    expect(closed).toHaveBeenCalled()
  })

  it('begins no job that it was given before, and that has started elsewhere since', async () => {
    const { shop, client, queue } = await openShop()
    const started: unknown[] = []

    // The first handler stands for one that blocks its process until the session has ended.
    await queue.work(
      ({ data }) => {
        started.push(data)
        if (started.length === 1) client.end('expired', true)
      },
      { concurrency: 2 },
    )

    const other = await shop.party()
    await other.queue.addBulk([{ data: 'blocks' }, { data: 'next' }])

    const second = await other.manualWorker(2)
    await shop.pass(lockDuration)
    client.recover()
    await settled()

    expect(second.started()).toEqual(['blocks', 'next'])
    expect(started).toEqual(['blocks'])
  })

  it('abandons its old handlers if it comes back too late, and takes new jobs', async () => {
    const { shop, client, queue, first, run, job } = await withActiveJob()
    client.end('expired', true)
    await shop.pass(lockDuration)

    client.recover()
    await queue.add('new')
    await settled()
    expect(first.started()).toEqual(['job', 'new'])
    expect(await queue.counts()).toMatchObject({ abandoned: 1 })

    await run.succeed()
    expect(await job()).toMatchObject({ state: 'active' })
    expect(await queue.counts()).toMatchObject({ abandoned: 0 })
  })

  it.each(['unknown', 'not-applied'] as const)('repeats steps and reports whose outcome is %s', async (outcome) => {
    const { client, queue, manualWorker } = await openShop()
    const results: unknown[] = []
    const { runs } = await manualWorker(1, { onCompleted: (_, result) => results.push(result) })
    const { id } = await queue.add('job')
    await settled()

    client.failNext(expired(outcome))
    await runs[0]!.job.step('charge', () => 7)
    expect((await queue.get(id))!.steps).toMatchObject([{ name: 'charge', value: 7 }])

    client.failNext(expired(outcome))
    await runs[0]!.succeed('done')
    expect(await queue.result(id)).toBe('done')
    expect(results).toEqual(['done'])
  })

  it('refuses a lockDuration below the session timeout', async () => {
    const { queue } = await openShop()

    await expect(queue.work(() => {}, { lockDuration: 4_999 })).rejects.toThrow(/lockDuration.*5000/)
  })
})

describe('a transaction whose session ends', () => {
  async function transact(outcome: 'unknown' | 'not-applied', { completes }: { completes: boolean }) {
    const { client, copycat, queue, run } = await withActiveJob()
    client.failNext(expired(outcome))

    const error = await copycat
      .transaction((t) => {
        t.on(queue).add('next', { delay: 1_000 })
        if (completes) t.on(queue).complete(run.job)
      })
      .catch((thrown: unknown) => thrown)

    const { delayed } = await queue.counts()
    return { error, added: delayed }
  }

  it.each([false, true])('runs again if it has not sent its writes (completes a job: %s)', async (completes) => {
    expect(await transact('not-applied', { completes })).toEqual({ error: undefined, added: 1 })
  })

  it('fails with its session if it may have taken effect', async () => {
    expect(await transact('unknown', { completes: false })).toMatchObject({
      error: { code: 'COPYCAT_SESSION_EXPIRED' },
      added: 1,
    })
  })

  it('runs again if it completes a job, takes effect once, and does not claim that it had no effect', async () => {
    expect(await transact('unknown', { completes: true })).toMatchObject({
      error: { code: 'COPYCAT_LOCK_LOST', outcome: 'unknown' },
      added: 1,
    })
  })

  it('takes effect once even if the second run would not complete the job', async () => {
    const { client, copycat, queue, run } = await withActiveJob()
    let runs = 0

    client.failNext(expired('unknown'))
    const call = copycat.transaction((t) => {
      t.on(queue).add('next', { delay: 1_000 })
      runs += 1
      if (runs === 1) t.on(queue).complete(run.job)
    })

    await expect(call).rejects.toMatchObject({ outcome: 'unknown' })
    expect(await queue.counts()).toMatchObject({ delayed: 1 })
  })
})

describe('a handler that hangs', () => {
  it('is aborted after its attemptTimeout, which is rounded up', async () => {
    const { shop, queue, manualWorker } = await openShop()
    const { runs } = await manualWorker(1)
    await queue.add('slow', { attemptTimeout: 99.2 })

    await shop.pass(99)
    expect(runs[0]!.job.signal.aborted).toBe(false)

    await shop.pass(1)
    expect(runs[0]!.job.signal.aborted).toBe(true)
  })

  it('is abandoned lockDuration after a signal that it ignores, and its place is used again', async () => {
    const { shop, queue, manualWorker, warnings } = await openShop()
    const failures: unknown[] = []
    const shortLock = 6_000
    const attemptTimeout = 100
    const { runs } = await manualWorker(1, {
      lockDuration: shortLock,
      onFailed: (_, error, details) => failures.push(error, details),
    })
    const { id } = await queue.add('deaf', { attemptTimeout, backoff: { delay: 0 } })
    await shop.pass(attemptTimeout)

    await shop.pass(shortLock - 1)
    expect(runs).toHaveLength(1)

    await shop.pass(1)
    expect(runs[1]!.job).toMatchObject({ id, attempt: 2 })
    expect(await queue.counts()).toMatchObject({ abandoned: 1 })
    expect(failures).toMatchObject([{ code: 'COPYCAT_TIMEOUT' }, { willRetry: true }])
    for (const lines of [warnings, shop.cluster.warnings]) expect(lines.join()).toMatch(`job ${id} `)

    await runs[0]!.succeed()
    expect(await queue.counts()).toMatchObject({ abandoned: 0, active: 1, completed: 0 })
  })

  it('has its whole lockDuration although the timer of its timeout fires late', async () => {
    const { shop, second } = await withActiveJob({ attemptTimeout: 100, backoff: { delay: 0 } })
    await shop.pass(2 * lockDuration)

    await shop.pass(lockDuration - 1)

    expect(second.started()).toEqual([])
  })

  it('keeps its place if the worker has 100 others', async () => {
    const { shop, queue, manualWorker } = await openShop()
    const concurrency = 51
    const jobs = 200
    const attemptTimeout = 100
    const { runs } = await manualWorker(concurrency)
    await queue.addBulk(Array.from({ length: jobs }, () => ({ data: 'deaf', attemptTimeout, attempts: 1 })))

    for (let round = 0; round < 6; round++) {
      await shop.pass(attemptTimeout)
      await shop.pass(lockDuration)
    }
    const hanging = 100 + concurrency
    expect(await queue.counts()).toMatchObject({ abandoned: hanging, failed: hanging, active: 0, waiting: jobs - hanging })

    await runs[0]!.succeed()
    expect(runs).toHaveLength(hanging + 1)
    expect(await queue.counts()).toMatchObject({ active: 1 })
  })

  it('after its transaction is abandoned too', async () => {
    const { shop, copycat, queue, manualWorker } = await openShop()
    const { runs, started } = await manualWorker()
    await queue.addBulk([{ data: 'hangs' }, { data: 'next' }])
    await settled()
    await copycat.transaction((t) => t.on(queue).complete(runs[0]!.job))

    await shop.pass(lockDuration)

    expect(started()).toEqual(['hangs', 'next'])
  })
})

describe('requeue', () => {
  it('stops the attempt, and returns the job to its place when the handler has ended', async () => {
    const { copycat, queue, manualWorker } = await openShop()
    const { runs, started } = await manualWorker()
    const [first, second] = await queue.addBulk([{ data: 'a', attempts: 1 }, { data: 'b' }])
    await settled()

    expect(await queue.requeue(second!.id)).toBe(false)
    expect(await queue.requeue(first!.id)).toBe(true)
    expect(runs[0]!.job.signal.reason).toMatchObject({ code: 'COPYCAT_ABORTED' })
    expect(started()).toEqual(['a'])

    await runs[0]!.fail()
    await copycat.transaction((t) => t.on(queue).requeue(first!.id))
    await runs[1]!.succeed()
    expect(started()).toEqual(['a', 'a', 'a'])
    expect(runs[2]!.job.attempt).toBe(1)
  })
})

describe('atMostOnce', () => {
  type Scene = Awaited<ReturnType<typeof withActiveJob>>
  const ends: Record<string, (scene: Scene) => Promise<unknown>> = {
    Error: ({ run }) => run.fail(),
    StalledError: async ({ shop, client }) => {
      client.end('expired')
      await shop.pass(lockDuration)
    },
    StoppedError: async ({ shop, first, run }) => {
      void first.worker.close({ timeout: 0 })
      await shop.pass(0)
      await run.fail()
    },
  }

  it.each(Object.keys(ends))('fails the job, and only retry starts it again (%s)', async (name) => {
    const scene = await withActiveJob({ atMostOnce: true })

    await ends[name]!(scene)
    expect(await scene.job()).toMatchObject({ state: 'failed', error: { name } })
    expect(scene.second.started()).toEqual([])

    const operator = await scene.shop.party()
    await operator.queue.retry(scene.id)
    expect(await scene.job()).toMatchObject({ state: 'active' })
  })

  it('starts the job again after a snooze', async () => {
    const { shop, run, job } = await withActiveJob({ atMostOnce: true })
    expect(() => run.job.snooze(1_000)).toThrow('snoozed')

    await run.fail()
    await shop.pass(1_000)
    expect(await job()).toMatchObject({ state: 'active', attemptsMade: 1 })
  })

  it('does not run the job again when its worker closes after the report was rejected', async () => {
    const { shop, client, first, second, run, job } = await withActiveJob({ atMostOnce: true })

    client.failNext(new ForbiddenError('not now'))
    await run.succeed()
    await first.worker.close()
    await shop.pass(lockDuration)

    expect(await job()).toMatchObject({ state: 'failed', error: { name: 'StoppedError' } })
    expect(second.started()).toEqual([])
  })

  it('returns a job that may run only once if its handler has not begun', async () => {
    const { client, queue, manualWorker } = await openShop()
    const { worker } = await manualWorker()

    dropEvents(client)
    const { id } = await queue.add('job', { atMostOnce: true })
    await worker.close()

    expect(await queue.get(id)).toMatchObject({ state: 'waiting', attemptsMade: 0 })
  })
})

describe('a failed attempt', () => {
  it('is retried ahead of later jobs', async () => {
    const { shop, queue, manualWorker } = await openShop()
    const { runs, started } = await manualWorker()
    await queue.addBulk(['a', 'b', 'c'].map((data) => ({ data })))
    await settled()

    await runs[0]!.fail()
    await shop.pass(firstBackoff)
    await runs[1]!.succeed()

    expect(started()).toEqual(['a', 'b', 'a'])
  })

  it('makes the job retrying, which health reports with the last error from the third failure on', async () => {
    const { shop, queue, manualWorker } = await openShop()
    const { runs } = await manualWorker()
    await queue.add('later', { delay: 24 * hour })
    const { id } = await queue.add('mail', { name: 'welcome' })
    const longerThanBackoff = 10_000

    const problemsAfterFailure = []
    for (let attempt = 1; attempt <= 4; attempt++) {
      await shop.pass(longerThanBackoff)
      await runs.at(-1)!.fail(new TypeError(`no customer ${attempt}\nsecond line`))
      problemsAfterFailure.push(problemsOf(shop).length)
    }

    expect(await queue.counts()).toMatchObject({ delayed: 1, retrying: 1 })
    expect(problemsAfterFailure).toEqual([0, 0, 1, 1])

    await shop.pass(longerThanBackoff)
    expect(problemsOf(shop)).toEqual([
      expect.stringMatching(`job ${id} .welcome. has failed 4 times, most recently with TypeError: no customer 4$`),
    ])

    await runs.at(-1)!.succeed()
    expect(problemsOf(shop)).toEqual([])
  })

  it("keeps the handler's frames in its stack, and none of ours", async () => {
    const { queue } = await openShop()
    await queue.work(({ step }) =>
      step('render', function renderGreeting() {
        const error = new Error('at /node_modules/@copycat/ is no frame')
        error.stack +=
          '\n    at run (C:\\shop\\node_modules\\@copycat\\core\\dist\\index.js:1:1)\n    at /shop/packages/core/src/a.ts:1:1'
        throw error
      }),
    )

    const { id } = await queue.add('job')
    await settled()

    const job = await queue.get(id)
    expect(job!.error!.stack!.split('\n')).toEqual([
      'Error: at /node_modules/@copycat/ is no frame',
      expect.stringMatching(/renderGreeting.*workers\.test\.ts/),
      '    at /shop/packages/core/src/a.ts:1:1',
    ])
  })

  it('is logged with queue, name, id, attempt and stack, at a bounded rate', async () => {
    const { shop, queue, warnings } = await openShop()
    const failures = 100
    const warningsPerSecond = 20
    await queue.work(function renderGreeting() {
      throw new TypeError('no customer')
    })

    const [first] = await queue.addBulk(Array.from({ length: failures }, () => ({ data: 'mail', name: 'welcome', attempts: 1 })))
    await shop.pass(1_000)
    await queue.add('one more')
    await settled()

    expect(warnings[0]).toMatch(
      new RegExp(`^job ${first!.id} \\(welcome\\) in '/jobs' failed for good in attempt 1.*\n.*renderGreeting`),
    )
    expect(warnings).toHaveLength(warningsPerSecond + 1)
    expect(warnings.at(-1)).toMatch(`${failures - warningsPerSecond} earlier warnings`)
  })

  function circularError(): Error {
    const error = new Error('loop')
    error.cause = error
    return error
  }

  it.each<[string, () => unknown, object]>([
    ['a text', () => 'no', { name: 'Error', message: 'no' }],
    ['null', () => null, { message: 'null' }],
    ['a long message', () => new Error('\0'.repeat(9_000)), { stack: expect.stringContaining('workers.test.ts') }],
    ['a lone surrogate', () => Object.assign(new Error('\ud800'), { name: '\ud800\n' }), { message: '\ufffd' }],
    [
      'an AggregateError',
      () => new AggregateError([Object.assign(new Error('no'), { code: 'EIO' })]),
      { cause: { code: 'EIO' } },
    ],
    ['its own cause', circularError, { cause: { message: 'loop' } }],
    ['a getter that throws', () => Object.defineProperty({}, 'message', { get: expect.unreachable }), { name: 'Error' }],
  ])('keeps %s as plain data of at most 4 KiB', async (_, make, error) => {
    const { queue } = await openShop()
    await queue.work(() => {
      throw make()
    })

    const { id } = await queue.add('job')
    await settled()
    const job = await queue.get(id)

    expect(job).toMatchObject({ state: 'retrying', error })
    expect(JSON.stringify(job!.error).length).toBeLessThan(4_200)
  })
})

describe('onCompleted and onFailed', () => {
  it('run once for each outcome that the cluster has accepted, and what they throw is logged', async () => {
    const { copycat, queue, manualWorker, warnings } = await openShop()
    const calls: string[] = []
    const note = ({ data }: Job<string>, ...more: unknown[]): void => {
      const details = more.map((one) => (one instanceof Error ? one.name : JSON.stringify(one)))
      calls.push([data, ...details].join(' '))
      throw new Error('a mistake')
    }

    const { runs } = await manualWorker(5, { onCompleted: note, onFailed: note })
    await queue.addBulk(['succeeds', 'fails', 'gives up', 'transacts', 'cancelled'].map((data) => ({ data })))
    await settled()
    const runOf = (data: string) => runs.find(({ job }) => job.data === data)!

    await runOf('succeeds').succeed(1)
    await runOf('fails').fail()
    await runOf('gives up').fail(new UnrecoverableError())

    await copycat.transaction((t) => t.on(queue).complete(runOf('transacts').job, 4))
    await runOf('transacts').succeed('ignored')

    await queue.cancel(runOf('cancelled').job.id)
    await runOf('cancelled').succeed()

    expect(calls).toEqual([
      'succeeds 1',
      'fails Error {"willRetry":true}',
      'gives up UnrecoverableError {"willRetry":false}',
      'transacts 4',
    ])
    expect(warnings.filter((line) => line.includes('a mistake'))).toHaveLength(4)
  })
})

it("a client's second worker of a queue logs a warning, unless the first one is closed", async () => {
  const { copycat, manualWorker, warnings } = await openShop()
  const manual = await manualWorker()
  await manual.worker.close()

  await manualWorker()
  expect(warnings).toEqual([])

  const queue = await copycat.create('/jobs', DistributedJobQueue)
  await queue.work(() => {})
  expect(warnings).toEqual([expect.stringContaining("already has a worker for '/jobs'")])
})
