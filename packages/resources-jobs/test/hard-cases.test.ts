import { QuotaError, SessionExpiredError } from '@copycat/protocol'
import { TimeoutError } from '@copycat/utils'
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { DistributedJobQueue } from '../src/index.ts'
import { openShop } from './shop.ts'

const unknownOutcome = (): TimeoutError => new TimeoutError('the answer was lost', { outcome: 'unknown' })

describe('Exactly once', () => {
  it('a transaction ends a job with its result and the next jobs, whatever the handler does afterwards', async () => {
    const { shop, copycat, queue, hand } = await openShop()
    const { runs, started } = await hand()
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

  it.each(['applied', 'not applied'])(
    'after a transaction with an unknown outcome that was %s, the token decides',
    async (how) => {
      const { client, copycat, queue, hand } = await openShop()
      const { runs } = await hand()
      const { id } = await queue.add('job')
      await settled()

      client.failNext(how === 'applied' ? unknownOutcome() : new TimeoutError('never sent', { outcome: 'not-applied' }))
      await runs[0]!.fail(await copycat.transaction((t) => t.on(queue).complete(runs[0]!.job)).catch((error: unknown) => error))

      expect(await queue.get(id)).toMatchObject({ state: how === 'applied' ? 'completed' : 'retrying' })
    },
  )

  it('an attempt that was replaced neither ends its job nor passes in a transaction (Z17)', async () => {
    const { shop, copycat, queue, hand } = await openShop()
    const { runs } = await hand(2)
    const { id } = await queue.add('job', { attemptTimeout: 10, backoff: { delay: 0 } })
    await shop.pass(10)

    await shop.pass(30_000)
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

  it('a transaction cannot end a job twice, in another queue, or after a cancel', async () => {
    const { copycat, queue, hand } = await openShop()
    const other = await copycat.create('/other', DistributedJobQueue<string>)
    const { runs } = await hand()

    await queue.add('job')
    await settled()

    const { job } = runs[0]!
    const twice = copycat.transaction((t) => [1, 2].forEach((result) => t.on(queue).complete(job, result)))
    await expect(twice).rejects.toMatchObject({ outcome: 'not-applied' })
    await expect(copycat.transaction((t) => t.on(other).complete(job))).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })

    await copycat.transaction((t) => t.on(queue).cancel(job.id))
    await expect(copycat.transaction((t) => t.on(queue).complete(job))).rejects.toMatchObject({ code: 'COPYCAT_LOCK_LOST' })
  })
})

describe('Jitter', () => {
  it('is equal on all members, and different for each job', async () => {
    const pauses = async (): Promise<number[]> => {
      const { shop, queue } = await openShop()
      await queue.addBulk(Array.from({ length: 100 }, () => ({ data: 'job', backoff: { delay: 1_000_000 } })))
      await queue.work(() => Promise.reject(new Error('no')))
      await settled()
      return (await queue.list('retrying')).jobs.map(({ dueAt }) => dueAt! - shop.cluster.timeOfDay)
    }

    const one = await pauses()

    expect(await pauses()).toEqual(one)
    expect(new Set(one).size).toBe(100)
    expect([Math.min(...one), Math.max(...one)].map((pause) => Math.ceil(pause / 50_000))).toEqual([11, 20])
  })
})

describe('A job that kills its process', () => {
  it('jobs that are lost with their worker run again, and only the guilty one fails (Z18)', async () => {
    const { shop, queue } = await openShop()
    const names = ['guilty', ...Array.from({ length: 9 }, (_, n) => `innocent ${n}`)]

    await queue.addBulk(names.map((data) => ({ data, attempts: 1 })))
    let crashes = 0
    while ((await queue.counts()).failed === 0 && crashes < 20) {
      const party = await shop.party()
      const { runs } = await party.hand(10)
      const isGuiltyRunning = (): boolean => runs.some(({ job }) => job.data === 'guilty')

      // Innocent jobs take five seconds, and the guilty one kills its process at once.
      for (let ended = 0; !isGuiltyRunning(); await shop.pass(5_000)) {
        while (ended < runs.length) await runs[ended++]!.succeed()
        if ((await queue.counts()).completed === 9) await shop.pass(3_600_000)
      }

      party.client.end('expired')
      crashes += 1
      await shop.pass(30_000)
    }

    expect(crashes).toBe(10)
    expect((await queue.list('failed')).jobs).toMatchObject([{ data: 'guilty' }])
    expect((await queue.list('completed')).jobs.map(({ attemptsMade }) => attemptsMade)).toEqual(Array<number>(9).fill(1))
  })
})

describe('Large data', () => {
  it('is not in the events: the worker reads it', { tags: 'heavy' }, async () => {
    const { client, queue, hand } = await openShop()
    let eventBytes = 0
    client.onEvent(({ length }) => void (eventBytes += length))
    const { started } = await hand(10)
    const data = Array.from({ length: 10 }, (_, n) => String(n).repeat(2 ** 20))

    for (const each of data) await queue.add(each)
    await settled()

    expect(started().every((each, n) => each === data[n]) && started().length).toBe(10)
    expect(eventBytes).toBeLessThan(1_000)
    expect((await queue.list('active')).jobs).toHaveLength(1)
  })
})

describe('add with an unknown outcome', () => {
  it('is repeated with the same key and a keyTtl, and adds nothing although the job has ended', async () => {
    const { shop, client, queue } = await openShop()
    let runs = 0

    const consumer = await shop.party()
    await consumer.queue.work(() => void (runs += 1))
    await queue.configure({ retention: { completed: { count: 0 } } })

    const options = { key: 'order 17', keyTtl: 60_000 }
    client.failNext(unknownOutcome())
    await expect(queue.add('job', options)).rejects.toMatchObject({ outcome: 'unknown' })

    await shop.pass(59_000)
    await queue.clean({ state: 'completed' })
    expect(await queue.add('job', options)).toMatchObject({ isNew: false })

    await settled()
    expect(runs).toBe(1)
  })
})

describe('Lost events, new session', () => {
  it('an idle worker is no longer open when its client is lost', async () => {
    const { client, hand } = await openShop()
    const { worker } = await hand()

    client.end('expired', true)
    expect(worker.isOpen).toBe(true)

    client.recover()
    await settled()
    client.end('expired')
    expect(worker.isOpen).toBe(false)

    await worker.close()
  })

  it('after lost events, the worker asks for the jobs that it should have, and hears of a cancel', async () => {
    const { client, queue, hand } = await openShop()
    const { runs, started } = await hand(3)
    const { id } = await queue.add('heard')
    await settled()

    client.miss(true)
    await queue.add('missed')
    await queue.cancel(id)
    client.failNext(new QuotaError('too many results are kept'))
    client.miss(false)
    await settled()

    expect(started()).toEqual(['heard', 'missed'])
    expect(runs.map(({ job }) => job.signal.aborted)).toEqual([true, false])
  })

  it.each(['lost events', 'a new session'])('result goes on after %s', async (what) => {
    const { shop, client, queue } = await openShop()
    const result = queue.result((await queue.add('job')).id)
    await settled()

    if (what === 'lost events') client.miss(true)
    else client.end('expired', true)

    const consumer = await shop.party()
    await consumer.queue.work(() => 'result')
    await settled()
    if (what === 'lost events') client.miss(false)
    else client.recover()

    expect(await result).toBe('result')
  })

  it.each(['its request', 'its question after the end of the lease'])(
    'result goes on when the session ends before %s is answered',
    async (what) => {
      const { client, queue } = await openShop()
      const { id } = await queue.add('job')
      const expired = new SessionExpiredError('the session has ended', { outcome: 'unknown' })

      if (what === 'its request') client.failNext(expired)
      const result = queue.result(id).catch((error: unknown) => error)
      await settled()

      if (what !== 'its request') client.failNext(expired)
      client.suspend()
      await settled()

      client.end('expired', true)
      client.recover()
      await queue.work(() => 'result')

      expect(await result).toBe('result')
    },
  )

  it('result fails when the client is lost', async () => {
    const { client, queue } = await openShop()
    const result = queue.result((await queue.add('job')).id)
    await settled()

    client.end('expired')

    await expect(result).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })
  })
})

describe('The end of a session hands its jobs out', () => {
  it('never to a worker of the same session, even if that takes several steps', { tags: 'heavy' }, async () => {
    const { shop, client, queue, hand } = await openShop()

    await queue.addBulk(Array.from({ length: 900 }, (_, n) => ({ data: String(n) })))
    await hand(900)
    await shop.pass(5)
    await hand(900)

    const other = await shop.party()
    const { runs, started } = await other.hand(1_000)
    client.end('expired')
    await shop.pass(30_000)
    await shop.pass(5)

    // After a second stall, the jobs would be delayed.
    expect(started()).toEqual(Array.from({ length: 900 }, (_, n) => String(n)))
    expect(runs.every(({ job }) => job.attempt === 1)).toBe(true)
    expect(await other.queue.counts()).toMatchObject({ active: 900, workers: 1 })
  })
})

describe('Full disks and memory', () => {
  it.each([
    ['a quota refuses its result', 'small', 'the disks are full'],
    ['its result is above 64 KiB', 'x'.repeat(65_537), 'the limit is 65536'],
  ])('a job is done without its result if %s', async (_, result, reason) => {
    const { client, queue, hand, warnings } = await openShop()
    const { runs } = await hand()
    const { id } = await queue.add('job')
    await settled()

    client.failNext(new QuotaError('the disks are full'))
    await runs[0]!.succeed(result)

    expect(await queue.get(id)).toMatchObject({ state: 'completed', result: undefined })
    await expect(queue.result(id)).rejects.toThrow(reason)
    expect(warnings).toEqual([expect.stringMatching(`its result was lost.*${reason}`)])
  })

  it('a transaction refuses a result above 64 KiB, and error texts are cut at 4 KiB', async () => {
    const { copycat, queue, hand } = await openShop()
    const { runs } = await hand()
    const { id } = await queue.add('job')
    await settled()

    const finishing = copycat.transaction((t) => t.on(queue).complete(runs[0]!.job, 'x'.repeat(65_537)))
    await expect(finishing).rejects.toMatchObject({ code: 'COPYCAT_TOO_LARGE' })

    await runs[0]!.fail('€'.repeat(2_000))
    expect((await queue.get(id))!.error?.message).toMatch(/^€{1000,1365}…$/)
  })
})
