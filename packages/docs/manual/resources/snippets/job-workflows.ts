import assert from 'node:assert/strict'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedJobQueue] })
const copycat = await cluster.client()
const day = 86_400_000
const pay = (amount: number, approver: string): string => `${amount} approved by ${approver}`

// #region messages
type Messages = { approve: { by: string }; reject: void }
const refunds = await copycat.create('/refunds', DistributedJobQueue<number, string, Messages>)

await refunds.work(async (job) => {
  const decision = await job.waitForMessage('decision', ['approve', 'reject'], { timeout: 3 * day })
  if (decision?.name !== 'approve') return 'not paid' // It is undefined after the timeout.
  return job.step('pay', () => pay(job.data, decision.value.by))
})

const { id } = await refunds.add(250)
await refunds.send(id, 'approve', { by: 'ada' }, { key: 'ticket 17' })
// #endregion messages

assert.equal(await refunds.result(id), '250 approved by ada')

const resize = (photo: string): number => photo.length

// #region children
const photos = await copycat.create('/photos', DistributedJobQueue<string | string[], number>)

await photos.work(async ({ data, addChildren, waitForChildren }) => {
  if (typeof data === 'string') return resize(data)

  const resizes = data.map((photo) => ({ data: photo, attempts: 3 }))
  await addChildren('resize', resizes)

  let bytes = 0
  for await (const child of await waitForChildren<number>('resized')) {
    if (child.state === 'completed') bytes += child.result ?? 0
    else console.log(data[child.index], child.error?.message)
  }
  return bytes
})
// #endregion children

const album = await photos.add(['a.jpg', 'bc.jpg'])
assert.equal(await photos.result(album.id), 11)

const trips = await copycat.create('/trips', DistributedJobQueue<string>)
const bookings = new Map<string, string>()

// #region cleanup
await trips.work({
  async trip(job) {
    await job.addCleanup('free the room', { name: 'free', data: String(job.id) })
    await job.step('book', () => bookings.set(String(job.id), job.data))
    await job.waitForMessage('payment', 'paid')
  },
  free: (job) => void bookings.delete(job.data),
})
// #endregion cleanup

const trip = await trips.add('room 12', { name: 'trip' })
await cluster.advance(1_000)
assert.equal(bookings.size, 1)
await trips.cancel(trip.id)
await cluster.advance(1_000)
assert.equal(bookings.size, 0)
