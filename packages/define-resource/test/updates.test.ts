// @module-tag lengthy
import type { ResourceType } from '@copycat/core'
import type { TestCluster } from '@copycat/testing'
import { describe, expect, it } from 'vitest'
import { defineResource, table } from '../src/index.ts'
import { lead, openCluster, problemsOf } from './clusters.ts'
import { Machine, thrownBy } from './machines.ts'
import { Seats } from './seats.ts'

function bookings(maxSeats: number) {
  return defineResource({
    name: 'bookings',
    state: { rows: table<number>() },
    errors: ['TOO_MANY'],
    commands: {
      book: (c, seats: number) => (seats > maxSeats ? c.fail('TOO_MANY') : c.state.rows.set(`${c.state.rows.size}`, seats)),
    },
    queries: { count: (c) => c.state.rows.size },
  })
}

const OldWallet = defineResource({
  name: 'wallet',
  state: { euros: 10, limit: 100 },
  commands: { pay: (c, euros: number) => 100 * (c.state.euros -= euros) },
  queries: { read: (c) => ({ cents: 100 * c.state.euros, limit: c.state.limit, version: 1 }) },
})

function wallet(migrate: (state: { euros: number; cents: number }) => unknown = (state) => (state.cents = 100 * state.euros)) {
  return defineResource({
    name: 'wallet',
    version: 2,
    state: { euros: 0, cents: 500, limit: 20 },
    errors: ['POOR'],
    migrations: { 2: (c) => void migrate(c.state) },
    commands: { pay: (c, euros: number) => (c.state.cents < 100 * euros ? c.fail('POOR') : (c.state.cents -= 100 * euros)) },
    queries: { read: (c) => ({ cents: c.state.cents, limit: c.state.limit, version: 2 }) },
  })
}

const Wallet = wallet()

async function updateAll(cluster: TestCluster, ...resources: ResourceType[]): Promise<void> {
  for (const id of cluster.members) await cluster.update(id, resources)
}

describe('a handler that is edited in place', () => {
  const Before = bookings(10)
  const After = bookings(4)

  it('does not change past results when all members restart with it at once', async () => {
    const { cluster, errors } = await openCluster(Before)
    const client = await cluster.client()
    const resource = await client.create('/bookings', Before)
    const calls = Array.from({ length: 100 }, (_, at) => resource.book(1 + (at % 10)))
    await cluster.until(Promise.all(calls))

    for (const id of cluster.members) await cluster.kill(id)
    await Promise.all(cluster.members.map((id) => cluster.update(id, [After])))

    await expect(cluster.until(resource.book(5))).rejects.toMatchObject({ code: 'TOO_MANY' })
    expect(await resource.count()).toBe(100)
    expect(errors).toEqual([])
  })

  it('keeps what the old leader acknowledges during a rolling deploy', async () => {
    const { cluster, errors } = await openCluster(Before)
    const client = await cluster.client()
    const resource = await client.create('/bookings', Before)
    await lead(cluster, 1)

    for (const id of [3, 2]) {
      await cluster.update(id, [After])
      const calls = Array.from({ length: 100 }, () => resource.book(6))
      await cluster.until(Promise.all(calls))
    }
    await cluster.update(1, [After])

    for (const id of cluster.members) {
      const onMember = await cluster.replica(id).create('/bookings', After)
      expect(await cluster.until(onMember.count())).toBe(200)
    }
    expect(errors).toEqual([])
  })
})

describe('a new version', () => {
  it('sees the initial values with which each resource was created', async () => {
    const { cluster } = await openCluster(OldWallet)
    const client = await cluster.client()
    const paid = await client.create('/paid', Wallet)
    const untouched = await client.create('/untouched', Wallet)
    await paid.pay(1)

    await updateAll(cluster, Wallet)
    const later = await cluster.until(client.create('/later', Wallet))

    const inTransaction = client.transaction((t) => t.on(untouched).read())
    const [ofPaid, ofUntouched, ofLater] = await cluster.until(Promise.all([paid.read(), inTransaction, later.read()]))
    expect(ofPaid).toEqual({ cents: 900, limit: 100, version: 2 })
    expect(ofUntouched).toEqual({ cents: 1_000, limit: 100, version: 2 })
    expect(ofLater).toEqual({ cents: 500, limit: 20, version: 2 })
  })

  it('migrates nothing while it runs only on followers, which forward their queries, so it can be rolled back', async () => {
    const { cluster } = await openCluster(OldWallet)
    await lead(cluster, 1)
    await cluster.update(2, [Wallet])

    const onFollower = await cluster.until(cluster.replica(2).create('/wallet', Wallet))
    await cluster.advance(3_000)
    expect(await onFollower.pay(1)).toBe(900)
    for (const consistency of ['LINEARIZABLE', 'SERIALIZABLE'] as const)
      expect(await cluster.until(onFollower.read(undefined, { consistency }))).toMatchObject({ cents: 900, version: 1 })

    await cluster.update(2, [OldWallet])
    await lead(cluster, 2)
    const rolledBack = await cluster.replica(2).create('/wallet', OldWallet)
    expect(await cluster.until(rolledBack.pay(1))).toBe(800)
  })

  it('gets leadership back from a member that is older than the state, and no call fails meanwhile', async () => {
    const { cluster } = await openCluster(OldWallet)
    const resource = await cluster.replica(1).create('/wallet', Wallet)

    await cluster.update(3, [Wallet])
    await lead(cluster, 3)
    expect(await cluster.until(resource.pay(1))).toBe(900)

    const transferred = cluster.replica(3).server.cluster.transferLeadership(1)
    const calls = Promise.all([resource.pay(1), resource.read()])
    await cluster.until(transferred)
    expect(await cluster.until(calls)).toMatchObject([800, { cents: 800, version: 2 }])

    await cluster.advance(2_000)
    expect(await cluster.leader()).toBe(3)
  })

  it('cannot be rolled back after its migration: calls fail and say why, and nothing is lost', { tags: 'heavy' }, async () => {
    const { cluster } = await openCluster(Wallet)
    const client = await cluster.client()
    const resource = await client.create('/wallet', Wallet)

    await updateAll(cluster, OldWallet)
    for (const call of [() => resource.pay(1), () => resource.read()])
      await expect(cluster.until<unknown>(call())).rejects.toThrow(/needs version 2 or later of the definition 'wallet'/)

    await cluster.advance(1_000)
    expect(await problemsOf(cluster)).toContain('COPYCAT_DEFINITION_MISSING')

    const follower = cluster.members.find((id) => cluster.replica(id).server.state !== 'leader')!
    await cluster.update(follower, [Wallet])
    expect(await cluster.until(resource.pay(1))).toBe(400)
  })

  it('keeps its migration even if the command that triggered it is refused', () => {
    let runs = 0
    const machine = new Machine(OldWallet)

    machine.restart(wallet((state) => (state.cents = ++runs)))

    expect(thrownBy(() => machine.command('pay', 1))).toMatchObject({ code: 'POOR' })
    expect(machine.query('read')).toMatchObject({ cents: 1 })
    expect(runs).toBe(1)
  })

  it('runs all missing migrations in order', () => {
    const state = { log: [] as number[] }
    const machine = new Machine(defineResource({ name: 'log', version: 2, state, commands: {} }))
    const to = (version: number) => (c: { state: typeof state }) => void c.state.log.push(version)
    const migrations = { 4: to(4), 2: to(2), 3: to(3) }

    machine.restart(defineResource({ name: 'log', version: 4, state, migrations, commands: { read: (c) => c.state.log } }))

    expect(machine.command('read')).toEqual([3, 4])
    expect(machine.command('read'), 'they run only once').toEqual([3, 4])
  })

  it.each<[string, Parameters<typeof wallet>[0], RegExp]>([
    [
      'throws',
      (state) => {
        state.euros = 0
        JSON.parse('{')
      },
      /to version 2 failed.*SyntaxError.*Fix it/,
    ],
    ['does not fit into an entry', (state) => Object.assign(state, { euros: 'x'.repeat(9e6) }), /maxEntrySize.*table, row/],
  ])('whose migration %s changes nothing, and can be corrected in place or rolled back', (_name, migrate, message) => {
    const machine = new Machine(OldWallet)

    machine.restart(wallet(migrate))
    const error = { code: 'COPYCAT_MIGRATION_FAILED', outcome: 'not-applied', message: expect.stringMatching(message) }
    expect(thrownBy(() => machine.command('pay', 1))).toMatchObject(error)

    machine.restart(OldWallet)
    expect(machine.command('pay', 1)).toBe(900)

    machine.restart(Wallet)
    expect(machine.command('pay', 1)).toBe(800)
  })
})

describe('members without the definition', () => {
  it(
    'hand over to the one that has it when a resource is created, and follow it through snapshots and timers',
    { tags: 'heavy' },
    async () => {
      const { cluster, errors } = await openCluster(OldWallet)
      await lead(cluster, 1)
      await cluster.update(3, [OldWallet, Seats])

      const client = await cluster.client()
      const seats = await cluster.until(client.create('/seats', Seats))
      await cluster.until(seats.hold({ seats: ['1', 'late'], ms: 30_000 }))
      expect(await cluster.leader()).toBe(3)

      await seats.book({ seat: '1', name: 'Ada' })
      for (const id of [1, 2]) await cluster.until(cluster.replica(id).server.cluster.backup(`backup-${id}`))
      await cluster.update(1, [OldWallet])
      expect(cluster.replica(1).server.status.snapshotIndex).toBeGreaterThan(0)

      // The timer comes due while no member can run it.
      await cluster.kill(3)
      await cluster.advance(35_000)

      await cluster.restart(3)
      await cluster.advance(3_000)
      expect(await cluster.until(seats.held())).toEqual([])
      expect(await cluster.until(seats.owner('1'))).toBe('Ada')
      expect(errors).toEqual([])
    },
  )
})

it('a definition is no reason to warn about edited code after a crash', () => {
  expect(new Machine(OldWallet).manager.hasCustomCode).toBe(false)
})
