import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { openShop } from '../shop.ts'
import { day, startWorkflow } from '../workflow.ts'

const ignore = () => undefined

describe('steps that run side by side', () => {
  /** Each step is a name, its duration, and whether it fails. */
  it.each<[string, [string, number, boolean][]]>([
    [
      'first',
      [
        ['a', 10, true],
        ['b', 20, false],
        ['c', 30, false],
      ],
    ],
    [
      'in between',
      [
        ['a', 30, false],
        ['b', 20, true],
        ['c', 10, false],
      ],
    ],
    [
      'last',
      [
        ['a', 30, true],
        ['b', 10, false],
      ],
    ],
    [
      'twice in a row',
      [
        ['a', 40, false],
        ['b', 30, true],
        ['c', 20, true],
        ['d', 10, false],
      ],
    ],
    [
      'first and last',
      [
        ['a', 30, true],
        ['b', 20, false],
        ['c', 10, true],
      ],
    ],
  ])('settle in the same order in a replay, also with a failure that comes %s', async (_, steps) => {
    const orders: string[][] = []
    const { shop, queue, job } = await startWorkflow(async ({ step, sleep }) => {
      const order: string[] = []
      const run = async ([name, millis, fails]: (typeof steps)[number]) => {
        const work = async () => {
          await new Promise<void>((resolve) => queue['~context'].after(millis, resolve))
          if (fails) throw new Error('declined')
        }
        await step(name, work).catch(ignore)
        order.push(name)
      }

      await Promise.all(steps.map(run))
      orders.push(order)
      await sleep('nap', day)
    })
    await job()

    for (let millis = 0; millis < 50; millis += 5) await shop.pass(5).then(settled)
    await job()
    await shop.pass(2 * day)

    const expected = steps.toSorted(([, a], [, b]) => a - b).map(([name]) => name)
    expect({ state: (await job()).state, orders }).toEqual({ state: 'completed', orders: [expected, expected] })
  })

  it.each([
    [3, 0, 'abc'],
    [3, 20, 'abc'],
    [4, 0, 'cba'],
    [4, 20, 'cba'],
  ])('keep one order in all replays of a job that began at revision %i with %i steps', async (revision, count, expected) => {
    const { shop, queue } = await openShop(revision)
    const delay = (millis: number) => new Promise<void>((resolve) => queue['~context'].after(millis, resolve))
    const orders: string[] = []
    await queue.work(async ({ step, sleep }) => {
      for (let number = 0; number < count; number++) await step(`step ${number}`, ignore)

      let order = ''
      const work = (name: string, millis: number) =>
        delay(millis).then(() => (name === 'b' ? Promise.reject(new Error('declined')) : undefined))
      const run = ([name, millis]: [string, number]) => step(name, () => work(name, millis)).finally(() => (order += name))
      await Promise.allSettled(Object.entries({ a: 30, b: 20, c: 10 }).map(run))

      await sleep('first night', day)
      orders.push(order)
      await sleep('second night', day)
    })
    await queue.add('root')

    for (const millis of [0, 0, 10, 10, 10, 10, day + 1_000, 10]) await shop.pass(millis).then(settled)
    shop.cluster.activate(4)
    for (const millis of [day + 1_000, 10]) await shop.pass(millis).then(settled)

    expect(orders).toEqual([expected, expected])
  })

  it('start at their calls in a retry too, and let the losers of a race go on after the handler has ended', async () => {
    const { shop, queue } = await openShop()
    const delay = (millis: number) => new Promise<void>((resolve) => queue['~context'].after(millis, resolve))
    const places: string[] = []
    let attempts = 0
    await queue.work(async ({ step }) => {
      let place = 'at its call'
      const slow = () => {
        places.push(place)
        return delay(10).then(() => Promise.reject(new Error('busy')))
      }
      const branches = [step('fast', ignore), step('first', ignore).then(() => step('second', ignore)), step('slow', slow)]
      place = 'later'

      await Promise.any(branches)
      if (++attempts === 1) await delay(20).then(() => Promise.reject(new Error('once')))
    })
    const { id } = await queue.add('root', { backoff: { delay: 1_000 } })

    for (const millis of [0, 10, 10, 10, 2_000, 10, 10]) await shop.pass(millis).then(settled)

    expect(await queue.get(id)).toMatchObject({ state: 'completed', attemptsMade: 2 })
    expect(places).toEqual(['at its call', 'at its call'])
  })

  it('keep the winner of a race in a retry in which the loser fails or returns at once', async () => {
    const winners: unknown[] = []
    const { shop, queue, job } = await startWorkflow(async ({ step }) => {
      const delay = (millis: number) => new Promise<void>((resolve) => queue['~context'].after(millis, resolve))
      const isRetry = winners.length > 0
      const fail = () => Promise.reject(new Error('busy'))
      const branches = [
        step('fast', () => 'fast'),
        step('fails', () => (isRetry ? fail() : delay(10).then(fail))),
        step('returns', () => (isRetry ? 'returns' : delay(10).then(fail))),
      ]

      winners.push(await Promise.race(branches).catch(String))
      await Promise.allSettled(branches)
      if (!isRetry) throw new Error('once')
    })

    for (const millis of [0, 10, 10, 10]) await shop.pass(millis).then(() => job())

    expect(winners).toEqual(['fast', 'fast'])
  })

  it('are over once they have failed, although a stored step comes first', async () => {
    let attempts = 0
    let misses = 0
    const winners: unknown[] = []
    const { shop, job } = await startWorkflow(async ({ step, sleep }) => {
      const miss = () => (++misses === 1 ? settled() : Promise.resolve()).then(() => Promise.reject(new Error('not cached')))
      const branches = [step('database', () => 'row'), step('cache', miss)]

      winners.push(await Promise.race(branches).catch(String))
      if (++attempts === 1) await Promise.all(branches)
      await sleep('nap', day)
    })

    for (const millis of [0, 10, 10, 2 * day]) await shop.pass(millis).then(() => job())

    expect({ state: (await job()).state, misses, winners }).toEqual({
      state: 'completed',
      misses: 2,
      winners: ['row', 'row', 'row'],
    })
  })

  it('start at their calls after stored steps, and all of them do if the first fails at once', async () => {
    const sent: string[] = []
    let attempts = 0
    const { shop, job } = await startWorkflow(async ({ step }) => {
      attempts += 1
      const send = (item: string) => {
        if (attempts === 1) return settled().then(() => Promise.reject(new Error('down')))
        if (attempts === 2 && item === 'x') throw new Error('circuit open')
        return void sent.push(item)
      }
      const lanes = ['x', 'y', 'z'].map(async (item) => {
        await step(`render ${item}`, ignore)
        let current = item
        const sending = step(item, () => send(current))
        current = 'too late'
        return sending
      })

      await Promise.allSettled(lanes)
      await Promise.all(lanes)
    })

    for (const millis of [0, 10, 10, 10]) await shop.pass(millis).then(() => job())

    expect({ state: (await job()).state, sent }).toEqual({ state: 'completed', sent: ['y', 'z', 'x'] })
  })

  it('reject in the order in which they fail, once the replay is over', async () => {
    const errors: string[] = []
    const { shop, queue, job } = await startWorkflow(async ({ step }) => {
      const declined = new Promise<void>((resolve) => queue['~context'].after(10, resolve))
      const lanes = ['charge', 'reserve'].map(async (name) => {
        await step(`before ${name}`, ignore)
        await step(name, () => declined.then(() => Promise.reject(new Error(name))))
      })

      await Promise.all(lanes).catch((error: Error) => errors.push(error.message))
      if (errors.length === 1) await Promise.all(lanes)
    })

    for (const millis of [0, 10, 10, 10, 10]) await shop.pass(millis).then(() => job())

    expect(errors).toEqual(['charge', 'charge'])
  })

  it('start no new step once a replaying handler has thrown', async () => {
    let attempts = 0
    const signedIn: number[] = []
    const { shop, job } = await startWorkflow(async ({ step }) => {
      const attempt = ++attempts
      const check = step('check', ignore).then(() => (attempt < 3 ? Promise.reject(new Error('not yet')) : undefined))
      const sign = step('prepare', settled).then(() => step('sign', () => void signedIn.push(attempt)))
      await Promise.all([check, sign])
    })

    for (const millis of [0, 10, 10, 10]) await shop.pass(millis).then(() => job())

    expect({ state: (await job()).state, signedIn }).toEqual({ state: 'completed', signedIn: [3] })
  })

  it('replay in the order of their calls only beside an error that names no predecessor', async () => {
    const orders: string[] = []
    const { shop, queue, job } = await startWorkflow(async ({ step, sleep }) => {
      const delay = (millis: number) => new Promise<void>((resolve) => queue['~context'].after(millis, resolve))
      const reason = 'declined' as unknown as Error
      let order = ''
      const run = ([name, millis]: [string, number]) =>
        step(name, () => delay(millis).then(() => (name === 'd' ? Promise.reject(reason) : undefined))).finally(
          () => (order += name),
        )

      for (const steps of [
        { a: 20, b: 10 },
        { c: 30, d: 10, e: 20 },
        { f: 20, g: 10 },
      ])
        await Promise.allSettled(Object.entries(steps).map(run))
      orders.push(order)
      await sleep('nap', day)
    })

    for (const millis of [0, ...Array<number>(10).fill(10), 2 * day]) await shop.pass(millis).then(() => job())

    expect(orders).toEqual(['badecgf', 'bacdegf'])
  })

  it('replay such an error after the steps that were called and stored before it', async () => {
    const winners: unknown[] = []
    const { shop, queue, job } = await startWorkflow(async ({ step, sleep }) => {
      const delay = (millis: number) => new Promise<void>((resolve) => queue['~context'].after(millis, resolve))
      const reason = 'too slow' as unknown as Error
      const charge = step('charge', () => delay(20).then(() => 'charged'))
      const audit = step('audit', () => delay(10))
      const limit = step('limit', () => delay(30).then(() => Promise.reject(reason)))

      winners.push(await Promise.race([charge, limit]).catch(String))
      await Promise.allSettled([audit, limit])
      await sleep('nap', day)
    })

    for (const millis of [0, 10, 10, 10, 2 * day]) await shop.pass(millis).then(() => job())

    expect(winners).toEqual(['charged', 'charged'])
  })

  it('reject in a replay without ending the process, although the handler awaits them only later', async () => {
    const { shop, queue, job } = await startWorkflow(async ({ step, sleep }) => {
      const delay = (millis: number) => new Promise<void>((resolve) => queue['~context'].after(millis, resolve))
      const enriching = step('enrich', () => delay(20).then(() => Promise.reject(new Error('unknown'))))
      await delay(10)
      await enriching.catch(() => step('defaults', ignore))
      await sleep('nap', day)
    })

    // Vitest fails the run for an unhandled rejection.
    for (const millis of [0, 10, 10, 2 * day, 10]) await shop.pass(millis).then(() => job())

    expect(await job()).toMatchObject({ state: 'completed' })
  })
})
