// @module-tag heavy
// Runs the manual's safe ways under "What an edit does" through rolling updates.
import type { ResourceType } from '@copycat/core'
import type { TestCluster } from '@copycat/testing'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import type { InputSchema } from '../src/definition.ts'
import { defineResource, table } from '../src/index.ts'
import { lead, openCluster } from './clusters.ts'
import { Machine, thrownBy } from './machines.ts'

/** Updates the members with the leader last, and calls `use` after each of them. */
async function deploy(cluster: TestCluster, type: ResourceType, use: () => Promise<unknown> = async () => {}): Promise<void> {
  await lead(cluster, 3)

  for (const id of cluster.members) {
    await cluster.update(id, [type])
    await cluster.until(use())
  }
}

describe('changing an input', () => {
  const shopWith = (schema: InputSchema) =>
    defineResource({
      name: 'shop',
      state: { orders: [] as unknown[] },
      input: { place: schema },
      commands: { place: (c, order) => c.state.orders.push(order) },
      queries: { orders: (c) => c.state.orders },
    })

  const First = shopWith(z.object({ id: z.int() }))
  const Accepting = shopWith(z.object({ id: z.int(), address: z.string().optional() }))
  const Sending = shopWith(z.object({ id: z.int(), address: z.string().default('Elm Street') }))

  it('loses nothing and rejects nothing if one release accepts it and the next sends it', async () => {
    const { cluster } = await openCluster(First)
    const client = await cluster.client()
    const accepting = await client.create('/shop', Accepting)
    const otherClient = await cluster.client()
    const sending = await otherClient.create('/shop', Sending)

    await deploy(cluster, Accepting, () => accepting.place({ id: 1 }))
    await deploy(cluster, Sending, () => sending.place({ id: 2 }))

    const plain = { id: 1 }
    const addressed = { id: 2, address: 'Elm Street' }
    expect(await cluster.until(sending.orders())).toEqual([plain, plain, plain, addressed, addressed, addressed])
  })

  it('rejects no old caller if a removed field stays optional for one release', async () => {
    const { cluster } = await openCluster(Sending)
    const client = await cluster.client()
    const sending = await client.create('/shop', Sending)
    const otherClient = await cluster.client()
    const accepting = await otherClient.create('/shop', Accepting)

    await deploy(cluster, Accepting, () => Promise.all([sending.place({ id: 1 }), accepting.place({ id: 2 })]))
    await deploy(cluster, First, () => accepting.place({ id: 3 }))

    expect(await cluster.until(accepting.orders())).toHaveLength(9)
    await expect(cluster.until(sending.place({ id: 4 }))).rejects.toMatchObject({ code: 'COPYCAT_INVALID_INPUT' })
  })

  it('is rejected by an old leader, even if the field is only a default', async () => {
    const { cluster } = await openCluster(First)
    const client = await cluster.client()
    const sending = await client.create('/shop', Sending)

    const placing = cluster.until(sending.place({ id: 1 }))

    await expect(placing).rejects.toMatchObject({ code: 'COPYCAT_INVALID_INPUT', outcome: 'not-applied' })
  })
})

describe('adding to the state', () => {
  const First = defineResource({ name: 'hall', state: { limits: { rows: 10 } }, commands: {} })
  const state = { limits: { rows: 10, seats: 4 }, maxSeats: 4 }

  it('gives existing resources a top-level field, but no property inside an object', async () => {
    const Next = defineResource({
      name: 'hall',
      state,
      commands: {},
      queries: { read: (c) => ({ limits: c.state.limits, maxSeats: c.state.maxSeats }) },
    })
    const { cluster } = await openCluster(First)
    const client = await cluster.client()
    const hall = await client.create('/hall', Next)

    await deploy(cluster, Next)

    expect(await cluster.until(hall.read())).toEqual({ limits: { rows: 10 }, maxSeats: 4 })
  })

  it('gives them that property in a migration', async () => {
    const Next = defineResource({
      name: 'hall',
      version: 2,
      state,
      migrations: { 2: (c) => void (c.state.limits.seats = 4) },
      commands: {},
      queries: { read: (c) => c.state.limits },
    })
    const { cluster } = await openCluster(First)
    const client = await cluster.client()
    const hall = await client.create('/hall', Next)

    await deploy(cluster, Next)

    expect(await cluster.until(hall.read())).toEqual({ rows: 10, seats: 4 })
  })
})

describe('replacing a field', () => {
  const ticketsWith = (field: string, initial: unknown = 0, more: object = {}) =>
    defineResource({
      name: 'tickets',
      state: { [field]: initial },
      commands: { set: (c, value: unknown) => void (c.state[field] = value) },
      queries: { get: (c) => c.state[field] },
      ...more,
    })

  function machineWith(value: unknown): Machine {
    const machine = new Machine(ticketsWith('old'))
    machine.command('set', value)
    return machine
  }

  it.each([
    ['has data', 7, 0],
    ['is empty, but the new one is not', 0, 100],
    ['is an empty list, but the new one is not', [], ['seat']],
    ['becomes a table', 7, table()],
  ])('is refused until the old code is back, if the field %s', (_, value, initial) => {
    const machine = machineWith(value)

    machine.restart(ticketsWith('fresh', initial))
    expect(() => machine.command('set', 1)).toThrow(/data in the field old, .* new field fresh/)
    expect(thrownBy(() => machine.query('get'))).toMatchObject({ code: 'COPYCAT_MIGRATION_FAILED', outcome: 'not-applied' })

    machine.restart(ticketsWith('old'))
    expect(machine.query('get')).toEqual(value)
  })

  it('is refused for a table with rows', () => {
    const machine = new Machine(
      defineResource({ name: 'tickets', state: { sold: table() }, commands: { sell: (c) => c.state.sold.set('1', true) } }),
    )
    machine.command('sell')

    machine.restart(ticketsWith('taken', table()))

    expect(() => machine.command('set', 1)).toThrow('data in the field sold')
  })

  it.each([
    [{}, []],
    [null, []],
    [[], null],
    [null, { open: true }],
    [[], { open: true }],
  ])('is accepted if it was cleared to %j, and the new one starts as %j', (value, initial) => {
    const machine = machineWith(value)

    machine.restart(ticketsWith('fresh', initial))

    expect(machine.query('get')).toEqual(initial)
  })

  it.each([
    ['was cleared', 0, {}],
    ['has a new version', 7, { version: 2, migrations: { 2() {} } }],
  ])('is accepted if it %s', (_, value, more) => {
    const machine = machineWith(value)

    machine.restart(ticketsWith('fresh', 'new', more))
    machine.command('set', 'newer')

    expect(machine.query('get')).toBe('newer')
  })
})

it('a renamed timer can be canceled if both handlers stay and both names are canceled', async () => {
  const lapseAfter = 120_000
  const holdsWith = (sets: 'expire' | 'lapse') =>
    defineResource({
      name: 'holds',
      state: { lapsed: [] as string[] },
      timers: {
        expire: (c, seat) => void c.state.lapsed.push(seat),
        lapse: (c, seat) => void c.state.lapsed.push(seat),
      },
      commands: {
        hold: (c, seat: string) => c.timers[sets].set(seat, { after: lapseAfter }),
        book(c, seat: string) {
          c.timers.expire.cancel(seat)
          c.timers.lapse.cancel(seat)
        },
      },
      queries: { lapsed: (c) => c.state.lapsed },
    })
  const { cluster } = await openCluster(holdsWith('expire'))
  const client = await cluster.client()
  const holds = await client.create('/holds', holdsWith('lapse'))
  await cluster.until(Promise.all([holds.hold('old, booked'), holds.hold('old')]))

  await deploy(cluster, holdsWith('lapse'))
  await cluster.until(Promise.all([holds.hold('new, booked'), holds.hold('new')]))
  await cluster.until(Promise.all([holds.book('old, booked'), holds.book('new, booked')]))
  await cluster.advance(2 * lapseAfter)

  expect(await cluster.until(holds.lapsed())).toEqual(['old', 'new'])
})

describe('adding onSessionEnd', () => {
  const state = { guests: table<boolean>() }
  const First = defineResource({ name: 'room', state, commands: { enter: (c) => c.state.guests.set(`${c.session}`, true) } })
  const Room = defineResource({
    name: 'room',
    state,
    commands: { enter: (c) => c.state.guests.set(`${c.session}`, true) },
    queries: { count: (c) => c.state.guests.size },
    onSessionEnd: (c) => void c.state.guests.delete(`${c.session}`),
  })

  it.each([
    ['skips a session that stored its data before that deploy', 'before', 1],
    ['cleans up what is stored after that deploy, even by an older session', 'after', 0],
  ])('%s', async (_, when, guestsLeft) => {
    const { cluster } = await openCluster(First)
    const guest = await cluster.client()
    const room = await guest.create('/room', Room)

    if (when === 'before') await cluster.until(room.enter())
    await deploy(cluster, Room)
    if (when === 'after') await cluster.until(room.enter())
    await cluster.until(guest.close())
    await cluster.advance(1_000)

    const observed = await cluster.until(cluster.replica(1).create('/room', Room))
    expect(await cluster.until(observed.count())).toBe(guestsLeft)
  })
})
