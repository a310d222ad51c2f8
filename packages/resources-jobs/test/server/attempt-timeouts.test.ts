import { dropEvents, reportGap, settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { openShop } from '../shop.ts'

const lockDuration = 30_000

describe('attemptTimeout', () => {
  const attemptTimeout = 10_000
  const options = { attempts: 1, attemptTimeout }

  it.each(['a crash', 'a deploy'])('uses no attempt if it elapses after %s has taken the worker away', async (cause) => {
    const { shop, client, queue, manualWorker } = await openShop()
    const { worker } = await manualWorker()
    const { id } = await queue.add('job', options)

    if (cause === 'a deploy') void worker.close()
    const other = await shop.party()
    await other.manualWorker()
    client.end('expired')
    for (let passed = 0; passed < lockDuration; passed += attemptTimeout) await shop.pass(attemptTimeout)

    expect(await other.queue.get(id)).toMatchObject({ state: 'active', attemptsMade: 1, error: undefined })
  })

  it('fails the attempt if it has elapsed before the crash', async () => {
    const { shop, client, queue, manualWorker } = await openShop()
    await manualWorker()
    const { id } = await queue.add('job', options)
    await shop.pass(attemptTimeout)
    await shop.pass(1)

    client.end('expired')
    await shop.pass(lockDuration)
    const observer = await shop.party()

    expect(await observer.queue.get(id)).toMatchObject({ state: 'failed', error: { name: 'TimeoutError' } })
  })

  it('does not fail a job whose handler was never called', async () => {
    const { shop, client, queue, manualWorker } = await openShop()
    const { runs } = await manualWorker()

    dropEvents(client)
    const { id } = await queue.add('job', options)
    await shop.pass(attemptTimeout)

    reportGap(client)
    await settled()
    await runs[0]?.succeed()

    expect(runs).toHaveLength(1)
    expect(await queue.get(id)).toMatchObject({ state: 'completed', attemptsMade: 1 })
  })

  it('warns if it elapses while the worker fetches a large job, because that can repeat without end', async () => {
    const { shop, queue, manualWorker, warnings } = await openShop()
    const { runs } = await manualWorker()

    const adding = queue.add('large'.repeat(10_000), { attemptTimeout: 5 })
    shop.cluster.advance(5)

    const { id } = await adding
    await settled()

    expect(warnings).toEqual([expect.stringMatching(`^job ${id} in '/jobs' was returned to the queue: its attemptTimeout`)])
    expect(runs.map(({ job }) => job.attempt)).toEqual([1])
  })
})
