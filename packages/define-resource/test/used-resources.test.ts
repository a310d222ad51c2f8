// @module-tag lengthy
import type { ResourceType } from '@copycat/core'
import { StateMachineTester } from '@copycat/executor/testing'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { type CommandContext, type CommandContextOf, defineResource, event, table } from '../src/index.ts'
import { lead, openCluster, problemsOf } from './clusters.ts'
import { Orders, Outbox } from './outbox.ts'

const uses = { outbox: { path: '/outbox', type: Outbox } }

async function open(...more: ResourceType[]) {
  const { cluster, errors } = await openCluster(Orders, Outbox, ...more)
  const client = await cluster.client()
  return { cluster, errors, client, orders: await client.create('/orders', Orders) }
}

async function openWithOutbox(...more: ResourceType[]) {
  const opened = await open(...more)
  return { ...opened, outbox: await opened.client.create('/outbox', Outbox) }
}

/** Runs a handler as a command, and returns its error and what the outbox has afterwards. */
async function run(handler: (c: CommandContext<object, never, object, never, typeof uses>) => unknown) {
  const Probe = defineResource({ name: 'probe', state: {}, uses, commands: { run: (c) => void handler(c) } })
  const { client, outbox } = await openWithOutbox(Probe)
  const probe = await client.create('/probe', Probe)

  const error: unknown = await probe.run().catch((thrown: unknown) => thrown)
  return { error: (error as Error | undefined)?.message, texts: await outbox.list() }
}

describe('a command that writes to another resource', () => {
  it('returns its result, and writes only if it succeeds', async () => {
    const { orders, outbox } = await openWithOutbox()

    const results = await Promise.allSettled(['a', 'cancelled', 'b'].map((id) => orders.place(id)))

    expect(results).toMatchObject([{ value: 1 }, { reason: { code: 'CANCELLED' } }, { value: 2 }])
    expect(await outbox.list()).toEqual(['place a', 'place b'])
  })

  it('can be a function that several handlers share, with the type of their context', async () => {
    const parts = { state: { seats: table<string>() }, events: { taken: event<string>() }, errors: ['TAKEN'] as const, uses }
    const take = (c: CommandContextOf<typeof parts, 'release'>, seat: string): void => {
      // @ts-expect-error The definition has no such code.
      void (() => c.fail('OTHER'))
      if (c.state.seats.has(seat)) return c.fail('TAKEN')

      c.state.seats.set(seat, 'held')
      c.timers.release.cancel(seat)
      c.emit('taken', seat)
      c.uses.outbox.post(seat)
    }
    const Hall = defineResource({
      name: 'hall',
      ...parts,
      timers: { release: (c, seat) => take(c, seat), other: () => undefined },
      commands: { take: (c, seat: string) => take(c, seat), takeFirst: (c) => take(c, 'A1') },
    })
    const { client, outbox } = await openWithOutbox(Hall)
    const hall = await client.create('/hall', Hall)

    await hall.takeFirst()

    await expect(hall.take('A1')).rejects.toMatchObject({ code: 'TAKEN' })
    expect(await outbox.list()).toEqual(['A1'])
  })

  it('changes nothing if the write is refused, and the commands behind it still run once', async () => {
    const { cluster, orders, outbox } = await openWithOutbox()
    await outbox.block('place b')

    const results = await cluster.until(Promise.allSettled(['a', 'b', 'c', 'd'].map((id) => orders.place(id))))

    const refused = { reason: { code: 'BLOCKED', outcome: 'not-applied' } }
    expect(results).toMatchObject([{ value: 1 }, refused, { value: 2 }, { value: 3 }])
    expect(await outbox.list()).toEqual(['place a', 'place c', 'place d'])
  })

  it('writes once across a change of the leader', async () => {
    const { cluster, orders, outbox } = await openWithOutbox()
    const ids = Array.from({ length: 20 }, (_, id) => String(id))

    const placing = Promise.all(ids.map((id) => orders.place(id)))
    await cluster.kill(await cluster.leader())
    await cluster.until(placing)

    expect(await cluster.until(outbox.list())).toEqual(ids.map((id) => `place ${id}`))
  })

  it('fails as a whole while the resource is missing or of another type', async () => {
    const { client, orders } = await open()
    await expect(orders.place('a')).rejects.toMatchObject({ code: 'COPYCAT_UNKNOWN_RESOURCE', retryable: true })

    await client.create('/outbox', Orders)
    await expect(orders.place('a')).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_TYPE', outcome: 'not-applied' })
    expect(await orders.counts()).toMatchObject({ placed: 0 })
  })

  it("doesn't take the deletion of the other resource for that of its own", async () => {
    const { cluster, client, orders } = await openWithOutbox()

    const [, placed] = await cluster.until(Promise.allSettled([client.delete('/outbox'), orders.place('a')]))

    expect(placed).toMatchObject({ reason: { code: 'COPYCAT_UNKNOWN_RESOURCE' } })
  })

  it('replaces a write that has the same key', async () => {
    const { texts } = await run((c) => ['a', 'b'].forEach((text) => c.uses.outbox.postLatest(text)))
    expect(texts).toEqual(['b'])
  })

  it('can make 1,000 writes, but no more', async () => {
    const post = (count: number) => run((c) => Array.from({ length: count }, () => c.uses.outbox.post('')))

    expect((await post(1_000)).texts).toHaveLength(1_000)
    expect(await post(1_001)).toEqual({ error: expect.stringContaining('more than 1000 writes') as string, texts: [] })
  })

  it('cannot read, or call a method that the view lacks', async () => {
    const call = (method: string) => run((c) => (c.uses.outbox as unknown as Record<string, () => void>)[method]!())

    expect((await call('list')).error).toContain("can only write to '/outbox'")
    expect((await call('block')).error).toContain('has no method block')
  })
})

describe('a transaction whose commands write to another resource', () => {
  it('writes once, after its own writes, although a query has run the command on trial', async () => {
    const { client, orders, outbox } = await openWithOutbox()

    await client.transaction(async (t) => {
      t.on(orders).place('a')
      t.on(outbox).post(`placed ${(await t.on(orders).counts()).placed}`)
      t.on(orders).place('b')
    })

    expect(await outbox.list()).toEqual(['placed 1', 'place a', 'place b'])
  })

  it('changes nothing if a later command fails, a write is refused, or the resource is missing', async () => {
    const { client, orders, outbox } = await openWithOutbox()
    const place = (...ids: string[]) => client.transaction((t) => ids.forEach((id) => t.on(orders).place(id)))
    await outbox.block('place b')

    await expect(place('a', 'cancelled')).rejects.toMatchObject({ code: 'CANCELLED' })
    await expect(place('a', 'b')).rejects.toMatchObject({ code: 'BLOCKED' })
    expect(await outbox.list()).toEqual([])

    await client.delete('/outbox')
    await expect(place('a')).rejects.toMatchObject({ code: 'COPYCAT_UNKNOWN_RESOURCE' })
    expect(await orders.counts()).toMatchObject({ placed: 0 })
  })
})

describe('a timer that writes to another resource', () => {
  it('is retried and reported while its write is refused, and holds up no other timer', async () => {
    const { cluster, errors, orders, outbox } = await openWithOutbox()
    await outbox.block('remind b')
    await orders.remind(['a', 'b', 'c'])

    await cluster.advance(10_000)
    expect(await outbox.list()).toEqual(['remind a', 'remind c'])
    expect(await problemsOf(cluster)).toEqual(['COPYCAT_TIMER_FAILED'])
    expect(errors).toEqual([expect.stringContaining('remind b is blocked')])

    await lead(cluster, ((await cluster.leader()) % 3) + 1)
    await cluster.until(outbox.block(undefined))
    await cluster.advance(40_000)
    expect(await outbox.list()).toEqual(['remind a', 'remind c', 'remind b'])
    expect(await orders.counts()).toMatchObject({ reminders: 3 })
    expect(await problemsOf(cluster)).toEqual([])
  })

  it('logs a few entries for each refusal, however many timers are due', async () => {
    const { cluster, orders, outbox } = await openWithOutbox()
    const lastIndex = (): number => cluster.replica(1).server.status.lastIndex
    await outbox.block('remind')
    await orders.remind(Array.from({ length: 100 }, (_, id) => String(id)))

    const before = lastIndex()
    await cluster.advance(1_400)

    expect(lastIndex() - before).toBeGreaterThan(200)
    expect(lastIndex() - before).toBeLessThan(400)
  })

  it('waits in silence for a resource that the application is about to create', async () => {
    const { cluster, errors, client, orders } = await open()
    await orders.remind(['a'])
    await cluster.advance(20_000)
    expect(await problemsOf(cluster)).toEqual([])

    const outbox = await client.create('/outbox', Outbox)
    await cluster.advance(60_000)
    expect({ errors, texts: await outbox.list() }).toEqual({ errors: [], texts: ['remind a'] })
  })

  it('is reported if the resource stays missing', async () => {
    const { cluster, errors, orders } = await open()
    await orders.remind(['a'])

    await cluster.advance(120_000)

    expect(await problemsOf(cluster)).toEqual(['COPYCAT_TIMER_FAILED'])
    expect(errors).toEqual([expect.stringContaining("'/outbox', which does not exist")])
  })

  it('waits in silence for as long as a rolling update takes to bring the type', async () => {
    const { cluster, errors } = await openCluster(Orders)
    await cluster.update(1, [Orders, Outbox])
    const client = await cluster.client()
    const orders = await client.create('/orders', Orders)
    await orders.remind(['a'])
    await cluster.advance(180_000)
    expect(await problemsOf(cluster)).not.toContain('COPYCAT_TIMER_FAILED')

    for (const id of [2, 3]) await cluster.update(id, [Orders, Outbox])
    const outbox = await cluster.until(client.create('/outbox', Outbox))
    await cluster.advance(60_000)
    expect({ errors, texts: await outbox.list() }).toEqual({ errors: [], texts: ['remind a'] })
  })

  it('cannot write an ephemeral value', () => {
    const Probe = defineResource({
      name: 'probe',
      state: {},
      uses,
      timers: { post: (c) => c.uses.outbox.post('a', { persistence: 'EPHEMERAL' }) },
      commands: { arm: (c) => c.timers.post.set('', { after: 1 }) },
    })
    const tester = new StateMachineTester(Probe.stateMachine())
    tester.register().submit(Probe.command('arm'))

    expect(() => tester.advance(10)).toThrow('has no session')
  })
})

it('lets onSessionEnd write to another resource', async () => {
  const Visits = defineResource({
    name: 'visits',
    state: {},
    uses,
    commands: { visit: (c) => c.session },
    onSessionEnd: (c) => c.uses.outbox.post(`left ${c.session}`),
  })
  const { cluster, outbox } = await openWithOutbox(Visits)
  const visitor = await cluster.client()
  const visits = await visitor.create('/visits', Visits)
  const session = await visits.visit()

  await visitor.close()
  await cluster.advance(1_000)

  expect(await outbox.list()).toEqual([`left ${session}`])
})

it('keeps queries and migrations from writing to another resource', async () => {
  const post = (c: unknown): void => (c as { uses: { outbox: { post(text: string): void } } }).uses.outbox.post('a')
  const first = { name: 'probe', state: {}, uses, commands: { run() {} }, queries: { ask: post } }
  const Second = defineResource({ ...first, version: 2, migrations: { 2: post } })
  const cluster = await TestCluster.open({ size: 1, resources: [defineResource(first), Outbox] })
  onTestFinished(() => cluster.close())
  const client = await cluster.client()
  const probe = await client.create('/probe', defineResource(first))
  await expect(probe.ask()).rejects.toThrow('a query must not change anything')

  await cluster.update(1, [Second, Outbox])
  await expect(cluster.until(probe.run())).rejects.toThrow('a migration cannot write to other resources')
})

it('shows a test of the definition alone what its handlers wrote', () => {
  const calls: unknown[] = []
  const tester = new StateMachineTester(Orders.stateMachine((call) => calls.push(call)))
  const session = tester.register()

  session.submit(Orders.command('place', 'a'))
  expect(() => session.submit(Orders.command('place', 'cancelled'))).toThrow('CANCELLED')
  session.submit(Orders.command('remind', ['a']))
  tester.advance(1_000)

  expect(calls).toEqual(['place a', 'remind a'].map((text) => ({ path: '/outbox', method: 'post', args: [text] })))
})

it('shows such a test each argument as it was at its call', () => {
  const Mailer = defineResource({
    name: 'mailer',
    state: {},
    uses,
    commands: {
      mail(c) {
        const mail = { to: '' }
        for (const to of ['ada', 'bob']) c.uses.outbox.post(Object.assign(mail, { to }) as never)
      },
    },
  })
  const mails: unknown[] = []

  new StateMachineTester(Mailer.stateMachine(({ args }) => mails.push(...args))).register().submit(Mailer.command('mail'))

  expect(mails).toEqual([{ to: 'ada' }, { to: 'bob' }])
})

it.each([
  ['a path alone', { a: '/outbox' }, '{ path, type }'],
  ['an invalid path', { a: { path: '', type: Outbox } }, 'path of a resource'],
  ['one path under two names', { a: uses.outbox, b: uses.outbox }, 'one name only'],
  ['a class without transactions', { a: { path: '/a', type: Date } }, 'supports transactions'],
  ['another definition', { a: { path: '/a', type: Orders } }, 'another definition'],
])('refuses to use %s', (_, invalid, message) => {
  expect(() => defineResource({ name: 'probe', state: {}, uses: invalid as never, commands: {} })).toThrow(message)
})
