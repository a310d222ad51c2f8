// @module-tag lengthy
import { QuotaError } from '@copycat/protocol'
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import type { Job, JobOptions, NewJob } from '../../src/index.ts'
import { startWorkflow, waitToGo, type Workflow } from '../workflow.ts'

function childrenOf(names: string, options: JobOptions = {}): NewJob<string>[] {
  return [...names].map((data) => ({ data, key: data, attempts: 1, ...options }))
}

/** Adds children, and returns how each has ended. */
async function fanOut(job: Job<string>, children: Iterable<NewJob<string>>): Promise<string[]> {
  await job.addChildren('add', children)
  const finished = await Array.fromAsync(await job.waitForChildren('wait'))
  return finished.map(({ state, result, error }) => `${state} ${(result as string | undefined) ?? error?.message ?? ''}`.trim())
}

/** A parent that waits for the children `a` and `b`, which wait for a message. */
async function startFamily(options: JobOptions = {}): Promise<Workflow & { a: number; b: number }> {
  const workflow = await startWorkflow((job) => fanOut(job, childrenOf('ab')), options)
  await workflow.job()

  const [a, b] = await Promise.all([...'ab'].map(async (key) => (await workflow.queue.get({ key }))!.id))
  return { ...workflow, a: a!, b: b! }
}

describe('a parent', () => {
  it('waits for its children, and reads their results and errors in the order in which it added them', async () => {
    const { queue, id, a, b, job, calls } = await startFamily()
    await queue.send(b, 'go', 'fail')

    expect(await job()).toMatchObject({ waitsFor: { kind: 'children' }, children: { total: 2, failed: 1, unfinished: 1 } })
    expect(await job(a)).toMatchObject({ parent: id })
    expect(await queue.counts()).toMatchObject({ delayed: 2, awaitingMessage: 1, awaitingChildren: 1 })
    expect(await queue.promote(id)).toBe(false)

    await queue.send(a, 'go', 'A')
    expect(await job()).toMatchObject({ result: ['completed A', 'failed it went wrong'], attemptsMade: 1 })
    expect(calls.filter((data) => data === 'root')).toHaveLength(2)
  })

  it('adds its children once, and each wait covers those since the one before', async () => {
    let tries = 0
    const { job, calls } = await startWorkflow(
      async ({ addChildren, waitForChildren }) => {
        await addChildren('first', [{ data: 'a' }, { data: 'b' }])
        const first = await waitForChildren('first done')
        await addChildren('none', [])
        await addChildren('second', [{ data: 'c', key: 'k' }])
        if (++tries === 1) throw new Error('once more')

        const second = await waitForChildren('second done')
        return [first.completed, second.total, await Array.fromAsync(second), (await waitForChildren('no more')).total]
      },
      {},
      ({ data }) => data,
    )

    expect((await job()).result).toMatchObject([2, 1, [{ index: 0, key: 'k', result: 'c' }], 0])
    expect(calls.filter((data) => data !== 'root')).toEqual([...'abc'])
  })

  it('has more children and results than fit into its steps, whatever the retention', async () => {
    const numbers = Array.from({ length: 2_100 }, (_, number) => String(number))
    const { shop, queue, id, job } = await startWorkflow(
      async (job) => {
        await job.addChildren(
          'add',
          numbers.values().map((data) => ({ data })),
        )
        const children = await job.waitForChildren('wait')
        await waitToGo(job)
        return Array.fromAsync(children, ({ result }) => String(result).trim())
      },
      {},
      ({ data }) => data.padEnd(600),
    )
    await queue.configure({ retention: { completed: { count: 0 } } })
    await job()
    await shop.pass(120_000)
    expect(await queue.counts()).toMatchObject({ completed: 0 })

    await queue.send(id, 'go')

    expect((await job()).result).toEqual(numbers)
  })

  it.each([
    ['goes on with the missing batch', (data: string) => data, { state: 'completed', children: { total: 1_500 } }],
    ['fails if its list has changed', (data: string) => `other ${data}`, { state: 'failed', children: { total: 1_000 } }],
  ])('that was stopped between two batches %s', async (_, change, outcome) => {
    let tries = 0
    const { job } = await startWorkflow((job) => {
      const list = Array.from({ length: 1_500 }, (_, at) => ({
        data: tries === 0 ? String(at) : change(String(at)),
        delay: 9_000,
      }))
      if (++tries === 1) list[1_200]!.delay = NaN
      return job.addChildren('add', list)
    })

    expect(await job()).toMatchObject(outcome)
  })

  it('adds several batches once under names of the greatest length, which differ only at their ends', async () => {
    const list = Array.from({ length: 1_001 }, () => ({ data: 'child', delay: 900_000 }))
    let tries = 0
    const { job } = await startWorkflow(async ({ addChildren }) => {
      for (const end of 'ab') await addChildren(`${'€'.repeat(341)}${end}`, list)
      if (++tries === 1) throw new Error('once more')
    })

    expect(await job()).toMatchObject({ state: 'completed', children: { total: 2_002 } })
  })

  it('fails without adding any if it would have too many', async () => {
    const { job } = await startWorkflow(async ({ addChildren }) => {
      await addChildren('first', childrenOf('a'))
      await addChildren(
        'second',
        Array.from({ length: 200_000 }, () => ({ data: 'x' })),
      ).catch(() => 'caught')
    })

    expect(await job()).toMatchObject({
      state: 'failed',
      children: { total: 1 },
      error: { message: expect.stringContaining('200000') },
    })
  })

  it('stops reading its children when it is interrupted, and reads them all in its next attempt', async () => {
    const errors: unknown[] = []
    const { queue, id, job } = await startWorkflow(
      async ({ addChildren, waitForChildren }) => {
        await addChildren('add', childrenOf('a'))
        const children = await waitForChildren('wait')
        if (errors.length === 0) await queue.requeue(id).then(settled)
        return Array.fromAsync(children).catch((error: unknown) => errors.push(error))
      },
      {},
      () => 'done',
    )

    expect({ result: (await job()).result, errors }).toMatchObject({
      result: [{ result: 'done' }],
      errors: [{ code: 'COPYCAT_ABORTED' }],
    })
  })

  it.each([
    [1, { state: 'failed', error: { code: 'COPYCAT_QUOTA' } }],
    [2, { state: 'completed', children: { total: 1 } }],
  ])('uses one of its %i attempts if the queue has no room for its children', async (attempts, outcome) => {
    const refusals = [new QuotaError('the disks are full')]
    const addChild = (job: Job<string>): Promise<unknown> => {
      for (const refusal of refusals.splice(0)) client.failNext(refusal)
      return job.addChildren('add', childrenOf('a'))
    }
    const { client, job } = await startWorkflow(addChild, { attempts })

    expect(await job()).toMatchObject(outcome)
  })
})

describe('a parent is not stuck if a child', () => {
  it.each<[string, (family: Workflow & { a: number }) => Promise<unknown>, string]>([
    ['is cancelled', ({ queue, a }) => queue.cancel(a), 'cancelled'],
    ['is replaced by its key', ({ queue }) => queue.add('new', { key: 'a', onDuplicate: 'replace' }), 'cancelled'],
    [
      'fails and is removed',
      async ({ queue, a, job }) => {
        await queue.send(a, 'go', 'fail')
        await job()
        expect(await queue.clean({ state: 'failed' })).toBe(1)
      },
      'failed it went wrong',
    ],
  ])('%s', async (_, act, outcome) => {
    const family = await startFamily()

    await act(family)
    await family.queue.send(family.b, 'go', 'B')

    expect((await family.job()).result).toEqual([outcome, 'completed B'])
  })

  it('is replaced before it has started', async () => {
    const { queue, job } = await startWorkflow((job) => fanOut(job, childrenOf('a', { delay: 9_000 })))
    await job()

    const added = await queue.add('new', { key: 'a', onDuplicate: 'replace' })

    expect({ isNew: added.isNew, result: (await job()).result }).toEqual({ isNew: true, result: ['cancelled'] })
  })

  it('has the key of another job, which it may also replace', async () => {
    const children = [...childrenOf('a'), ...childrenOf('b', { onDuplicate: 'replace' })]
    const { queue, job } = await startWorkflow(
      (job) => fanOut(job, children),
      {},
      ({ data }) => data,
    )
    await queue.addBulk([...'ab'].map((key) => ({ data: 'earlier', key, delay: 9_000 })))

    expect((await job()).result).toEqual(['duplicate', 'completed b'])
  })
})

describe('a failed child that is retried', () => {
  const failOnce = (): ((job: Job<string>) => Promise<unknown>) => {
    let tries = 0
    return (job) => (job.data === 'a' && ++tries === 1 ? Promise.reject(new Error('no')) : waitToGo(job))
  }

  it('is awaited again while its parent still waits', async () => {
    const { queue, job } = await startWorkflow((job) => fanOut(job, childrenOf('ab')), {}, failOnce())
    await job()

    await queue.retryAll()
    await queue.send({ key: 'b' }, 'go', 'B')
    expect(await job()).toMatchObject({ children: { failed: 0, unfinished: 1 } })

    await queue.send({ key: 'a' }, 'go', 'A')
    expect((await job()).result).toEqual(['completed A', 'completed B'])
  })

  it('stays failed for a parent that has gone on', async () => {
    const root = async (job: Job<string>) => ({ children: await fanOut(job, childrenOf('a')), go: await waitToGo(job) })
    const { queue, id, job } = await startWorkflow(root, {}, failOnce())
    await job()

    await queue.retry((await queue.list('failed')).jobs[0]!.id)
    await queue.send({ key: 'a' }, 'go', 'A')
    await job()
    await queue.send(id, 'go')

    expect((await job()).result).toEqual({ children: ['failed no'] })
  })
})

describe('the children of a parent', () => {
  it('are cancelled with it, as are theirs, in slices, and also below a failed child', async () => {
    const { shop, queue, id, job } = await startWorkflow(
      (job) => fanOut(job, childrenOf('ab')),
      {},
      async ({ data, addChildren, waitForChildren }) => {
        await addChildren(
          'add',
          Array.from({ length: 600 }, () => ({ data: 'leaf', delay: 9_000 })),
        )
        if (data === 'b') throw new Error('no')
        await waitForChildren('wait')
      },
    )
    await queue.configure({ retention: { completed: { count: Infinity } } })
    await job()

    await queue.cancel(id)
    expect((await queue.counts()).cancelled).toBeLessThanOrEqual(501)

    await shop.pass(10)
    expect(await queue.counts()).toMatchObject({ cancelled: 1_203, failed: 0, delayed: 0, awaitingChildren: 0 })
  })

  it('keep running if it completes', async () => {
    const { queue, job } = await startWorkflow((job) => job.addChildren('add', childrenOf('a')))
    expect(await job()).toMatchObject({ state: 'completed' })

    const { id } = await queue.send({ key: 'a' }, 'go', 'A')

    expect(await job(id)).toMatchObject({ result: 'A' })
  })

  it('keep running if it fails, and its retry gets their results', async () => {
    let tries = 0
    const root = async (job: Job<string>) => {
      if (++tries > 1) return fanOut(job, [])
      await job.addChildren('add', childrenOf('a'))
      throw new Error('no')
    }
    const { queue, id, job } = await startWorkflow(root, { attempts: 1 })
    await job()
    const child = await queue.send({ key: 'a' }, 'go', 'A')
    await job()

    await queue.remove(child.id)
    await queue.retry(id)

    expect((await job()).result).toEqual(['completed A'])
  })
})

describe('a child that could never start', () => {
  const refused = { state: 'failed', error: { message: expect.stringContaining('could never start') } }

  it.each([
    ['has the key of its parent', { key: 'p', onDuplicate: 'replace' }],
    ['is in the ordered group of its parent', { group: 'g' }],
  ] as const)('is refused if it %s', async (_, options) => {
    const children = [...childrenOf('a'), ...childrenOf('b', options)]
    const { queue, job } = await startWorkflow((job) => fanOut(job, children), { key: 'p', group: 'g' })
    await queue.configure({ orderedGroups: true })

    expect(await job()).toMatchObject(refused)
    expect(await queue.get({ key: 'a' })).toBeUndefined()
  })

  it('is refused in the ordered group of its grandparent', async () => {
    const { queue, job } = await startWorkflow(
      (job) => fanOut(job, childrenOf('a', { group: 'other' })),
      { group: 'g' },
      (job) => fanOut(job, childrenOf('b', { group: 'g' })),
    )
    await queue.configure({ orderedGroups: true })

    expect((await job()).result).toEqual([expect.stringContaining('could never start')])
  })

  it('is refused if two parents would wait for each other’s ordered groups', async () => {
    const { queue, job } = await startWorkflow(
      (job) => fanOut(job, childrenOf('a', { group: 'h' })),
      { group: 'g' },
      (job) => (job.data === 'rival' ? fanOut(job, childrenOf('b', { group: 'g' })) : 'done'),
    )
    await queue.configure({ orderedGroups: true })
    const rival = await queue.add('rival', { group: 'h' })

    expect(await job(rival.id)).toMatchObject(refused)
    expect((await job()).result).toEqual(['completed done'])
  })

  it('starts after all if its group became ordered after it was added', async () => {
    const root = async (job: Job<string>) => {
      await job.addChildren('early', childrenOf('a', { group: 'g', delay: 5_000 }))
      await waitToGo(job)
      return fanOut(job, [])
    }
    const { shop, queue, id, job } = await startWorkflow(root, { group: 'g' }, () => 'done')
    await job()

    await queue.configure({ orderedGroups: true })
    await queue.send(id, 'go')
    await shop.pass(7_000)

    expect((await job()).result).toEqual(['completed done'])
  })
})

it('a backlog of over 10,000 parents in an ordered group is no cycle', { tags: 'heavy' }, async () => {
  const addsChild = (job: Job<string>, data: string, group: string) => fanOut(job, [{ data, group }])
  const { queue, job } = await startWorkflow(
    () => Promise.resolve(),
    {},
    (job) => (job.data === 'order' ? addsChild(job, 'entry', 'ledger') : addsChild(job, 'leaf', 'audit')),
  )
  await queue.configure({ orderedGroups: true })
  for (const group of ['ledger', 'audit']) await queue.pause({ group })
  for (let batch = 0; batch < 11; batch++) await queue.addBulk(Array.from({ length: 920 }, () => ({ data: 'order' })))
  while ((await queue.counts()).awaitingChildren < 10_120) await job()

  await queue.resume({ group: 'ledger' })
  await job()

  expect(await queue.counts({ group: 'ledger' })).toMatchObject({ failed: 0, delayed: 1 })
})
