import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { StepCache } from '../../src/client/step-cache.ts'
import { type Job, type JobHandler, UnrecoverableError } from '../../src/index.ts'
import { StepTable } from '../../src/server/jobs/step-table.ts'
import { startWorkflow } from '../workflow.ts'

/** Too many steps for an event. Each returns what `value` gives. */
async function manySteps(job: Job<string>, value: () => unknown = () => 'value'): Promise<unknown[]> {
  const values: unknown[] = []
  for (let number = 0; number < 20; number++) values.push(await job.step(`step ${number}`, value))
  return values
}

/** A workflow, and for each wake-up how many steps the queue has sent. */
async function watch(root: JobHandler<string, unknown>, other?: JobHandler<string, unknown>) {
  const spy = vi.spyOn(StepTable.prototype, 'pageOf')
  onTestFinished(() => spy.mockRestore())
  const workflow = await startWorkflow(root, {}, other)
  await workflow.job()

  async function wake(): Promise<number> {
    spy.mockClear()
    await workflow.queue.send(workflow.id, 'go')
    await workflow.shop.pass(1)
    return spy.mock.results.reduce((sum, { value }) => sum + (value as unknown[]).length, 0)
  }
  return { ...workflow, wake }
}

async function waitForEver(job: Job<string>): Promise<never> {
  await manySteps(job)
  for (let turn = 0; ; turn++) await job.waitForMessage(`wait ${turn}`, 'go')
}

describe('a worker that gets a long workflow again', () => {
  it('is sent only the steps that it has not read, also by a member that has restarted', async () => {
    const { wake } = await watch(waitForEver)

    expect([await wake(), await wake(), await wake()]).toEqual([20, 1, 1])
  })

  it('is sent those that another worker has stored meanwhile', async () => {
    const { shop, wake, job } = await watch(waitForEver)
    await wake()
    const other = await shop.party()
    const worker = await other.queue.work(waitForEver)

    const sent = [await wake(), await wake(), await wake(), await wake()]
    await worker.close()
    await wake()

    // The workers take turns.
    expect(sent).toEqual([1, 22, 2, 2])
    expect((await job()).waitsFor?.step).toBe('wait 6')
  })

  it('reads them all in a new session, because the cluster may have gone back to a backup', async () => {
    const { client, wake } = await watch(waitForEver)
    await wake()

    client.end('expired', true)
    client.recover()
    await settled()

    expect([await wake(), await wake()]).toEqual([21, 1])
  })

  it('replays nothing of the run before a restart', async () => {
    let run = 1
    const { wake, job } = await watch(async (each) => {
      const values = await manySteps(each, () => run)
      await each.waitForMessage('wait', 'go')
      return run++ === 1 ? each.restart('root') : new Set(values)
    })

    await wake()
    await wake()

    expect((await job()).result).toEqual(new Set([2]))
  })

  it('replays nothing that a retry from a step has forgotten, although it has missed the failure', async () => {
    let run = 1
    const root = async (each: Job<string>, fails: boolean = false) => {
      const values = await manySteps(each, () => run)
      if (fails) throw new UnrecoverableError('no')
      return run === 1 ? each.snooze(60_000) : each.sleep('nap', 60_000).then(() => new Set(values))
    }
    const { shop, queue, id, job } = await startWorkflow((each) => root(each))
    await job()
    await queue.promote(id)
    await job()

    // Workers take turns, so the other one gets the next attempt.
    const other = await (await shop.party()).queue.work((each) => root(each, true))
    while ((await job()).state !== 'failed') await queue.promote(id)
    await other.close()
    run = 2
    await queue.retry(id, { from: 'step 10' })
    await job()
    await queue.promote(id)

    expect((await job()).result).toEqual(new Set([1, 2]))
  })
})

describe('the cache of steps', () => {
  const read = (...names: string[]) => ({
    session: 1,
    edition: 0,
    steps: names.map((name) => ({ name, value: 'x'.repeat(10_000), next: name === 'unfollowed' ? name : '' })),
  })

  it('drops the jobs that were read longest ago to stay within its bytes', () => {
    const cache = new StepCache(35_000)

    for (const id of [1, 2, 3, 1, 4]) cache.set(id, read('a'))

    expect([1, 2, 3, 4].filter((id) => cache.get(id, 1) !== undefined)).toEqual([1, 3, 4])
  })

  it('ends before an error that the queue may still replace', () => {
    const cache = new StepCache()

    cache.set(1, read('a', 'unfollowed', 'b'))

    expect(cache.get(1, 1)?.steps).toMatchObject([{ name: 'a' }])
  })
})
