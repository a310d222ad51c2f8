import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'
import { context, propagation, ROOT_CONTEXT, SpanStatusCode, trace } from '@opentelemetry/api'
import { expect, it, onTestFinished, vi } from 'vitest'
import { collectTraces } from '../src/opentelemetry.ts'
import { spansOf, startTracing } from './tracing.ts'

const exporter = startTracing()

async function open() {
  exporter.reset()
  const listener = collectTraces()
  const cluster = await TestCluster.open({ size: 1, resources: [DistributedJobQueue], logger: {} })
  onTestFinished(() => cluster.close().then(() => listener.close()))

  const client = await cluster.client()
  return { cluster, client, listener, mails: await client.create('/mails', DistributedJobQueue<string>) }
}

it('each attempt is a child of the span that added the job, and only a failed one is an error', async () => {
  const { cluster, mails } = await open()
  let runs = 0

  await mails.work((job) => {
    runs += 1
    if (runs === 1) throw new TypeError('no address')
    if (runs === 2) job.snooze(100)
  })

  const { id } = await mails.add('ada', { name: 'receipt' })
  await cluster.until(mails.result(id))

  const send = spansOf(exporter).find(({ name }) => name === 'send /mails')!
  const attempts = spansOf(exporter).filter(({ name }) => name === 'process /mails')
  const common = {
    'messaging.system': 'copycat',
    'messaging.destination.name': '/mails',
    'messaging.message.id': String(id),
    'copycat.job.name': 'receipt',
  }
  expect(send.attributes).toEqual({ ...common, 'messaging.operation.name': 'send', 'messaging.operation.type': 'send' })

  const attempt = (status: SpanStatusCode, attributes: object): object => ({
    parent: send.id,
    status,
    attributes: { ...common, 'messaging.operation.type': 'process', ...attributes },
  })

  expect(attempts).toMatchObject([
    attempt(SpanStatusCode.ERROR, { 'copycat.job.attempt': 1, 'copycat.job.outcome': 'failed', 'error.type': 'TypeError' }),
    attempt(SpanStatusCode.UNSET, { 'copycat.job.attempt': 2, 'copycat.job.outcome': 'snoozed' }),
    attempt(SpanStatusCode.UNSET, { 'copycat.job.attempt': 2, 'copycat.job.outcome': 'completed' }),
  ])
})

it('jobs of addBulk and of a transaction carry the trace, until the listener is closed', async () => {
  const { client, mails, listener } = await open()

  await mails.addBulk([{ data: 'ada' }, { data: 'bob' }])
  await client.transaction((t) => t.on(mails).add('eve'))
  listener.close()
  await mails.add('joe')
  const [bulk, single, ...others] = spansOf(exporter)

  expect(bulk!.attributes['messaging.batch.message_count']).toBe(2)
  expect(others).toEqual([])
  expect((await mails.list('waiting')).jobs.map(({ traceContext }) => traceContext)).toEqual([
    ...[bulk!, bulk!, single!].map(({ trace, id }) => `00-${trace}-${id}-01`),
    undefined,
  ])
})

it.each([
  ['reaches the handler', 'tenant 17', 'tenant 17'],
  ['that is too large is left out, and the trace is not', 'x'.repeat(600), undefined],
])('baggage %s', async (_, value, arrived) => {
  const { cluster, mails } = await open()
  await mails.work(() => propagation.getActiveBaggage()?.getEntry('tenant')?.value)
  const withBaggage = propagation.setBaggage(context.active(), propagation.createBaggage({ tenant: { value } }))
  const { id } = await context.with(withBaggage, () => mails.add('ada'))
  expect(await cluster.until(mails.result(id))).toBe(arrived)

  const [one, other] = spansOf(exporter)
  expect(one!.trace).toBe(other!.trace)
})

it('a job whose trace context makes no sense runs in a trace of its own', async () => {
  const { cluster, mails } = await open()

  await mails.work(() => 'sent')
  const { id } = await mails.add('ada', { traceContext: '__proto__=%ZZ&traceparent=1' })

  expect(await cluster.until(mails.result(id))).toBe('sent')
  expect(spansOf(exporter).find(({ name }) => name === 'process /mails')).toMatchObject({ parent: undefined, links: [] })
})

async function expectJobToCarryItsTrace(): Promise<void> {
  const { mails } = await open()

  await mails.add('ada')

  const [send] = spansOf(exporter)
  const { jobs } = await mails.list('waiting')
  expect(jobs).toMatchObject([{ traceContext: `00-${send!.trace}-${send!.id}-01` }])
}

it("a job carries its trace if the propagator accepts only the active context, as Sentry's does", async () => {
  const inject = propagation.inject.bind(propagation)
  const picky = vi.spyOn(propagation, 'inject').mockImplementation((given, carrier) => {
    if (given === context.active()) inject(given, carrier)
  })
  onTestFinished(() => picky.mockRestore())

  await expectJobToCarryItsTrace()
})

it('a job carries its trace without a context manager', async () => {
  const active = vi.spyOn(context, 'active').mockReturnValue(ROOT_CONTEXT)
  onTestFinished(() => active.mockRestore())

  await expectJobToCarryItsTrace()
})

it('a job without a producer asks for a root span, because Sentry would reuse a trace', async () => {
  using startSpan = vi.spyOn(trace.getTracer('@copycat/metrics'), 'startSpan')
  const { cluster, mails } = await open()
  await mails.work(() => 'sent')

  await mails.schedule('digest', { every: 1_000 }, 'ada')
  await cluster.advance(2_000)

  expect(startSpan).toHaveBeenCalledWith('process /mails', expect.objectContaining({ root: true }), ROOT_CONTEXT)
})
