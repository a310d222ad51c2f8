// @module-tag lengthy
import { IndeterminateError, QuotaError } from '@copycat/protocol'
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, expectTypeOf, it, onTestFinished, vi } from 'vitest'
import { Attempt } from '../../src/client/attempt.ts'
import { DistributedJobQueue, type Job, type JobHandler, JobNotFoundError, UnrecoverableError } from '../../src/index.ts'
import { openShop, problemsOf } from '../shop.ts'
import { day, startWorkflow, waitToGo } from '../workflow.ts'

describe('a message', () => {
  it('wakes the job that waits for it, which has used no attempt', async () => {
    const { queue, id, job } = await startWorkflow((job) => job.waitForMessage('approval', ['yes', 'no']))
    expect(await job()).toMatchObject({
      state: 'delayed',
      dueAt: undefined,
      attemptsMade: 0,
      waitsFor: { kind: 'message', step: 'approval', names: ['yes', 'no'] },
    })

    expect(await queue.send(id, 'no', { at: new Date(5) })).toEqual({ id, isNew: true })

    expect(await job()).toMatchObject({ state: 'completed', result: { name: 'no', value: { at: new Date(5) } } })
  })

  it('is kept if it comes before the first attempt, and goes to one wait, in the order sent', async () => {
    const { queue, job } = await startWorkflow(
      async ({ waitForMessage }) => [
        await waitForMessage('first', 'b'),
        await waitForMessage('second', ['a', 'b']),
        await waitForMessage('third', ['a', 'b']),
      ],
      { key: 'k' },
    )

    for (const [value, name] of [...'abbac'].entries()) await queue.send({ key: 'k' }, name, value)

    expect(await job()).toMatchObject({ result: [{ value: 1 }, { value: 0 }, { value: 2 }], unreadMessages: 2 })
  })

  it('is not missed if it comes while the handler is on its way out', async () => {
    const { queue, id, job } = await startWorkflow(async (job) => {
      const message = job.waitForMessage('go', 'go')
      await settled()
      await queue.send(id, 'go', 'just in time')
      return (await message).value
    })

    expect(await job()).toMatchObject({ result: 'just in time' })
  })

  it('is the same in every later attempt, and a failed job keeps the unread ones for a retry', async () => {
    const seen: unknown[] = []
    const { queue, id, job } = await startWorkflow(async ({ waitForMessage }) => {
      seen.push((await waitForMessage('first', 'go')).value)
      if (seen.length === 1) throw new UnrecoverableError()
      return (await waitForMessage('second', 'go')).value
    })
    for (const value of [1, 2]) await queue.send(id, 'go', value)
    expect(await job()).toMatchObject({ state: 'failed', unreadMessages: 1 })

    await queue.retry(id)

    expect({ result: (await job()).result, seen }).toEqual({ result: 2, seen: [1, 1] })
  })

  it('with a key is taken once, and its repetition is recognized after the job has finished', async () => {
    const { queue, id, job } = await startWorkflow(waitToGo)
    const send = () => queue.send(id, 'go', 1, { key: 'event 7' })

    const answers = [await send(), await send()]
    const { state, unreadMessages } = await job()
    answers.push(await send())

    expect({ state, unreadMessages }).toEqual({ state: 'completed', unreadMessages: undefined })
    expect(answers.map(({ isNew }) => isNew)).toEqual([true, false, false])
  })

  it('is refused if its job has finished or does not exist', async () => {
    const { queue, id } = await startWorkflow(waitToGo)
    await queue.cancel(id)

    await expect(queue.send(id, 'go')).rejects.toMatchObject({ code: 'COPYCAT_JOB_FINISHED', outcome: 'not-applied' })
    await expect(queue.send(id + 1, 'go')).rejects.toThrow(JobNotFoundError)
    await expect(queue.send({ key: 'k' }, 'go')).rejects.toThrow("has the key 'k'")
  })

  it('is refused above 64 KiB and after 1,000 unread ones, unless the job is waiting for it', async () => {
    const { queue, id, job } = await startWorkflow(waitToGo)
    await job()
    await Promise.all(Array.from({ length: 1_000 }, () => queue.send(id, 'other')))

    await expect(queue.send(id, 'go', 'x'.repeat(65_536))).rejects.toMatchObject({ code: 'COPYCAT_TOO_LARGE' })
    await expect(queue.send(id, 'other')).rejects.toThrow('has 1000 unread messages')
    await queue.send(id, 'go')

    expect(await job()).toMatchObject({ state: 'completed', unreadMessages: 1_000 })
  })

  it('is accepted over quota only if the job is waiting for it', async () => {
    const { shop, queue, id, job } = await startWorkflow(waitToGo)
    await job()
    shop.cluster.isOverQuota = true

    await expect(queue.send(id, 'other')).rejects.toThrow(QuotaError)
    await queue.send(id, 'go')

    expect(await job()).toMatchObject({ state: 'completed' })
  })

  it('stays unread if the steps have no room for it, and the job fails', { tags: 'heavy' }, async () => {
    const { queue, id, job } = await startWorkflow(async (job) => {
      for (let part = 0; part < 32; part++) await job.step(`part ${part}`, () => 'x'.repeat(1_048_000))
      return waitToGo(job)
    })
    await job()

    await queue.send(id, 'go', 'x'.repeat(60_000))

    expect(await job()).toMatchObject({
      state: 'failed',
      unreadMessages: 1,
      error: { message: expect.stringContaining('at most') },
    })
  })

  it('has the type that its queue declares', async () => {
    const { copycat } = await openShop()
    const queue = await copycat.create('/typed', DistributedJobQueue<string, number, { approve: { by: string }; reject: void }>)
    const anyQueue: DistributedJobQueue = queue
    const untyped = (job: Job<string>): string => job.data

    await queue.work(async (job) => {
      const message = await job.waitForMessage('decision', ['approve', 'reject'])
      expectTypeOf(await job.waitForMessage('more', 'reject', { timeout: 0 })).toBeNullable()
      return message.name === 'approve' ? message.value.by.length : untyped(job).length
    })
    const { id } = await queue.add('job')
    await queue.send(id, 'approve', { by: 'ada' })

    expect(await anyQueue.result(id)).toBe(3)
    // @ts-expect-error The value is missing.
    await expect(queue.send(id, 'approve')).rejects.toThrow('has completed')
    // @ts-expect-error There is no such name.
    await expect(queue.send(id, 'aprove', { by: 'ada' })).rejects.toThrow('has completed')
  })
})

it("a handler's type asks nothing of the results of children", () => {
  expectTypeOf<JobHandler<string, number>>().toExtend<JobHandler<string, unknown>>()
  expectTypeOf<JobHandler<string, number>>().toExtend<(job: Job<string>) => unknown>()
  expectTypeOf<Parameters<DistributedJobQueue<string, number>['work']>[0]>().toEqualTypeOf<JobHandler<string, number>>()
})

describe('a message in a transaction', () => {
  it('can go to a job that the transaction adds, and several can go to one job', async () => {
    const { copycat, queue, job } = await startWorkflow(waitToGo)

    await copycat.transaction((t) => {
      t.on(queue).add('other', { key: 'k' })
      for (const value of [1, 2]) t.on(queue).send({ key: 'k' }, 'go', value)
    })

    const { id } = (await queue.get({ key: 'k' }))!
    expect(await job(id)).toMatchObject({ result: 1, unreadMessages: 1 })
  })

  it.each([
    ['its job has finished', 1, 'COPYCAT_JOB_FINISHED'],
    ['the transaction sends too many', 1_001, 'COPYCAT_QUOTA'],
  ])('rejects the whole transaction if %s', async (_, count, code) => {
    const { copycat, queue, id } = await startWorkflow(waitToGo)
    if (count === 1) await queue.cancel(id)

    const sending = copycat.transaction((t) => {
      t.on(queue).add('other', { key: 'k' })
      for (let sent = 0; sent < count; sent++) t.on(queue).send(id, 'go')
    })

    await expect(sending).rejects.toMatchObject({ code, outcome: 'not-applied' })
    expect(await queue.get({ key: 'k' })).toBeUndefined()
  })
})

it.each(['cancels', 'replaces', 'adds and cancels'])('a transaction that %s a job cannot send it a message', async (action) => {
  const { copycat, queue, id } = await startWorkflow(waitToGo, { key: 'old' })

  const sending = copycat.transaction((t) => {
    if (action === 'adds and cancels') t.on(queue).add('new', { key: 'new' })
    if (action === 'replaces') t.on(queue).add('new', { key: 'old', onDuplicate: 'replace' })
    else t.on(queue).cancel(action === 'cancels' ? id : { key: 'new' })
    t.on(queue).send(action === 'adds and cancels' ? { key: 'new' } : id, 'go')
  })

  await expect(sending).rejects.toThrow('the message was not sent')
})

it('a transaction that replaces a job in place and then cancels it cannot send it a message', async () => {
  const { copycat, queue, id } = await startWorkflow(waitToGo, { key: 'k' })

  const sending = copycat.transaction((t) => {
    t.on(queue).add('new', { key: 'k', onDuplicate: 'replace' })
    t.on(queue).cancel(id)
    t.on(queue).send({ key: 'k' }, 'go')
  })

  await expect(sending).rejects.toThrow('the message was not sent')
})

it('a transaction cannot send a message to a job that it adds in vain, because a finished one keeps the key', async () => {
  const { copycat, queue, job } = await startWorkflow(() => Promise.resolve('done'), { key: 'k', keyTtl: day })
  await job()

  const sending = copycat.transaction((t) => {
    t.on(queue).add('again', { key: 'k' })
    t.on(queue).send({ key: 'k' }, 'go')
  })

  await expect(sending).rejects.toMatchObject({ code: 'COPYCAT_JOB_FINISHED' })
})

it('a job that replaces one that has not started does not get its messages', async () => {
  const { queue, job } = await startWorkflow(waitToGo)
  const { id } = await queue.add('250', { key: 'k', delay: day })
  await queue.send(id, 'go', '250 is approved')

  const successor = await queue.add('9000', { key: 'k', onDuplicate: 'replace' })

  expect(await job(successor.id)).toMatchObject({ state: 'delayed', waitsFor: { kind: 'message' } })
  expect(await job(id)).toMatchObject({ state: 'cancelled', unreadMessages: 1 })
})

describe('a wait for a message', () => {
  it('times out for good, and the late message goes to the next wait', async () => {
    const { shop, queue, id, job } = await startWorkflow(async ({ waitForMessage }) => ({
      first: await waitForMessage('first', 'go', { timeout: 30 * day }),
      second: await waitForMessage('second', 'go'),
    }))
    const { dueAt, waitsFor } = await job()
    expect(dueAt! - waitsFor!.since).toBeGreaterThanOrEqual(30 * day)

    await shop.pass(30 * day + 1_000)
    await queue.send(id, 'go', 'late')

    expect((await job()).result).toEqual({ first: undefined, second: { name: 'go', value: 'late' } })
  })

  it('keeps its deadline when the attempt is requeued, and a message after that has lost', async () => {
    const { shop, queue, manualWorker } = await openShop()
    const { id } = await queue.add('job')
    const { runs } = await manualWorker()
    const wait = (run: number) => runs[run]!.job.waitForMessage('first', 'go', { timeout: 5_000 })
    void wait(0)
    await settled()

    await queue.requeue(id)
    await runs[0]!.fail()
    await shop.pass(4_000)
    void wait(1)
    await settled()

    await queue.requeue(id)
    await runs[1]!.fail()
    await shop.pass(3_000)
    await queue.send(id, 'go')

    expect(await wait(2)).toBeUndefined()
    expect(await queue.get(id)).toMatchObject({ unreadMessages: 1 })
  })

  it('with a timeout of 0 does not pause the handler', async () => {
    const { job, calls } = await startWorkflow((job) => job.waitForMessage('look', 'stop', { timeout: 0 }))

    expect({ state: (await job()).state, calls }).toEqual({ state: 'completed', calls: ['root'] })
  })

  it('frees the worker and the group, writes nothing, and is no backlog', async () => {
    const { shop, queue, job } = await startWorkflow(waitToGo, { group: 'g' }, () => 'done')
    await queue.configure({ groupConcurrency: 1, globalConcurrency: 1 })
    const other = await queue.add('other', { group: 'g' })
    expect(await job(other.id)).toMatchObject({ state: 'completed' })
    await shop.pass(120_000)

    const { index } = shop.cluster
    await shop.pass(30 * day)

    expect({ entries: shop.cluster.index - index, problems: problemsOf(shop) }).toEqual({ entries: 1, problems: [] })
    for (const counts of [await queue.counts(), await queue.counts({ group: 'g' })]) {
      expect(counts).toMatchObject({ delayed: 1, awaitingMessage: 1, awaitingChildren: 0 })
      expect(counts.oldestAwaitingAge).toBeGreaterThan(30 * day)
    }
  })

  it('is not ended by promote, and is not counted for it', async () => {
    const { queue, id, job, calls } = await startWorkflow((job) => job.waitForMessage('go', 'go', { timeout: day }), {
      name: 'n',
    })
    await job()

    const previews = await Promise.all([{}, { name: 'n' }].map((filter) => queue['~bulkChange']('promoteAll', filter).preview()))

    expect(previews.map(({ count }) => count)).toEqual([0, 0])
    expect({ one: await queue.promote(id), all: await queue.promoteAll() }).toEqual({ one: false, all: 0 })
    expect({ state: (await job()).state, calls }).toEqual({ state: 'delayed', calls: ['root'] })
  })

  it('ends with its job, which is no longer counted', async () => {
    const { queue, id, job } = await startWorkflow(waitToGo)
    await job()

    await queue.cancel(id)

    expect((await job()).waitsFor).toBeUndefined()
    expect(await queue.counts()).toMatchObject({ cancelled: 1, awaitingMessage: 0, oldestAwaitingAge: 0 })
  })

  it.each([
    ['asks again after an unknown outcome', new IndeterminateError('the leader has changed'), 0],
    ['uses an attempt if the queue has no room', new QuotaError('the disks are full'), 1],
  ])('%s', async (_, error, attemptsMade) => {
    // A refused wait is sent again, in case it has only to end.
    const refusals = [error, error]
    const { shop, client, job } = await startWorkflow((job) => {
      for (const refusal of refusals.splice(0)) client.failNext(refusal)
      return waitToGo(job)
    })
    await job()
    await shop.pass(5_000)

    expect(await job()).toMatchObject({ waitsFor: { kind: 'message' }, attemptsMade })
  })

  it('ends although the queue has no room left', async () => {
    const { shop, client, job } = await startWorkflow((job) => {
      if (shop.cluster.isOverQuota) client.failNext(new QuotaError('the reserve is used up'))
      return job.waitForMessage('go', 'go', { timeout: 5_000 })
    })
    await job()
    shop.cluster.isOverQuota = true

    await shop.pass(5_000)

    expect(await job()).toMatchObject({ state: 'completed', attemptsMade: 1 })
  })

  it('fails the job if it overlaps another wait', async () => {
    const { job } = await startWorkflow((job) => Promise.race([job.waitForMessage('a', 'a'), job.waitForMessage('b', 'b')]))

    expect(await job()).toMatchObject({ state: 'failed', error: { message: expect.stringContaining('must not overlap') } })
  })

  it.each<[string, unknown, object]>([
    ['no names', [], {}],
    ['a name that is no string', [1], {}],
    ['a timeout that is no number', 'go', { timeout: '1 day' }],
    ['an unknown option', 'go', { timeOut: 1 }],
  ])('fails the attempt if it has %s, even if the handler catches that', async (_, names, options) => {
    const { job } = await startWorkflow((job) => job.waitForMessage('go', names as string, options).catch(() => 'caught'), {
      attempts: 1,
    })

    expect(await job()).toMatchObject({ state: 'failed', error: { name: 'ConfigurationError' } })
  })
})

it('before the switch, the new calls are refused, and a job that needs one is retried', async () => {
  const { shop, queue } = await openShop(2)
  await queue.work(waitToGo)
  const { id } = await queue.add('job')
  await settled()

  await expect(queue.send(id, 'go')).rejects.toThrow('at revision 2')
  await expect(queue.configure({ fairGroups: true })).rejects.toThrow('at revision 2')
  expect(await queue.get(id)).toMatchObject({ state: 'retrying', error: { message: expect.stringContaining('at revision 2') } })
  expect(await queue.counts()).toMatchObject({ retrying: 1, awaitingMessage: 0 })

  shop.cluster.activate(3)
  await queue.send(id, 'go', 'now')
  await shop.pass(1_000)
  expect(await queue.result(id)).toBe('now')
})

it.each([
  ['message', (job: Job<string>) => job.waitForMessage('go', 'go')],
  [
    'children',
    (job: Job<string>) => job.addChildren('add', [{ data: 'child', delay: day }]).then(() => job.waitForChildren('end')),
  ],
])('a wait for %s that has paused its job wins against an interruption in the same turn', async (kind, wait) => {
  const leave = Reflect.get(Attempt.prototype, 'leave')
  const spy = vi.spyOn(Attempt.prototype, 'leave').mockImplementationOnce(function (this: Attempt, ...args) {
    leave.apply(this, args)
    this.interrupt(new Error('the worker is closing'), 'stopped')
  })
  onTestFinished(() => spy.mockRestore())

  const { job } = await startWorkflow(wait, { atMostOnce: true, backoff: undefined })

  expect(await job()).toMatchObject({ state: 'delayed', waitsFor: { kind } })
})
