import { settled } from '@copycat/resource-manager/test/worlds'
import { TimeoutError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { DistributedJobQueue } from '../../src/index.ts'
import { openShop } from '../shop.ts'

const lockDuration = 30_000
const unknownOutcome = (): TimeoutError => new TimeoutError('the answer was lost', { outcome: 'unknown' })

/** A queue whose only job has started. */
async function withRunningJob() {
  const opened = await openShop()
  const { runs } = await opened.manualWorker()
  const { id } = await opened.queue.add('job')
  await settled()
  return { ...opened, id, run: runs[0]! }
}

it('a job does not start if the transaction that frees its place cancels it', async () => {
  const { copycat, queue, manualWorker } = await openShop()
  await queue.configure({ orderedGroups: true })
  const { runs, started } = await manualWorker(2)
  const [, ship] = await queue.addBulk(['charge', 'ship'].map((data) => ({ data, group: 'order 7' })))
  await settled()

  await copycat.transaction((t) => {
    t.on(queue).complete(runs[0]!.job, 'declined')
    t.on(queue).cancel(ship!.id)
  })
  await settled()

  expect(started()).toEqual(['charge'])
  expect(await queue.get(ship!.id)).toMatchObject({ state: 'cancelled' })
})

describe('Exactly once', () => {
  it('a transaction ends a job with its result and the next jobs, whatever the handler does afterwards', async () => {
    const { shop, copycat, queue, manualWorker } = await openShop()
    const { runs, started } = await manualWorker()
    const { id } = await queue.add('first')
    await settled()

    const { index } = shop.cluster
    await copycat.transaction((t) => {
      t.on(queue).complete(runs[0]!.job, 'result')
      t.on(queue).add('next')
    })
    await settled()
    expect(started()).toEqual(['first'])

    await runs[0]!.fail()
    expect(started()).toEqual(['first', 'next'])
    expect(shop.cluster.index - index).toBe(1)
    expect(await queue.get(id)).toMatchObject({ state: 'completed', result: 'result', error: undefined })
  })

  it.each(['before', 'after'])("a successor that is added %s the completion gets the job's key", async (order) => {
    const { copycat, queue, manualWorker } = await openShop()
    const { runs, started } = await manualWorker()
    await queue.add('first', { key: 'poll' })
    await settled()

    await copycat.transaction((t) => {
      if (order === 'after') t.on(queue).complete(runs[0]!.job)
      t.on(queue).add('withdrawn', { key: 'other' })
      t.on(queue).cancel({ key: 'other' })
      t.on(queue).add('second', { key: 'poll' })
      t.on(queue).add('duplicate', { key: 'poll' })
      if (order === 'before') t.on(queue).complete(runs[0]!.job)
    })
    await runs[0]!.succeed()
    await runs[1]?.succeed()

    expect(started()).toEqual(['first', 'second'])
  })

  it.each([
    { how: 'applied', failure: unknownOutcome(), state: 'completed' },
    { how: 'not applied', failure: new TimeoutError('never sent', { outcome: 'not-applied' }), state: 'retrying' },
  ])('after a transaction with an unknown outcome that was $how, the token decides', async ({ failure, state }) => {
    const { client, copycat, queue, id, run } = await withRunningJob()
    client.failNext(failure)

    const error = await copycat.transaction((t) => t.on(queue).complete(run.job)).catch((thrown: unknown) => thrown)
    await run.fail(error)

    expect(await queue.get(id)).toMatchObject({ state })
  })

  it('an attempt that was replaced neither ends its job nor passes in a transaction', async () => {
    const { shop, copycat, queue, manualWorker } = await openShop()
    const { runs } = await manualWorker(2)
    const { id } = await queue.add('job', { attemptTimeout: 10, backoff: { delay: 0 } })
    await shop.pass(10)

    await shop.pass(lockDuration)
    const old = runs[0]!
    const present = runs[1]!
    expect(present.job.token).toBeGreaterThan(old.job.token)

    const late = copycat.transaction((t) => {
      t.require(old.job)
      t.on(queue).add('never')
    })
    await expect(late).rejects.toMatchObject({ code: 'COPYCAT_LOCK_LOST' })

    await old.succeed('old')
    expect(await queue.counts()).toMatchObject({ active: 1, waiting: 0, completed: 0 })

    await present.succeed('present')
    expect(await queue.result(id)).toBe('present')
  })

  it('a transaction cannot end a job twice', async () => {
    const { copycat, queue, run } = await withRunningJob()

    const twice = copycat.transaction((t) => [1, 2].forEach((result) => t.on(queue).complete(run.job, result)))

    await expect(twice).rejects.toMatchObject({ outcome: 'not-applied' })
  })

  it('a transaction cannot end a job in another queue', async () => {
    const { copycat, run } = await withRunningJob()
    const other = await copycat.create('/other', DistributedJobQueue<string>)

    const completing = copycat.transaction((t) => t.on(other).complete(run.job))

    await expect(completing).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })

  it('a transaction cannot end a job after a cancel', async () => {
    const { copycat, queue, id, run } = await withRunningJob()
    await copycat.transaction((t) => t.on(queue).cancel(id))

    const completing = copycat.transaction((t) => t.on(queue).complete(run.job))

    await expect(completing).rejects.toMatchObject({ code: 'COPYCAT_LOCK_LOST' })
  })
})

it('a transaction retries and removes jobs', async () => {
  const { copycat, queue, manualWorker } = await openShop()
  const [one, other] = await queue.addBulk([...'ab'].map((data) => ({ data, attempts: 1 })))
  const { runs } = await manualWorker(2)
  for (const run of [...runs]) await run.fail()

  await copycat.transaction((t) => [t.on(queue).retry(one!.id), t.on(queue).remove(other!.id)])

  expect(await queue.counts()).toMatchObject({ active: 1, failed: 0 })
})
