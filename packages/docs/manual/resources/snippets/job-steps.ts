import assert from 'node:assert/strict'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedJobQueue] })
const copycat = await cluster.client()
const orders = await copycat.create('/orders', DistributedJobQueue<{ id: string }>)
let charges = 0

const statuses = [429, 500, 200]
const payments = { charge: async (_order: object, _options: { idempotencyKey: string }) => `charge ${++charges}` }
const carrier = {
  async book(_order: object, _chargeId: string) {
    const status = statuses.shift()!
    return { status, ok: status === 200 }
  },
}

// #region steps
await orders.work(async (job) => {
  const order = job.data
  const chargeId = await job.step('charge', () => payments.charge(order, { idempotencyKey: order.id }))
  await job.step('ship', async () => {
    const response = await carrier.book(order, chargeId)
    if (response.status === 429) job.snooze(40_000) // Rate limited, so try this step again later.
    if (!response.ok) throw new Error(`the carrier returned ${response.status}`)
  })
})
// #endregion steps

const { id } = await orders.add({ id: 'order 17' })
await cluster.advance(45_000)
const job = await orders.get(id)
assert.equal(job?.state, 'completed')
assert.equal(job.attemptsMade, 2)
assert.equal(charges, 1)
assert.deepEqual(statuses, [])

const signups = await copycat.create('/signups', DistributedJobQueue<string>)
const subjects: string[] = []
const sendMail = (_to: string, subject: string): void => void subjects.push(subject)

// #region sleep
await signups.work(async (job) => {
  await job.step('welcome', () => sendMail(job.data, 'Welcome'))
  await job.sleep('first day', 86_400_000)
  await job.step('tips', () => sendMail(job.data, 'Three tips'))
})
// #endregion sleep

const signup = await signups.add('ada@example.org')
await cluster.advance(1_000)
const sleeping = await signups.get(signup.id)
assert.equal(sleeping?.state, 'delayed')
assert.deepEqual(subjects, ['Welcome'])

const bills = await copycat.create('/bills', DistributedJobQueue<string>)
let declines = 0
const chargeCard = (_customer: string, _signal: AbortSignal): Promise<void> => Promise.reject(new Error(`decline ${++declines}`))

// #region fallback
await bills.work(async (job) => {
  try {
    await job.step('charge', (signal) => chargeCard(job.data, signal), { attempts: 3, timeout: 30_000 })
  } catch {
    await job.step('invoice', () => sendMail(job.data, 'Your invoice'))
  }
})
// #endregion fallback

await bills.add('ada@example.org')
await cluster.advance(10_000)
assert.equal(declines, 3)
assert.equal(subjects.at(-1), 'Your invoice')

class CardDeclinedError extends Error {}
const renewals = await copycat.create('/renewals', DistributedJobQueue<string>)
const chargeRenewal = (_customer: string): Promise<void> => Promise.reject(new CardDeclinedError())

// #region declined
await renewals.work(async (job) => {
  const { declined } = await job.step('charge', async () => {
    try {
      await chargeRenewal(job.data)
      return { declined: false }
    } catch (error) {
      if (error instanceof CardDeclinedError) return { declined: true }
      throw error // Any other failure is retried.
    }
  })

  if (declined) await job.step('remind', () => sendMail(job.data, 'Please update your card'))
})
// #endregion declined

await renewals.add('ada@example.org')
await cluster.advance(1_000)
assert.equal(subjects.at(-1), 'Please update your card')
