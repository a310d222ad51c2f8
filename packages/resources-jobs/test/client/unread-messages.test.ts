// @module-tag lengthy
import { describe, expect, it } from 'vitest'
import { type JobOptions, UnrecoverableError } from '../../src/index.ts'
import { openShop } from '../shop.ts'
import { day } from '../workflow.ts'

/** A cart whose first job is active. The test ends the runs. */
async function openCart(options: JobOptions = {}, revision?: number) {
  const opened = await openShop(revision)
  const { shop, copycat, queue } = opened
  const { id } = await queue.add('first', { key: 'cart', ...options })
  const { runs, started } = await opened.manualWorker(2)

  const put = (data: string, ...items: string[]) =>
    copycat.transaction((t) => {
      t.on(queue).add(data, { key: 'cart' })
      for (const item of items) t.on(queue).send({ key: 'cart' }, 'item', item, { key: item })
    })

  /** Lets the latest run read up to so many items, and complete. */
  async function finish(count: number = Infinity): Promise<unknown[]> {
    await shop.pass(1)
    const run = runs.at(-1)!
    const items: unknown[] = []
    while (items.length < count) {
      const message = await run.job.waitForMessage(`item ${items.length}`, 'item', { timeout: 0 })
      if (message === undefined) break
      items.push(message.value)
    }

    await run.succeed()
    await shop.pass(1)
    return items
  }

  const dropped = async () => (await queue.counts()).droppedMessages
  return { ...opened, id, runs, started, put, finish, dropped }
}

describe('the unread messages of an add-and-send', () => {
  it('go to a job of the first add, in their order and with their keys', async () => {
    const { shop, queue, id, started, put, finish, dropped } = await openCart()
    await put('second', 'tea', 'milk')
    await put('third', 'jam')

    await finish(0)
    await put('repeated', 'milk')

    expect(await finish()).toEqual(['tea', 'milk', 'jam'])
    expect(started()).toEqual(['first', 'second'])
    expect([(await queue.get(id))!.unreadMessages, await dropped(), shop.cluster.warnings]).toEqual([undefined, undefined, []])
  })

  it('all reach a handler that reads one in each run', async () => {
    const { started, put, finish, dropped } = await openCart()
    await put('second', 'tea', 'milk')
    await put('third', 'jam')

    expect([await finish(0), await finish(1), await finish(1), await finish(1)]).toEqual([[], ['tea'], ['milk'], ['jam']])
    expect([started(), await dropped()]).toEqual([['first', 'second', 'second', 'third'], undefined])
  })

  it('are dropped if the job that got them reads none, even if it reads a plain message', async () => {
    const { shop, queue, runs, started, put, finish, dropped } = await openCart()
    await put('second', 'tea', 'milk')
    await finish(0)
    await put('third', 'jam')
    await queue.send({ key: 'cart' }, 'reply')
    await runs[1]!.job.waitForMessage('reply', 'reply')

    await finish(0)

    expect([await finish(), started(), await dropped()]).toEqual([['jam'], ['first', 'second', 'third'], 2])
    expect(shop.cluster.warnings.join()).toMatch(/the message 'item' and 1 more were dropped unread, because job \d+ completed/)
  })

  it('go to the successor that the completing transaction adds, before its own', async () => {
    const { copycat, queue, runs, started, put, finish } = await openCart()
    await put('ignored', 'tea')

    await copycat.transaction((t) => {
      t.on(queue).complete(runs[0]!.job)
      t.on(queue).add('successor', { key: 'cart' })
      t.on(queue).send({ key: 'cart' }, 'item', 'milk')
    })

    expect([await finish(), started()]).toEqual([
      ['tea', 'milk'],
      ['first', 'successor'],
    ])
  })

  it.each(['succeed', 'fail'] as const)('go to a replacement once, if the old attempt goes on to %s', async (end) => {
    const { queue, runs, started, put, finish, dropped } = await openCart()
    await put('ignored', 'tea', 'milk')
    await queue.add('replacement', { key: 'cart', onDuplicate: 'replace' })
    await put('repeated', 'tea')

    await runs[0]![end]()

    expect([await finish(), started(), await dropped()]).toEqual([['milk', 'tea'], ['first', 'replacement'], undefined])
  })

  it('go to the replacement of a job that has not started', async () => {
    const { queue, put, finish } = await openCart({ delay: day })
    await put('ignored', 'tea')

    await queue.add('replacement', { key: 'cart', onDuplicate: 'replace' })

    expect(await finish()).toEqual(['tea'])
  })

  it.each([0, day])('are dropped with a job that is cancelled, although another takes its key (delay %d)', async (delay) => {
    const { copycat, queue, id, runs, put, finish, dropped } = await openCart({ delay })
    await put('ignored', 'tea')
    const [old] = runs

    await copycat.transaction((t) => {
      t.on(queue).cancel(id)
      t.on(queue).add('next', { key: 'cart' })
    })
    await old?.succeed()

    expect([await finish(), await dropped()]).toEqual([[], 1])
  })

  it('are dropped while keyTtl keeps the key', async () => {
    const { queue, id, started, put, finish, dropped } = await openCart({ keyTtl: day })
    await put('ignored', 'tea')

    await finish(0)

    expect([started(), await dropped(), (await queue.get(id))!.unreadMessages]).toEqual([['first'], 1, 1])
  })

  it('stay with a failed job, and are reported when it is removed', async () => {
    const { shop, queue, id, runs, put, dropped } = await openCart()
    await put('ignored', 'tea')
    await runs[0]!.fail(new UnrecoverableError())
    expect([runs.length, await dropped()]).toEqual([1, undefined])

    await queue.remove(id)

    expect(shop.cluster.warnings).toEqual([`'/jobs': the message 'item' was dropped unread, because job ${id} was removed`])
  })

  it('are handed on over quota', async () => {
    const { shop, put, finish } = await openCart()
    await put('second', 'tea')
    shop.cluster.isOverQuota = true

    expect([await finish(0), await finish()]).toEqual([[], ['tea']])
  })

  it('are not handed on before the switch', async () => {
    const { started, put, finish } = await openCart({}, 3)
    await put('second', 'tea')

    await finish(0)

    expect(started()).toEqual(['first'])
  })
})

it('a message without an ignored add is reported, and starts no job', async () => {
  const { queue, started, put, finish, dropped } = await openCart()
  await queue.add('apart', { key: 'cart' })
  await queue.send({ key: 'cart' }, 'item', 'tea')
  await finish(0)

  await put('second', 'milk')
  await finish(0)

  expect([started(), await dropped()]).toEqual([['first', 'second'], 2])
})
