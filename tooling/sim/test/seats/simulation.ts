import assert from 'node:assert/strict'
import { defineResource, event, table } from '@copycat/define-resource'
import { drawOptions, runScript } from '../../src/simulator/scripted/run-script.ts'

/** Seats that are held for a while, and then booked or free again. */
const Seats = defineResource({
  name: 'seats',
  state: { holds: table<number>(), sold: table<string>() },
  events: { freed: event<{ seat: string }>() },
  errors: ['TAKEN', 'NOT_YOURS'],
  timers: {
    expire(c, seat) {
      c.state.holds.delete(seat)
      c.emit('freed', { seat })
    },
  },
  commands: {
    hold(c, { seats, ms }: { seats: string[]; ms: number }) {
      for (const seat of seats) {
        if (c.state.holds.has(seat) || c.state.sold.has(seat)) c.fail('TAKEN', `${seat} is taken`, { seat })
        c.state.holds.set(seat, c.session)
        c.timers.expire.set(seat, { after: ms, orSessionEnd: true })
      }
      return c.now + ms
    },
    book(c, { seat, name }: { seat: string; name: string }) {
      if (c.state.holds.get(seat) !== c.session) c.fail('NOT_YOURS')
      c.state.holds.delete(seat)
      c.timers.expire.cancel(seat)
      c.state.sold.set(seat, name)
    },
  },
  queries: {
    owner: (c, seat: string) => c.state.sold.get(seat),
    held: (c) => Array.from(c.state.holds.entries(), ([seat]) => seat),
  },
})

/** Runs the seeds from 1 to `seeds`, and returns the number of snapshots that servers installed. */
export async function simulateSeats(seeds: number): Promise<number> {
  let installed = 0
  for (let seed = 1; seed <= seeds; seed++) {
    const { violation, acknowledged, installedSnapshots } = await sellSeats(seed)
    assert.equal(violation, undefined, `seed ${seed}: ${violation?.message}`)
    assert(acknowledged > 0, `seed ${seed} acknowledged nothing`)

    installed += installedSnapshots
  }

  return installed
}

/** Clients buy pairs of seats under faults. No seat is sold twice, and a hold that fails leaves none behind. */
function sellSeats(seed: number): ReturnType<typeof runScript> {
  const drawn = drawOptions(seed, 'default')
  const options = {
    ...drawn,
    servers: 3,
    clients: 3,
    loops: 1 + (seed % 2),
    thinkMillis: 300,
    // A run writes very little, so only small logs make followers need snapshots.
    snapshotThresholdBytes: 4_096,
    maxSegmentSize: Math.min(drawn.maxSegmentSize, 8_192),
    faultMillis: 10_000,
    faultFreeMillis: Math.min(drawn.faultFreeMillis, 1_000),
    healedMillis: drawn.healing === 'all' ? 20_000 : 30_000,
  }

  const sold = new Map<string, string>()
  return runScript(options, [Seats], async (copycat, client) => {
    const seats = await copycat.create('/seats', Seats)
    const name = `${client.name} ${client.now()} ${client.random.integer(1e9)}`
    const own = `seat of ${name}`
    const shared = String(client.random.integer(300))

    try {
      await seats.hold({ seats: [own, shared], ms: 800 })
      await copycat.transaction((t) => [own, shared].forEach((seat) => t.on(seats).book({ seat, name })))
    } catch (error) {
      if (Seats.failed(error, 'TAKEN')) assert(!(await seats.held()).includes(own), 'a hold has failed, but left a seat held')
      else if (Seats.failed(error, 'NOT_YOURS')) assert.equal(await seats.owner(own), undefined, 'half of a pair was sold')
      else throw error
      return
    }
    assert(!sold.has(shared), `seat ${shared} was sold twice`)

    sold.set(shared, name)
    assert.equal(await seats.owner(shared), name)
  })
}
