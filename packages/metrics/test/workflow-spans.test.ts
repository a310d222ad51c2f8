import { defineResource } from '@copycat/define-resource'
import { DistributedJobQueue, type JobHandler } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'
import { SpanStatusCode, trace } from '@opentelemetry/api'
import { expect, it, onTestFinished } from 'vitest'
import { collectTraces } from '../src/opentelemetry.ts'
import { type SpanData, spansOf, startTracing } from './tracing.ts'

const exporter = startTracing()

const Invoices = defineResource({
  name: 'invoices',
  state: {},
  uses: { orders: { path: '/orders', type: DistributedJobQueue } },
  commands: {
    issue: (c) => void c.uses.orders.add('mail'),
    pay: (c, id: number) => void c.uses.orders.send(id, 'paid'),
    remind: (c) => void c.timers.remind.set('', { after: 100 }),
  },
  timers: { remind: (c) => void c.uses.orders.add('reminder') },
})

const named = (name: string): SpanData[] => spansOf(exporter).filter((span) => span.name === name)

function inSpan<T>(name: string, run: () => Promise<T>): Promise<T> {
  return trace.getTracer('shop').startActiveSpan(name, (span) => run().finally(() => span.end()))
}

async function open(handler: JobHandler<unknown, unknown>) {
  const lines: object[] = []
  const loggerWith = (fields: object) => ({
    bindings: () => fields,
    child: loggerWith,
    warn: (data: { err?: Error }) => lines.push({ ...fields, err: data.err, span: trace.getActiveSpan()?.spanContext().spanId }),
  })

  exporter.reset()
  const listener = collectTraces()
  const cluster = await TestCluster.open({
    size: 1,
    resources: [DistributedJobQueue, Invoices],
    logger: loggerWith({}) as object,
  })
  onTestFinished(() => cluster.close().then(() => listener.close()))

  const client = await cluster.client()
  const orders = await client.create('/orders', DistributedJobQueue)
  await orders.work(handler)
  return { cluster, client, orders, lines, invoices: await client.create('/invoices', Invoices) }
}

it.each([undefined, { attempts: 3 }])('each run of a step with the options %j has a span, and a replay none', async (options) => {
  let runs = 0
  const { cluster, orders, lines } = await open(async (job) => {
    await job.step('charge', () => inSpan('payment', async () => 1))
    const ship = (): unknown => ++runs === 1 && Promise.reject(new TypeError('no carrier'))
    await (options === undefined ? job.step('ship', ship) : job.step('ship', ship, options))
  })

  const { id } = await orders.add('order', { name: 'order' })
  await cluster.until(orders.result(id))

  const [first, second] = named('process /orders')
  const steps = named('step /orders')
  expect(steps).toMatchObject([
    { parent: first!.id, attributes: { 'copycat.step.name': 'charge', 'copycat.step.outcome': 'completed' } },
    { parent: first!.id, status: SpanStatusCode.ERROR, attributes: { 'copycat.step.name': 'ship', 'error.type': 'TypeError' } },
    { parent: second!.id, status: SpanStatusCode.UNSET, attributes: { 'copycat.step.name': 'ship' } },
  ])
  expect(named('payment')).toMatchObject([{ parent: steps[0]!.id }])
  expect(first!.attributes['copycat.step.name']).toBe('ship')
  expect(lines).toContainEqual({ queue: '/orders', jobId: id, jobName: 'order', err: expect.any(TypeError), span: first!.id })
})

it('a suspended attempt says what it waits for, and a wait how it has ended', async () => {
  const { cluster, orders } = await open(async (job) => {
    if (job.data === 'child') return
    await job.sleep('rest', 1_000)
    await job.waitForMessage('decision', ['approve', 'reject'], { timeout: 1_000 })
    await job.addChildren('photos', [{ data: 'child', delay: 1_000 }])
    await job.waitForChildren('resized')
  })

  await cluster.until(orders.result((await orders.add('order')).id))

  const suspended = named('process /orders').filter(({ attributes }) => attributes['copycat.job.outcome'] === 'snoozed')
  expect(suspended.map(({ attributes }) => attributes)).toMatchObject([
    { 'copycat.wait.kind': 'sleep', 'copycat.step.name': 'rest' },
    { 'copycat.wait.kind': 'message', 'copycat.step.name': 'decision', 'copycat.wait.messages': ['approve', 'reject'] },
    { 'copycat.wait.kind': 'children', 'copycat.step.name': 'resized' },
  ])
  const outcomes = named('wait /orders').map(({ attributes }) => attributes['copycat.step.outcome'])
  expect(outcomes).toEqual(['waiting', 'timedOut', 'waiting', 'completed'])
})

it('each message is linked to the wait and the attempt that read it, however it was sent', async () => {
  const { cluster, client, orders, invoices } = await open(async (job) => {
    await job.sleep('rest', 1_000)
    for (const name of ['approve', 'ship', 'paid']) await job.waitForMessage(name, name)
  })

  const { id } = await orders.add('order')
  await orders.send(id, 'approve')
  await client.transaction((t) => t.on(orders).send(id, 'ship'))
  await inSpan('POST /pay', () => invoices.pay(id))
  await cluster.until(orders.result(id))

  const senders = [...named('deliver /orders'), ...named('POST /pay')].map((span) => span.id)
  expect(senders).toHaveLength(3)
  expect(named('wait /orders').map(({ links }) => links)).toEqual(senders.map((sender) => [sender]))
  expect(named('process /orders').at(-1)!.links).toEqual([named('send /orders')[0]!.id, ...senders])
})

it('a message that is refused ends its span as an error', async () => {
  const { orders } = await open(() => undefined)

  await expect(orders.send(77, 'approve')).rejects.toThrow('77')

  expect(named('deliver /orders')).toMatchObject([{ attributes: { 'error.type': 'JobNotFoundError' } }])
})

it("a job of a definition's command is in its caller's trace, and that of a timer in none", async () => {
  const { cluster, client, invoices } = await open(() => undefined)

  await inSpan('POST', () => invoices.issue())
  await inSpan('POST', () => client.transaction((t) => t.on(invoices).issue()))
  await inSpan('POST', () => invoices.remind())
  await cluster.advance(1_000)

  const [alone, inTransaction] = named('POST')
  expect(named('process /orders').map(({ parent }) => parent)).toEqual([alone!.id, inTransaction!.id, undefined])
})

it('the span of a step that never ends is closed with its attempt', async () => {
  const { cluster, orders } = await open((job) => job.step('hang', () => new Promise(() => undefined)))

  await orders.add('order', { attemptTimeout: 100, attempts: 1 })
  await cluster.advance(120_000)

  expect(named('step /orders')).toMatchObject([{ attributes: { 'copycat.step.outcome': 'abandoned' } }])
})
