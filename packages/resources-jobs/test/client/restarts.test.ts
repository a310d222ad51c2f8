import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { ReadJob } from '../../src/formats/retired/operations.ts'
import { ReadAssignment } from '../../src/formats/worker-operations.ts'
import { QueueConnection } from '../../src/client/queue-connection.ts'
import { type Job, UnrecoverableError } from '../../src/index.ts'
import { byId } from '../samples.ts'
import { openShop } from '../shop.ts'
import { day, startWorkflow, waitToGo } from '../workflow.ts'

const ignore = () => undefined

/** Runs `handler` for the root, and for whatever it restarts with. */
const start = (handler: (job: Job<string>) => unknown, options = {}) => startWorkflow(handler, options, handler)

describe('a restart', () => {
  it('runs the job with new data, no steps and new attempts, under its id and key', async () => {
    const log: string[] = []
    const { queue, id, job } = await start(
      async (job) => {
        await job.step('turn', () => log.push(`${job.data} ${job.attempt}`))
        if (job.attempt === 1 && job.data === 'root') throw new Error('busy')
        return job.data === 'root' ? job.restart('again') : waitToGo(job)
      },
      { key: 'agent' },
    )

    expect(await job()).toMatchObject({ data: 'again', restarts: 1, steps: [{ name: 'turn' }], error: undefined })
    expect({ log, id: (await queue.get({ key: 'agent' }))?.id }).toEqual({ log: ['root 1', 'again 1'], id })
  })

  it('keeps unread messages, and still knows their keys some runs later', async () => {
    const read: unknown[] = []
    const { queue, id, job } = await start(async (job) => job.restart(String(read.push(await waitToGo(job)))))
    const send = async (value: string) => (await queue.send(id, 'go', value, { key: value })).isNew
    await Promise.all(['a', 'b'].map(send))
    await job()
    expect({ read, isNew: await send('c') }).toEqual({ read: ['a', 'b'], isNew: true })
    await job()

    expect([await send('c'), await send('a')]).toEqual([false, false])
  })

  it('forgets the keys of messages only behind 1,000 later ones', async () => {
    const { queue, id, job } = await start(async (job) => {
      for (let n = 0; n < 500; n++) await job.waitForMessage(`next ${n}`, 'go')
      return job.restart('again')
    })
    const send = async (key: number) => (await queue.send(id, 'go', undefined, { key: String(key) })).isNew
    for (let first = 0; first < 2_000; first += 500) {
      await Promise.all(Array.from({ length: 500 }, (_, n) => send(first + n)))
      await job()
    }

    expect([await send(1_000), await send(999)]).toEqual([false, true])
  })

  it('keeps its place in an ordered group, and its parent waits for the last run', async () => {
    const log: string[] = []
    const child = (job: Job<string>) => (log.push(job.data) > 0 && job.data === 'first' ? job.restart('first again') : job.data)
    const parent = async ({ addChildren, waitForChildren }: Job<string>) => {
      await addChildren(
        'add',
        ['first', 'second'].map((data) => ({ data, group: 'g' })),
      )
      return Array.fromAsync(await waitForChildren('end'), ({ result }) => result)
    }
    const { queue, job } = await startWorkflow(parent, {}, child)
    await queue.configure({ orderedGroups: true })

    expect({ result: (await job()).result, log }).toEqual({
      result: ['first again', 'second'],
      log: ['first', 'first again', 'second'],
    })
  })

  it('leaves unfinished children to themselves, and the next run has only its own', async () => {
    const { queue, job } = await start(async (job) => {
      if (job.name === 'child') return job.data
      await job.addChildren('add', [{ name: 'child', data: job.data, delay: job.data === 'root' ? day : 0 }])
      if (job.data === 'root') return job.restart('again')
      return Array.fromAsync(await job.waitForChildren('end'), ({ result }) => result)
    })

    expect(await job()).toMatchObject({ result: ['again'], children: { total: 1 } })
    expect(await queue.counts()).toMatchObject({ delayed: 1 })
  })

  it('lets a bulk retry run a child that it has left behind, whatever the next run learns of its own', async () => {
    const { shop, queue, job } = await start(async (job) => {
      if (job.name === 'child') return job.data === 'again' ? 'done' : Promise.reject(new UnrecoverableError('too late'))
      await job.addChildren('add', [
        { name: 'child', data: job.data === 'root' ? 'left' : 'again', delay: job.data === 'root' ? day : 0 },
      ])
      return job.data === 'root' ? job.restart('again') : (await job.waitForChildren('end')).completed
    })
    expect(await job()).toMatchObject({ result: 1 })

    await shop.pass(day + 1_000)
    await job()

    expect(await queue.retryAll()).toBe(1)
  })

  it("knows the group of the next run's child, although it awaits the result of one that it has left behind", async () => {
    const { shop, queue, job } = await start(
      async (job) => {
        if (job.name === 'child') return 'done'
        await job.addChildren('add', [{ name: 'child', data: 'child', key: job.data, delay: 5_000 }])
        if (job.data === 'root') return job.restart('again')

        await job.step('ask', () => void queue.result({ key: 'root' }))
        await job.sleep('pause', 1_000)
        return waitToGo(job)
      },
      { group: 'g' },
    )
    await queue.configure({ groupConcurrency: 1 })
    await job()

    await queue.configure({ orderedGroups: true })
    for (const millis of [1_000, 5_000]) await shop.pass(millis).then(() => job())

    expect(await job()).toMatchObject({ children: { total: 1, completed: 1 } })
  })

  it('loses against a cancel', async () => {
    const end = Promise.withResolvers<void>()
    const { queue, id, job, calls } = await start((job) => end.promise.then(() => job.restart('again')))
    await job()

    await queue.cancel(id)
    end.resolve()

    expect({ state: (await job()).state, calls }).toEqual({ state: 'cancelled', calls: ['root'] })
  })

  it('keeps the clean-ups, of which a name stands for the latest', async () => {
    const { queue, id, job, calls } = await start(async (job) => {
      if (job.name === 'undo') return undefined
      if (job.data === 'root') await job.addCleanup('sandbox', { name: 'undo', data: 'release' })
      await job.addCleanup('month', { name: 'undo', data: `refund ${job.data}` })
      return job.data === 'root' ? job.restart('again') : waitToGo(job)
    })
    await job()

    await queue.cancel(id)
    await job()

    expect(calls).toEqual(['root', 'again', 'refund again', 'release'])
  })

  it.each([
    ['goes on over quota if it frees memory', 1_500, 1],
    ['waits over quota if it would take more', 3_000, undefined],
  ])('%s', async (_, length, restarts) => {
    const { shop, job, warnings } = await start(async (job) => {
      if (job.data !== 'root') return undefined
      await job.step('large', () => 'x'.repeat(2_000))
      shop.cluster.isOverQuota = true
      return job.restart('x'.repeat(length))
    })
    expect([(await job()).restarts, warnings.length]).toEqual([restarts, restarts === 1 ? 0 : 1])

    shop.cluster.isOverQuota = false
    await shop.pass(1_000)

    expect(await job()).toMatchObject({ state: 'completed', restarts: 1 })
  })

  it('is refused inside a step, which a replay would skip', async () => {
    const { job } = await start((job) => job.step('a', () => job.restart('again')), { attempts: 1 })

    expect(await job()).toMatchObject({ state: 'failed', error: { message: expect.stringContaining('outside of steps') } })
  })
})

describe('a retry from a step', () => {
  async function useAndWithdraw(job: Job<string>) {
    await job.addCleanup('undo', { data: 'undo' })
    await job.step('use', ignore)
    await job.withdrawCleanup('undo')
  }

  async function failAfter(middle: (job: Job<string>) => Promise<unknown>) {
    const log: string[] = []
    const workflow = await startWorkflow(
      async (job) => {
        await job.step('a', () => log.push('a'))
        await middle(job)
        await job.step('b', () => log.push('b'))
        await job.step('c', () => (log.push('c') < 4 ? Promise.reject(new UnrecoverableError('bad input')) : undefined))
      },
      {},
      ignore,
    )
    await workflow.queue.send(workflow.id, 'go')
    expect(await workflow.job()).toMatchObject({ state: 'failed', failedStep: 'c' })
    return { ...workflow, log }
  }

  it.each([
    ['a', 'abcabc'],
    ['b', 'abcbc'],
    ['c', 'abcc'],
  ])("runs '%s' and the later ones again", async (from, expected) => {
    const { queue, id, job, log } = await failAfter((job) => job.sleep('nap', 0))

    expect(await queue.retry(id, { from })).toBe(true)

    expect({ state: (await job()).state, log: log.join('') }).toEqual({ state: 'completed', log: expected })
  })

  it.each<[string, string, (job: Job<string>) => Promise<unknown>]>([
    ['d', 'no such step', waitToGo],
    ['a', "the message that 'go' has read", waitToGo],
    ['a', "the children of 'add'", (job) => job.addChildren('add', [{ data: 'child' }])],
    ['use', 'without that clean-up', useAndWithdraw],
  ])("refuses '%s' because of %s, and changes nothing", async (from, reason, middle) => {
    const { queue, id, job } = await failAfter(middle)
    const before = await job()

    await expect(queue.retry(id, { from })).rejects.toThrow(reason)

    expect(await job()).toEqual(before)
  })
})

describe('a long workflow', { tags: 'heavy' }, () => {
  it('has up to 10,000 steps, which it replays and shows', async () => {
    let runs = 0
    const { shop, job } = await startWorkflow(async ({ step, sleep }) => {
      for (let turn = 0; ; turn++) await (turn === 9_000 ? sleep('nap', day) : step(`turn ${turn}`, () => ++runs))
    })
    await job()
    await shop.pass(2 * day)

    const { steps, error } = await job()
    expect({ runs, length: steps.length, last: steps.at(-1)!.value }).toEqual({ runs: 9_999, length: 10_000, last: 9_999 })
    expect(error?.message).toContain('at most 10000 steps')
  })

  it('has up to 32 MiB, and clients of 0.13.0 get no more than they can decode', async () => {
    const end = Promise.withResolvers<void>()
    let token = 0
    const { queue, id, job } = await startWorkflow(async (job) => {
      token = job.token
      for (let turn = 0; ; turn++)
        await job.step<unknown>(`turn ${turn}`, () => (turn === 3 ? end.promise : 'x'.repeat(1_000_000)))
    })
    await job()
    const old = new QueueConnection(queue)
    expect(await old.submit(new ReadAssignment({ id, token }))).toBeUndefined()
    expect((await old.submit(new ReadJob(byId(id))))?.steps).toHaveLength(1)

    end.resolve()
    await settled()

    const { steps, error } = await job()
    expect({ length: steps.length, message: error?.message }).toEqual({
      length: 34,
      message: expect.stringContaining('33554432 bytes'),
    })
  })
})

describe('a step that a deploy adds to a loop', () => {
  const guards: [string, (job: Job<string>, name: string, bill: () => unknown) => Promise<unknown>][] = [
    ['around it', async (job, name, bill) => job.isReplaying || job.step(name, bill)],
    ['inside it', (job, name, bill) => job.step(name, () => job.isReplaying || bill())],
    [
      'inside it, after a new clean-up',
      (job, name, bill) =>
        job.addCleanup(`undo ${name}`, { data: '' }).then(() => job.step(name, () => job.isReplaying || bill())),
    ],
  ]
  const pauses: [string, (job: Job<string>, name: string) => Promise<unknown>][] = [
    ['sleep', (job, name) => job.sleep(name, day)],
    ['wait', (job, name) => job.waitForMessage(name, 'go', { timeout: day })],
  ]

  it.each(guards)('is retried after a failure, with isReplaying %s', async (_, guard) => {
    let bills = 0
    const { job } = await startWorkflow(async (job) => {
      await job.step('model', ignore)
      await guard(job, 'bill', () => (++bills === 1 ? Promise.reject(new Error('busy')) : undefined))
    })

    expect({ state: (await job()).state, bills }).toEqual({ state: 'completed', bills: 2 })
  })

  const branches: [string, (job: Job<string>) => Promise<unknown>][] = [
    ['a step', (job) => job.step('model', ignore)],
    ['a step after I/O', (job) => settled().then(() => job.step('model', ignore))],
    ['a clean-up', (job) => job.addCleanup('undo', { data: '' })],
    ['children', (job) => job.addChildren('children', [{ data: 'child' }])],
  ]

  describe.each(branches)('beside a branch that has stored %s', (_, branch) => {
    it.each([
      ['fails', 0],
      ['fails', 20],
      ['snoozes', 0],
    ])('does its work in the retry if it %s after %i other steps', async (end, count) => {
      let bills = 0
      const { job } = await startWorkflow(async (job) => {
        for (let number = 0; number < count; number++) await job.step(`step ${number}`, ignore)

        const bill = async () => {
          if (job.isReplaying || ++bills > 1) return
          await other
          if (end === 'snoozes') job.snooze(0)
          throw new Error('busy')
        }
        const { promise: other, resolve } = Promise.withResolvers()
        await Promise.all([job.step('bill', bill), branch(job).then(resolve)])
      })

      await job()
      expect({ state: (await job()).state, bills }).toEqual({ state: 'completed', bills: 2 })
    })
  })

  it('does its work when its job is retried after it has used up its attempts beside a slower step', async () => {
    let bills = 0
    const { queue, id, job } = await startWorkflow(async (job) => {
      const bill = () => job.isReplaying || ++bills > 1 || Promise.reject(new Error('busy'))
      const billing = job.step('bill', bill, { attempts: 1 })
      await Promise.all([billing, job.step('model', () => billing.catch(ignore))])
    })
    expect(await job()).toMatchObject({ state: 'failed', steps: [{ name: 'bill' }, { name: 'model' }] })

    await queue.retry(id)

    expect({ state: (await job()).state, bills }).toEqual({ state: 'completed', bills: 2 })
  })

  it.each([0, 20])('does its work in the retry if I/O had delayed it until after another branch (%i steps)', async (count) => {
    let bills = 0
    const { job } = await startWorkflow(async (job) => {
      for (let number = 0; number < count; number++) await job.step(`step ${number}`, ignore)

      const bill = () => job.step('bill', () => job.isReplaying || ++bills > 1 || Promise.reject(new Error('busy')))
      const model = () => job.step('model', ignore)
      await (bills === 0 ? model().then(bill) : Promise.all([bill(), settled().then(model)]))
    })

    await job()
    expect({ state: (await job()).state, bills }).toEqual({ state: 'completed', bills: 2 })
  })

  it.each<[string, (job: Job<string>, turn: number) => Promise<unknown>]>([
    ['run steps side by side', (job, turn) => Promise.all([job.step(`a ${turn}`, ignore), job.step(`b ${turn}`, ignore)])],
    ['added children', (job, turn) => job.addChildren(`children ${turn}`, [{ data: 'child' }])],
  ])('skips the turns that are over if these have %s', async (_, work) => {
    const billed: number[] = []
    let isEdited = false
    const { job } = await startWorkflow(async (job) => {
      for (let turn = 0; turn < 4; turn++) {
        if (turn === 3 && !isEdited) {
          isEdited = true
          throw new Error('deploy')
        }
        if (isEdited) await job.step(`bill ${turn}`, () => job.isReplaying || billed.push(turn))
        await work(job, turn)
      }
    })

    await job()
    expect({ state: (await job()).state, billed }).toEqual({ state: 'completed', billed: [3] })
  })

  it('is never skipped before revision 4, which cannot tell it from a retry', async () => {
    const { queue } = await openShop(3)
    let bills = 0
    await queue.work(async (job) => {
      const bill = () => job.isReplaying || ++bills > 1 || settled().then(() => Promise.reject(new Error('busy')))
      await Promise.all([job.step('bill', bill), job.step('model', ignore)])
    })
    await queue.result((await queue.add('root', { backoff: { delay: 0 } })).id)

    expect(bills).toBe(2)
  })

  describe.each(pauses)('whose job is at a %s', (_, pause) => {
    it.each(guards)('skips the turns that are over, with isReplaying %s', async (_, guard) => {
      const billed: number[] = []
      let isEdited = false
      const { shop, queue } = await openShop()
      await queue.work(async (job) => {
        for (let turn = 0; turn < 6; turn++) {
          if (turn === 2 || turn === 4) await pause(job, `pause ${turn}`)
          await job.step(`model ${turn}`, ignore)
          if (isEdited) await guard(job, `bill ${turn}`, () => billed.push(turn))
        }
      })
      await queue.add('run')
      await settled()

      isEdited = true
      for (let days = 0; days < 3; days++) await shop.pass(day + 1_000)

      expect(billed).toEqual([2, 3, 4, 5])
    })
  })
})
