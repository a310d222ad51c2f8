import assert from 'node:assert/strict'
import { TestCluster } from '@copycat/testing'
// #region seats
import { defineResource, DistributedJobQueue, event, table } from '@copycat/all'
import { z } from 'zod'

const Seats = defineResource({
  name: 'seats',
  state: { holds: table<number>(), sold: table<string>() },
  events: { freed: event<{ seat: string }>() },
  errors: ['TAKEN', 'NOT_YOURS'],
  input: {
    hold: z.object({ seats: z.array(z.string()), ms: z.int().min(1).max(600_000) }),
    book: z.object({ seat: z.string(), name: z.string() }),
    owner: z.string(),
  },
  timers: {
    expire(c, seat) {
      c.state.holds.delete(seat)
      c.emit('freed', { seat })
    },
  },
  commands: {
    hold(c, { seats, ms }) {
      for (const seat of seats) {
        if (c.state.holds.has(seat) || c.state.sold.has(seat)) return c.fail('TAKEN', `${seat} is taken`, { seat })
        c.state.holds.set(seat, c.session)
        c.timers.expire.set(seat, { after: ms, orSessionEnd: true })
      }
      return c.now + ms
    },
    book(c, { seat, name }) {
      if (c.state.holds.get(seat) !== c.session) return c.fail('NOT_YOURS')

      c.state.holds.delete(seat)
      c.timers.expire.cancel(seat)
      c.state.sold.set(seat, name)
    },
  },
  queries: { owner: (c, seat) => c.state.sold.get(seat) },
})
// #endregion seats

await using cluster = await TestCluster.open({ resources: [Seats, DistributedJobQueue] })
const copycat = await cluster.client()

// #region use
const seats = await copycat.create('/concert', Seats)
const mails = await copycat.create('/mails', DistributedJobQueue<string>)
await seats.on('freed', ({ seat }) => console.log(seat, 'is free'))

await seats.hold({ seats: ['7A', '7B'], ms: 60_000 })
await copycat.transaction((t) => {
  t.on(seats).book({ seat: '7A', name: 'Ada' })
  t.on(mails).add('a ticket for Ada')
})

try {
  await seats.hold({ seats: ['7C', '7B'], ms: 500 }, { timeout: 5_000 })
} catch (error) {
  if (!Seats.failed(error, 'TAKEN')) throw error
  console.log(error.outcome, error.data) // not-applied { seat: '7B' } (the hold on 7C is discarded too)
}
// #endregion use

const owner: string | undefined = await seats.owner('7A')
assert.equal(owner, 'Ada')
await seats.hold({ seats: ['7C'], ms: 500 })
