// @module-tag lengthy
import { inspect } from 'node:util'
import { QuotaError } from '@copycat/protocol'
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { type FinishedChild, type Job, JobNotFoundError, UnrecoverableError } from '../../src/index.ts'
import { openShop } from '../shop.ts'
import { startWorkflow, waitToGo } from '../workflow.ts'

/** A parent with one child, whose handler the test ends. */
async function withRunningChild() {
  const opened = await openShop()
  const { runs } = await opened.manualWorker(2)
  await opened.queue.add('parent')
  await settled()
  await runs[0]!.job.addChildren('add', [{ data: 'child' }])
  await settled()

  const outcome = async (): Promise<FinishedChild<unknown>> =>
    (await Array.fromAsync(await runs[0]!.job.waitForChildren('wait')))[0]!
  return { ...opened, child: runs[1]!, outcome }
}

describe('the result of a child', () => {
  it.each([false, true])('is kept over quota if it is small (the reserve is used up: %s)', async (isRefused) => {
    const { shop, client, child, outcome } = await withRunningChild()
    shop.cluster.isOverQuota = true
    if (isRefused) client.failNext(new QuotaError('the queue is full'))

    await child.succeed('x'.repeat(250))

    expect(await outcome()).toMatchObject({ result: 'x'.repeat(250), error: undefined })
  })

  it.each([
    ['is larger, over quota', 'x'.repeat(257)],
    ['cannot be encoded', Symbol('result')],
  ])('throws when it is read if it %s, but the child can be logged', async (_, result) => {
    const { shop, child, outcome } = await withRunningChild()
    shop.cluster.isOverQuota = true

    await child.succeed(result)

    const finished = await outcome()
    expect(() => finished.result).toThrow(JobNotFoundError)
    expect({ ...finished }).toMatchObject({ state: 'completed', error: { name: expect.any(String) } })
    for (const text of [inspect(finished), JSON.stringify(finished)]) expect(text).toContain('completed')
  })
})

describe('a wait with a timeout', () => {
  const children = [...'abc'].map((data) => ({ data, key: data, attempts: 1 }))
  const look = async (job: Job<string>, step: string, timeout?: number): Promise<string> => {
    const seen = await job.waitForChildren(step, { timeout })
    return `${seen.unfinished} of ${seen.total}: ${(await Array.fromAsync(seen, ({ state }) => state)).join(' ')}`
  }

  it('shows the children as they were in every replay, and the next wait covers them again', async () => {
    const { shop, queue, job } = await startWorkflow(async (job) => {
      await job.addChildren('add', children)
      return [
        await look(job, 'first', 5_000),
        await look(job, 'second', 5_000),
        await look(job, 'third'),
        await look(job, 'none', 0),
      ]
    })
    await job()

    for (const key of 'abc') {
      await queue.send({ key }, 'go', key === 'b' ? 'fail' : key)
      await shop.pass(4_900)
      expect((await job()).state).toBe(key === 'c' ? 'completed' : 'delayed')
      await shop.pass(100)
      await job()
    }

    expect((await job()).result).toEqual([
      '2 of 3: completed unfinished unfinished',
      '1 of 3: completed failed unfinished',
      '0 of 3: completed failed completed',
      '0 of 0: ',
    ])
  })

  it('begins anew if the parent has failed and a child is retried', async () => {
    let isBroken = true
    const { shop, queue, job } = await startWorkflow(
      async (job) => {
        await job.addChildren('add', children.slice(0, 2))
        const seen = await look(job, 'wait', 5_000)
        if (seen.includes('failed')) throw new UnrecoverableError()
        return seen
      },
      {},
      (job) => (job.data === 'b' ? waitToGo(job) : isBroken && Promise.reject(new Error('no'))),
    )
    await job()
    await shop.pass(5_000)
    await job()
    isBroken = false

    expect(await queue.retryAll()).toBe(2)
    expect(await job()).toMatchObject({ state: 'delayed' })
    await shop.pass(5_000)

    expect((await job()).result).toBe('1 of 2: completed unfinished')
  })

  it('is refused before revision 4', async () => {
    const { queue, manualWorker } = await openShop(3)
    const { runs } = await manualWorker()
    await queue.add('parent')
    await settled()

    await expect(runs[0]!.job.waitForChildren('wait', { timeout: 5 })).rejects.toMatchObject({
      code: 'COPYCAT_UNKNOWN_OPERATION',
    })
  })
})

describe('children', () => {
  const options = [{}, { group: null, priority: 0 }, { group: 'h', priority: -1 }]

  it.each([
    [false, ['g 7', 'undefined 0', 'h -1']],
    [true, ['undefined 7', 'undefined 0', 'h -1']],
  ])('inherit what they leave out (ordered groups: %s)', async (orderedGroups, expected) => {
    const { queue, job } = await startWorkflow(
      async (job) => {
        await job.addChildren(
          'add',
          options.map((each) => ({ data: 'child', ...each })),
        )
        return Array.fromAsync(await job.waitForChildren('wait'), ({ result }) => result)
      },
      { group: 'g', priority: 7 },
      ({ group, priority }) => `${group} ${priority}`,
    )
    await queue.configure({ orderedGroups })

    expect((await job()).result).toEqual(expected)
  })

  it('start although their parent holds the only slot of the group while it awaits their result', async () => {
    const { queue } = await openShop()
    await queue.configure({ groupConcurrency: 1 })
    const handle = async (job: Job<string>): Promise<unknown> => {
      if (job.data === 'child') return 'done'
      await job.addChildren('add', [{ data: 'child', key: 'child', keyTtl: 9_000 }])
      return queue.result({ key: 'child' })
    }
    await queue.work(handle, { concurrency: 2 })

    const { id } = await queue.add('parent', { group: 'g' })
    await settled()

    expect(await queue.get(id)).toMatchObject({ result: 'done' })
    expect(await queue.counts({ group: 'g' })).toMatchObject({ waiting: 0, completed: 1 })
  })

  it('start if their group becomes ordered, and their parent then waits for a message', async () => {
    const { shop, queue, id, job } = await startWorkflow(
      async (job) => {
        await job.addChildren('add', [{ data: 'child', delay: 5_000 }])
        await job.sleep('pause', 1_000)
        return waitToGo(job)
      },
      { group: 'g' },
      () => queue.send(id, 'go', 'from the child'),
    )
    await job()

    await queue.configure({ orderedGroups: true })
    for (const millis of [1_000, 4_000]) await shop.pass(millis)

    expect((await job()).result).toBe('from the child')
  })

  it('end their workflow before those of a later one begin', async () => {
    const handle = async (job: Job<string>): Promise<void> => {
      if (job.data === 'leaf') return
      await job.addChildren('add', [{ data: 'leaf' }])
      await job.waitForChildren('wait')
    }
    const { queue, job, calls } = await startWorkflow(handle, {}, handle)
    await queue.add('later')

    await job()

    expect(calls).toEqual(['root', 'later', 'leaf', 'root', 'leaf', 'later'])
  })
})
