import { ResourceContext } from '@copycat/core'
import { reportGap, settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, expectTypeOf, it, vi } from 'vitest'
import {
  DistributedJobQueue,
  type Job,
  type JobHandler,
  type JobWorker,
  NamedJobQueue,
  type WorkOptions,
} from '../../src/index.ts'
import { openShop, problemsOf } from '../shop.ts'

const minute = 60_000
const hang = (): Promise<never> => new Promise(() => {})

/** A handler that records the data of its jobs. */
function recording(): { seen: string[]; handler: JobHandler<string, unknown> } {
  const seen: string[] = []
  return { seen, handler: (job) => void seen.push(job.data) }
}

describe('a worker with a handler for each name', () => {
  it('gets only those jobs, and leaves the others to a worker with one function', async () => {
    const { shop, queue } = await openShop()
    const named = recording()
    const any = recording()
    await queue.addBulk(['a', 'other', undefined, 'b'].map((name) => ({ data: name ?? 'nameless', name })))
    await queue.schedule('a', { every: 1_000 }, 'scheduled as a')
    await queue.schedule('hourly', { every: 1_000 }, 'scheduled b', { name: 'b' })

    await queue.work({ a: named.handler, b: named.handler })
    await shop.pass(1_000)
    await queue.work(any.handler)
    await settled()

    expect(named.seen).toEqual(['a', 'b', 'scheduled b'])
    expect(any.seen).toEqual(['other', 'nameless', 'scheduled as a'])
  })

  it('takes names that objects inherit only if it has handlers for them', async () => {
    const { queue } = await openShop()
    const { seen, handler } = recording()
    await queue.addBulk(['toString', '__proto__', 'constructor'].map((name) => ({ data: name, name })))

    await queue.work({ ['__proto__']: handler, constructor: handler })
    await settled()

    expect(seen).toEqual(['__proto__', 'constructor'])
  })

  it('can be a module', async () => {
    const { queue } = await openShop()
    const source = 'data:text/javascript,export const length = (job) => job.data.length'

    await queue.work((await import(source)) as { length: JobHandler<string, number> })

    expect(await queue.result((await queue.add('four', { name: 'length' })).id)).toBe(4)
  })

  it.each([
    ['an empty object', {}],
    ['an array', [hang]],
    ['an instance', Object.assign(new Error('with methods'), { a: hang })],
    ['an empty name', { '': hang }],
    ['a missing handler', { a: hang, b: undefined }],
    ['too many names', Object.fromEntries(Array.from({ length: 1_001 }, (_, number) => [number, hang]))],
  ])('rejects %s', async (_, handlers) => {
    const { queue } = await openShop()

    await expect(queue.work(handlers as never)).rejects.toMatchObject({ name: 'ConfigurationError' })
  })

  it('logs a warning only if another worker of its client takes one of its names', async () => {
    const { queue, warnings } = await openShop()
    await queue.work({ a: hang })
    await queue.work({ b: hang, c: hang })
    expect(warnings).toEqual([])

    await queue.work({ c: hang })

    expect(warnings).toEqual([expect.stringContaining('already has a worker')])
  })

  it('warns and waits before the switch to revision 4, and then starts', async () => {
    const { shop, queue, warnings } = await openShop(3)
    const { seen, handler } = recording()
    await queue.addBulk(['other', 'a'].map((name) => ({ data: name, name })))

    await queue.work({ a: handler })
    const closed = await queue.work({ other: handler })
    await closed.close()
    await shop.pass(5_000)
    expect(seen).toEqual([])
    expect(warnings[0]).toContain('until the cluster switches to revision 4')

    shop.cluster.activate(4)
    await shop.pass(1_000)

    expect(seen).toEqual(['a'])
  })

  it('keeps its names in a new session', async () => {
    const { shop, client, queue } = await openShop()
    const { seen, handler } = recording()
    await queue.work({ a: handler })

    client.end('expired', true)
    await (await shop.party()).queue.addBulk(['other', 'a'].map((name) => ({ data: name, name })))
    client.recover()
    await shop.pass(1_000)

    expect(seen).toEqual(['a'])
  })

  it('waits for a queue that is created only after the switch', async () => {
    const { shop, client, queue } = await openShop(3)
    const { seen, handler } = recording()
    await queue.addBulk(['other', 'a'].map((name) => ({ data: name, name })))
    using isPending = vi.spyOn(ResourceContext.prototype, 'isCreationPending', 'get').mockReturnValue(true)

    await queue.work({ a: handler })
    shop.cluster.activate(4)
    await shop.pass(5_000)
    expect(seen).toEqual([])

    isPending.mockReturnValue(false)
    reportGap(client)
    await settled()

    expect(seen).toEqual(['a'])
  })

  it('shares its names with other workers in turn', async () => {
    const { shop, queue } = await openShop()
    const workers = [recording(), recording(), recording()] as const
    await queue.work({ a: workers[0].handler })
    await queue.work({ a: workers[1].handler, b: hang })
    await (await shop.party()).queue.work(workers[2].handler)

    for (const data of '123456') await queue.result((await queue.add(data, { name: 'a' })).id)

    expect(workers.map(({ seen }) => seen.join(''))).toEqual(['14', '25', '36'])
  })

  it('starts with the most urgent job of a backlog that takes several slices to sort by name', async () => {
    const { shop, queue } = await openShop()
    const { seen, handler } = recording()
    await queue.add('first', { name: 'a' })
    for (const group of ['g', undefined, 'g'])
      await queue.addBulk(Array.from({ length: 1_000 }, (_, number) => ({ data: '', name: `own ${number}`, group })))
    await queue.add('urgent', { name: 'a', group: 'g', priority: -1 })

    await queue.work({ a: handler })
    await settled()
    expect(seen).toEqual([])
    for (let slice = 0; slice < 4; slice++) await shop.pass(1)

    expect(seen).toEqual(['urgent', 'first'])
  })
})

describe('health', () => {
  it('names the jobs that no worker takes, and finds a backlog behind them', async () => {
    const { shop, queue } = await openShop()
    await queue.work({ busy: hang })
    await queue.work({ idle: hang })
    await queue.pause({ group: 'paused' })
    await queue.add('', { name: 'on purpose', group: 'paused' })
    const added = await queue.addBulk(['typo', undefined, 'busy', 'busy'].map((name) => ({ data: '', name })))
    expect(problemsOf(shop)).toEqual([])

    await shop.pass(11 * minute)

    expect(problemsOf(shop)).toEqual([
      `'/jobs': no worker takes jobs named 'typo', jobs without a name; job ${added[0]!.id} is waiting for one`,
      expect.stringContaining(`job ${added[3]!.id} for more than ten minutes: all workers for jobs named 'busy' are busy`),
    ])
  })

  it.each([{ a: hang }, hang])('gives a pool a minute to come back', async (handlers) => {
    const { shop, queue } = await openShop()
    await queue.work({ b: hang })
    const worker = await queue.work(handlers)
    await queue.addBulk(['', ''].map((data) => ({ data, name: 'a' })))
    await shop.pass(5 * minute)

    void worker.close()
    await shop.pass(minute - 1_000)
    expect(problemsOf(shop)).toEqual([])
    await shop.pass(2_000)

    expect(problemsOf(shop)).toEqual([expect.stringContaining("no worker takes jobs named 'a'")])
  })
})

describe('types', () => {
  interface Jobs {
    resize: { data: { url: string }; result: number }
    album: { data: string[] }
  }

  it('follow the name of each job', async () => {
    const { copycat } = await openShop()
    const queue = await copycat.create('/jobs', NamedJobQueue<Jobs>)
    const count = (job: Job<string[]>): number => job.data.length

    await queue.work({ resize: (job) => job.data.url.length })
    await queue.work({
      async album(job) {
        // @ts-expect-error The data is that of another name.
        void (() => job.addChildren('wrong', [{ name: 'resize', data: job.data }]))
        await job.addChildren(
          'add',
          job.data.map((url) => ({ name: 'resize', data: { url } })),
        )
        return (await job.waitForChildren('wait')).completed + count(job)
      },
    })
    expectTypeOf<typeof queue extends DistributedJobQueue ? true : false>().toEqualTypeOf<true>()
    void (() => [
      // @ts-expect-error The result has another type.
      queue.work({ resize: (job) => job.data.url }),
      // @ts-expect-error There is no such name.
      queue.work({ resise: hang }),
      // @ts-expect-error The data is that of another name.
      queue.add(['a'], { name: 'resize' }),
      // @ts-expect-error The name is missing.
      queue.addBulk([{ data: ['a'] }]),
    ])

    expect(await queue.result((await queue.add(['a', 'b'], { name: 'album' })).id)).toBe(4)
  })

  it('let a wrapper of work call its handler', async () => {
    const { queue } = await openShop()
    const original = queue.work.bind(queue)
    class Logged<T, R> extends DistributedJobQueue<T, R> {
      override work(handler: JobHandler<T, R>, options?: WorkOptions<T, R>): Promise<JobWorker> {
        return super.work((job) => handler(job), options)
      }
    }

    queue.work = (handler, options) => original(async (job) => `${String(await handler(job))}!`, options)
    await queue.work((job) => job.data)

    expectTypeOf<Parameters<typeof queue.work>[0]>().toExtend<JobHandler<string, unknown>>()
    expectTypeOf<Logged<string, number> extends DistributedJobQueue ? true : false>().toEqualTypeOf<true>()
    expect(await queue.result((await queue.add('hello')).id)).toBe('hello!')
  })
})
