// @module-tag lengthy
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { openShop, problemsOf, type Run, type Shop } from '../shop.ts'

const lockDuration = 30_000
const hour = 3_600_000

describe('interrupted jobs', () => {
  const hour = 3_600_000

  /** Starts a process when all delays are over, and lets it crash. @param before runs while its handlers do. */
  async function crash(shop: Shop, concurrency: number = 1, before?: (runs: Run[]) => unknown): Promise<void> {
    await shop.pass(hour)
    const party = await shop.party()
    const { runs } = await party.manualWorker(concurrency)
    await before?.(runs)
    party.client.end('expired')
    await shop.pass(lockDuration)
  }

  async function drain(shop: Shop): Promise<void> {
    await shop.pass(hour)
    const consumer = await shop.party()
    const { worker, runs } = await consumer.manualWorker()
    void worker.close({ timeout: 0 })
    await shop.pass(0)
    await runs[0]!.fail()
  }

  it('fail after ten crashes, which use no attempt, and can be retried', async () => {
    const { shop, queue } = await openShop()
    const { id } = await queue.add('poison', { attempts: 1 })

    for (let n = 0; n < 9; n++) await crash(shop)
    expect(await queue.get(id)).toMatchObject({ state: 'retrying', attemptsMade: 0, interruptions: 9 })

    await crash(shop)
    expect(await queue.get(id)).toMatchObject({ state: 'failed', interruptions: 10, error: { name: 'StalledError' } })

    await queue.retry(id)
    expect(await queue.get(id)).toMatchObject({ state: 'waiting', interruptions: 0 })
  })

  it('wait a random time from the second interruption on, whose bound doubles up to an hour', { tags: 'heavy' }, async () => {
    const { shop, queue } = await openShop()
    await queue.addBulk(Array.from({ length: 100 }, () => ({ data: 'job', backoff: { delay: 0 }, maxInterruptions: Infinity })))

    await crash(shop, 100)

    expect(await queue.counts()).toMatchObject({ waiting: 100 })

    for (const boundInSeconds of [30, 60, 120, 240, 480, 960, 1_920, 3_600, 3_600]) {
      await crash(shop, 100)

      const { jobs } = await queue.list('retrying')
      const shares = jobs.map(({ dueAt, since }) => (dueAt! - since) / boundInSeconds / 1_000)
      expect(Math.min(...shares)).toBeGreaterThanOrEqual(0)
      expect(Math.min(...shares)).toBeLessThan(0.1)
      expect(Math.max(...shares)).toBeGreaterThan(0.9)
      expect(Math.max(...shares)).toBeLessThanOrEqual(1)
    }
  })

  it('run side by side again after two outages', async () => {
    const { shop, queue, manualWorker } = await openShop()
    await queue.addBulk(Array.from({ length: 20 }, () => ({ data: 'job' })))

    for (let n = 0; n < 2; n++) await crash(shop, 20)
    const { runs } = await manualWorker(20)
    const longestDelay = 30_000
    await shop.pass(longestDelay)

    expect(runs).toHaveLength(20)
  })

  it('count a crash only against the one that started last, in whichever order they are reported', async () => {
    const { shop, client, queue, manualWorker } = await openShop()
    await queue.addBulk([...'abc'].map((data) => ({ data, maxInterruptions: 2 })))
    await crash(shop, 3)

    const { runs } = await manualWorker(4)
    await queue.add('never interrupted')
    await queue.pause()
    client.end('expired', true)
    await shop.pass(0.75 * lockDuration)

    client.recover()
    for (const run of [...runs].reverse()) await run.fail()

    expect(await queue.list('failed')).toMatchObject({ jobs: [{ data: 'c' }] })
  })

  function snooze(run: Run): Promise<void> {
    expect(() => run.job.snooze(0)).toThrow()
    return run.fail()
  }

  it.each<[string, (run: Run) => unknown]>([
    ['stores a step', ({ job }) => job.step('first half', () => {})],
    ['fails', (run) => run.fail()],
    ['snoozes', snooze],
  ])('start counting anew when one %s', async (_, progress) => {
    const { shop, queue } = await openShop()
    const { id } = await queue.add('job', { maxInterruptions: 2, backoff: { delay: 0 } })

    await crash(shop)
    await crash(shop, 1, (runs) => progress(runs[0]!))

    expect(await queue.get(id)).toMatchObject({ state: 'waiting', interruptions: 1 })
  })

  it('do not include one that an operator has requeued, even if its worker has crashed', async () => {
    const { shop, queue } = await openShop()
    const { id } = await queue.add('job', { maxInterruptions: 1 })

    await crash(shop, 1, () => queue.requeue(id))

    expect(await queue.get(id)).toMatchObject({ state: 'waiting', interruptions: 0 })
  })

  it('never fail by drains, let other jobs pass, and are reported from the tenth time on', async () => {
    const { shop, queue, manualWorker } = await openShop()
    const { id } = await queue.add('poison', { name: 'import', maxInterruptions: 1 })

    for (let n = 0; n < 9; n++) await drain(shop)
    expect(problemsOf(shop)).toEqual([])

    await drain(shop)
    await queue.add('harmless')
    const { started } = await manualWorker()
    expect(started()).toEqual(['harmless'])
    expect(problemsOf(shop)).toEqual([expect.stringMatching(`job ${id} .import. has been interrupted 10 times.*into steps`)])

    await queue.cancel(id)
    expect(problemsOf(shop)).toEqual([])
  })

  it('keep their delay when their schedule skips an occurrence', async () => {
    const { shop, queue } = await openShop()
    await queue.schedule('often', { every: 1_000 }, 'poison')
    for (let n = 0; n < 9; n++) await drain(shop)
    const { jobs } = await queue.list('retrying')
    const { id, dueAt } = jobs[0]!

    await shop.pass(dueAt! - shop.cluster.timeOfDay - 1)

    expect(await queue.get(id)).toMatchObject({ state: 'retrying' })
  })
})

describe('a disconnected worker', () => {
  it('keeps its jobs, and gets no new ones until it is back, also after a snapshot', async () => {
    const { shop, client, queue, manualWorker } = await openShop()
    const { cluster } = shop
    const setConnected = (isConnected: boolean): void =>
      cluster.runtime.connectionChanged!(client.sessionId, isConnected, { index: ++cluster.index, time: cluster.time })
    const { runs, started } = await manualWorker(5)
    await queue.add('before')

    setConnected(false)
    await shop.pass(2 * lockDuration)

    await queue.add('during')
    await settled()
    expect(started()).toEqual(['before'])
    expect(runs[0]!.job.signal.aborted).toBe(false)

    setConnected(true)
    await queue.counts()
    await settled()
    expect(started()).toEqual(['before', 'during'])
  })
})

describe('A job that kills its process', () => {
  it('jobs that are lost with their worker run again, and only the guilty one fails', async () => {
    const { shop, queue } = await openShop()
    const innocent = Array.from({ length: 9 }, (_, n) => `innocent ${n}`)
    await queue.addBulk(['guilty', ...innocent].map((data) => ({ data, attempts: 1 })))

    // Innocent jobs take five seconds, and the guilty one kills its process at once.
    const workUntilCrash = async (): Promise<void> => {
      const party = await shop.party()
      const { runs } = await party.manualWorker(10)
      const isGuiltyRunning = (): boolean => runs.some(({ job }) => job.data === 'guilty')

      let ended = 0
      while (!isGuiltyRunning()) {
        for (; ended < runs.length; ended++) await runs[ended]!.succeed()

        const { completed } = await queue.counts()
        if (completed === innocent.length) await shop.pass(hour)
        await shop.pass(5_000)
      }

      party.client.end('expired')
    }

    for (let crashes = 0; crashes < 10; crashes++) {
      expect(await queue.counts()).toMatchObject({ failed: 0 })

      await workUntilCrash()
      await shop.pass(lockDuration)
    }

    expect(await queue.list('failed')).toMatchObject({ jobs: [{ data: 'guilty' }] })
    expect(await queue.list('completed')).toMatchObject({ jobs: innocent.map(() => ({ attemptsMade: 1 })) })
  })
})

describe('The end of a session hands its jobs out', () => {
  it('never to a worker of the same session, even if that takes several steps', { tags: 'heavy' }, async () => {
    const { shop, client, queue, manualWorker } = await openShop()
    const jobs = 900
    await queue.addBulk(Array.from({ length: jobs }, (_, n) => ({ data: String(n) })))
    await manualWorker(jobs)
    await shop.pass(5)
    await manualWorker(jobs)
    const other = await shop.party()
    const { runs, started } = await other.manualWorker(1_000)

    client.end('expired')
    await shop.pass(lockDuration)
    await shop.pass(5)

    // After a second stall, the jobs would be delayed.
    expect(started()).toEqual(Array.from({ length: jobs }, (_, n) => String(n)))
    expect(runs.every(({ job }) => job.attempt === 1)).toBe(true)
    expect(await other.queue.counts()).toMatchObject({ active: jobs, workers: 1 })
  })
})
