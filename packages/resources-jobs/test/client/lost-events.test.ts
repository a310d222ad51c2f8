import { QuotaError, SessionExpiredError } from '@copycat/protocol'
import { dropEvents, reportGap, settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { openShop } from '../shop.ts'

describe('Lost events, new session', () => {
  it('an idle worker is no longer open when its client is lost', async () => {
    const { client, manualWorker } = await openShop()
    const { worker } = await manualWorker()

    client.end('expired', true)
    expect(worker.isOpen).toBe(true)

    client.recover()
    await settled()
    client.end('expired')
    expect(worker.isOpen).toBe(false)

    await worker.close()
  })

  it('after lost events, the worker asks for the jobs that it should have, and hears of a cancel', async () => {
    const { client, queue, manualWorker } = await openShop()
    const { runs, started } = await manualWorker(3)
    const { id } = await queue.add('heard')
    await settled()

    dropEvents(client)
    await queue.add('missed')
    await queue.cancel(id)
    client.failNext(new QuotaError('too many results are kept'))
    reportGap(client)
    await settled()

    expect(started()).toEqual(['heard', 'missed'])

    const stopped = runs.filter(({ job }) => job.signal.aborted).map(({ job }) => job.data)
    expect(stopped).toEqual(['heard'])
  })

  it.each(['lost events', 'a new session'])('result goes on after %s', async (what) => {
    const { shop, client, queue } = await openShop()
    const { id } = await queue.add('job')
    const result = queue.result(id)
    await settled()

    if (what === 'lost events') dropEvents(client)
    else client.end('expired', true)

    const consumer = await shop.party()
    await consumer.queue.work(() => 'result')
    await settled()
    if (what === 'lost events') reportGap(client)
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
    const { id } = await queue.add('job')
    const result = queue.result(id)
    await settled()

    client.end('expired')

    await expect(result).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })
  })
})
