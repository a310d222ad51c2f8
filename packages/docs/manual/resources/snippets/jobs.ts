import assert from 'node:assert/strict'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedJobQueue, UnrecoverableError } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedJobQueue, DistributedMap] })
const copycat = await cluster.client()
const hour = 3_600_000
const day = 86_400_000
const sent: string[] = []
let failures = 2

async function send(to: string, _: { signal: AbortSignal }): Promise<string> {
  if (failures-- > 0) throw new Error('the mail server is down')
  return `receipt ${sent.push(to)}`
}

// #region work
const mails = await copycat.create('/mails', DistributedJobQueue<{ to: string }, string>)

// This worker runs up to three jobs at a time.
const worker = await mails.work(
  async ({ data, signal }) => {
    if (!data.to.includes('@')) throw new UnrecoverableError('invalid address')
    return send(data.to, { signal })
  },
  { concurrency: 3 },
)

const { id } = await mails.add({ to: 'ada@example.org' })
// #endregion work

const retries = cluster.advance(5_000)
// #region result
const receipt = await mails.result(id, { timeout: 60_000 })
// #endregion result
await retries
assert.equal(receipt, 'receipt 1')
assert.equal((await mails.get(id))?.attemptsMade, 3)

// #region options
await mails.add(
  { to: 'grace@example.org' },
  { name: 'welcome', delay: 60_000, attempts: 5, backoff: { delay: 10_000, factor: 3 }, attemptTimeout: 30_000 },
)
// #endregion options
await cluster.advance(59_000)
assert.equal(sent.length, 1)
await cluster.advance(2_000)
assert.equal(sent.length, 2)

for (const appointment of [new Date('2100-03-01'), new Date('2100-04-01')]) {
  // #region replace
  // Call this whenever the appointment is booked or moved.
  await mails.add(
    { to: 'ada@example.org' },
    { name: 'reminder', runAt: appointment.getTime() - day, key: 'remind ada', onDuplicate: 'replace' },
  )
  // #endregion replace
}
assert.equal((await mails.counts()).delayed, 1)
assert.equal((await mails.get({ key: 'remind ada' }))?.dueAt, Date.parse('2100-03-31'))
// #region cancel
await mails.cancel({ key: 'remind ada' })
// #endregion cancel
assert.equal((await mails.counts()).delayed, 0)

// #region limits
await mails.configure({
  globalConcurrency: 50,
  groupConcurrency: 2,
  rateLimit: { max: 100, duration: 1_000 },
  groupRateLimit: { max: 10, duration: 60_000 },
})
await mails.add({ to: 'edsger@example.org' }, { group: 'customer 17' })
// #endregion limits

// #region groups
await mails.configureGroup('customer 17', { concurrency: 10 }) // Pass null to return to the queue's limit.
await mails.pause({ group: 'customer 17' })

// The customer is back, so deliver now.
await mails.resume({ group: 'customer 17' })
await mails.promoteAll({ group: 'customer 17', state: 'retrying' })
// #endregion groups

await mails.add({ to: 'nobody' }, { name: 'welcome' })
await cluster.advance(1_000)
assert.equal((await mails.counts()).failed, 1)

// #region failed
for await (const job of mails.jobs('failed', { reverse: true })) console.log(job.id, job.data, job.error?.stack)

await mails.retryAll({ name: 'welcome' })
await mails.clean({ state: 'failed', age: 7 * day })
await mails.configure({ retention: { completed: { count: 1_000, age: hour } } })
// #endregion failed
await cluster.advance(1_000)
assert.equal((await mails.counts()).failed, 1)

// #region transaction
const orders = await copycat.create('/orders', DistributedJobQueue<{ customer: string }>)
const points = await copycat.create('/points', DistributedMap<string, number>)

await orders.work((job) =>
  copycat.transaction(async (t) => {
    const { customer } = job.data
    t.on(points).set(customer, ((await t.on(points).get(customer)) ?? 0) + 10)
    t.on(mails).add({ to: customer })
    t.on(orders).complete(job)
  }),
)
// #endregion transaction
const lastOrder = await orders.add({ customer: 'barbara@example.org' })
await orders.result(lastOrder.id)
await cluster.advance(1_000)
assert.equal(await points.get('barbara@example.org'), 10)
assert.equal(sent.at(-1), 'barbara@example.org')

// #region close
await worker.close({ timeout: 10_000 })
// #endregion close
assert.equal((await mails.counts()).workers, 0)
