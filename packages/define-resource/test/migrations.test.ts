import type { ResourceType } from '@copycat/core'
import type { TestCluster } from '@copycat/testing'
import { describe, expect, it } from 'vitest'
import { type CommandContext, defineResource, type Table, table } from '../src/index.ts'
import { openCluster } from './clusters.ts'
import { Machine, thrownBy } from './machines.ts'

type Context = CommandContext<{ prices: Table<number>; sum: number }> & { continueLater(cursor?: string): void }
type Migration = (c: Context, cursor: string | undefined) => void

const sumOf = (prices: Table<number>): number => [...prices.entries()].reduce((sum, [, price]) => sum + price, 0)

function shop(version: number, migrations: Record<number, Migration> = {}) {
  return defineResource({
    name: 'shop',
    version,
    state: { prices: table<number>(), sum: 0 },
    migrations,
    timers: { count: (c) => void (c.state.sum = sumOf(c.state.prices)) },
    commands: {
      fill: (c) => ['a', 'b', 'c'].forEach((key) => c.state.prices.set(key, 1)),
      countSoon: (c) => c.timers.count.set('', { after: 1 }),
      total: (c) => sumOf(c.state.prices),
    },
    queries: { sum: (c) => c.state.sum },
  })
}

/** Converts one row in each slice. */
const toCents: Migration = (c, after) => {
  const [row] = c.state.prices.entries({ after })
  if (row === undefined) return
  c.state.prices.set(row[0], 100 * row[1])
  c.continueLater(row[0])
}
const addUp: Migration = (c) => void (c.state.sum = sumOf(c.state.prices))
const [First, Second, Third] = [shop(1), shop(2, { 2: toCents }), shop(3, { 2: toCents, 3: addUp })]
const migrating = { code: 'COPYCAT_MIGRATING', retryable: true }

function updatedTo(type: typeof First): Machine {
  const machine = new Machine(First)
  machine.command('fill')
  machine.restart(type)
  return machine
}

const totalOf = (machine: Machine): unknown => thrownBy(() => machine.command('total'))

function runSlices(machine: Machine): void {
  for (let slice = 0; slice < 5; slice++) machine.advance(1)
}

async function deploy(cluster: TestCluster, type: ResourceType): Promise<void> {
  for (const id of cluster.members) await cluster.update(id, [type])
}

describe('a missing migration', () => {
  it.each([
    [2, shop(2)],
    [2, shop(3, { 3: addUp })],
    [3, shop(4, { 2: toCents, 4: addUp })],
  ])('to version %i fails the call and changes nothing', (version, type) => {
    const machine = updatedTo(type)
    const before = [...machine.manager.snapshot()]
    expect(totalOf(machine)).toMatchObject({ code: 'COPYCAT_MIGRATION_FAILED', outcome: 'not-applied' })
    expect(String(totalOf(machine))).toContain(`to version ${version}, which the definition lacks`)
    expect([...machine.manager.snapshot()]).toEqual(before)
  })

  it('is not skipped if it was removed halfway through', () => {
    const machine = updatedTo(Second)
    totalOf(machine)
    machine.restart(shop(2))
    runSlices(machine)
    expect(String(totalOf(machine))).toContain('which the definition lacks')
  })

  it('can be avoided, because the health report has the oldest stored version', async () => {
    const { cluster } = await openCluster(First)
    const client = await cluster.client()
    const shops = [await client.create('/busy', First), await client.create('/idle', First)]
    await deploy(cluster, shop(2, { 2: addUp }))
    for (const [at, resource] of shops.entries()) {
      await cluster.until(resource.sum())
      const { revisions } = await cluster.replica(await cluster.leader()).health()
      expect(revisions).toMatchObject([{ type: 'shop', active: 2, oldest: at + 1 }])
    }
  })
})

describe('a migration in slices', () => {
  it('rejects calls until it has finished, survives restarts, and runs before the next one', () => {
    const machine = updatedTo(Third)
    for (let slice = 0; slice < 3; slice++) {
      expect([totalOf(machine), thrownBy(() => machine.query('sum'))]).toMatchObject([migrating, migrating])
      machine.restart()
      expect(machine.manager.preparer.storedVersions().get('shop')).toEqual({ oldest: 1, newest: 2 })
      machine.advance(1)
    }
    expect([machine.counts, machine.errors]).toEqual([{ prices: 3, sum: 300 }, []])
  })

  it('is rejected by older code from its first slice on', () => {
    const machine = updatedTo(Second)
    totalOf(machine)
    machine.restart(First)
    runSlices(machine)
    expect(String(totalOf(machine))).toContain('needs version 2')
    machine.restart(Second)
    runSlices(machine)
    expect(totalOf(machine)).toEqual({ returned: 300 })
  })

  it('can be started by a timer, which waits for it without failing', () => {
    const machine = updatedTo(First)
    machine.command('countSoon')
    machine.restart(Second)
    runSlices(machine)
    expect([machine.counts, machine.errors]).toEqual([{ prices: 3, sum: 300 }, []])
  })

  it.each(['query', 'transaction'])('can be started by a %s, and outlives its leader', async (kind) => {
    const { cluster, errors } = await openCluster(First)
    const client = await cluster.client()
    const resource = await client.create('/shop', First)
    await resource.fill()
    await deploy(cluster, Third)
    const call = kind === 'query' ? resource.sum() : client.transaction((t) => t.on(resource).fill())
    await expect(cluster.until<unknown>(call)).rejects.toMatchObject(migrating)
    await cluster.kill(await cluster.leader())
    await cluster.advance(3_000)
    expect([await cluster.until(resource.sum()), errors]).toEqual([300, []])
  })

  it.each<[string, Migration, string]>([
    ['throws', (c) => (c.state.prices.delete('b'), void JSON.parse('{')), 'SyntaxError'],
    ['changes nothing', (c, after) => (c.state.prices.set('b', 1), c.continueLater(after)), 'would never finish'],
    ['ignores its cursor', (c) => toCents(c, undefined), 'the cursor that it was given'],
  ])('reports a slice that %s, and goes on from there once it is fixed', (_name, broken, message) => {
    const machine = updatedTo(shop(2, { 2: (c, after) => (after === undefined ? toCents : broken)(c, after) }))
    totalOf(machine)
    for (let retry = 0; retry < 3; retry++) machine.advance(10_000)
    expect([machine.problems, machine.errors.length]).toEqual([['COPYCAT_MIGRATION_FAILED'], 1])
    expect(String(totalOf(machine))).toContain(message)
    machine.restart(Second)
    expect(totalOf(machine)).toMatchObject(migrating)
    runSlices(machine)
    expect([totalOf(machine), machine.problems]).toEqual([{ returned: 300 }, []])
  })

  it('may keep its cursor while it deletes rows', () => {
    const drain: Migration = (c) => {
      const [row] = c.state.prices.entries()
      if (row !== undefined && c.state.prices.delete(row[0])) c.continueLater('draining')
    }
    const machine = updatedTo(shop(2, { 2: drain }))
    totalOf(machine)
    runSlices(machine)
    expect(totalOf(machine)).toEqual({ returned: 0 })
  })

  it('can be rolled back if its first slice changes nothing', () => {
    const machine = updatedTo(shop(2, { 2: (c) => c.continueLater() }))
    expect(totalOf(machine)).toMatchObject({ code: 'COPYCAT_MIGRATION_FAILED' })
    machine.restart(First)
    expect(totalOf(machine)).toEqual({ returned: 3 })
  })

  it('stops growing the state while the resource is over quota', () => {
    const machine = updatedTo(shop(2, { 2: (c) => (c.state.prices.set(String(c.now), 1), c.continueLater()) }))
    totalOf(machine)
    machine.cluster.isOverQuota = true
    runSlices(machine)
    expect(machine.counts).toMatchObject({ prices: 4 })
    machine.cluster.isOverQuota = false
    machine.advance(1_000)
    expect(machine.counts).toMatchObject({ prices: 5 })
  })
})

it('migrations that are too large only together run one after the other', () => {
  const large: Migration = (c) => {
    for (let step = 0; step < 51_000; step++) c.state.sum += 1
  }
  const machine = updatedTo(shop(3, { 2: large, 3: large }))
  expect(totalOf(machine)).toMatchObject(migrating)
  machine.advance(1)
  expect(machine.query('sum')).toBe(102_000)
})

it('a migration does not count as finished if it has caught the error of the step limit', () => {
  const tooLarge: Migration = (c) => {
    thrownBy(() => {
      for (;;) c.state.sum += 1
    })
  }
  const machine = updatedTo(shop(2, { 2: tooLarge }))
  expect(totalOf(machine)).toMatchObject({ code: 'COPYCAT_MIGRATION_FAILED' })
  machine.restart(First)
  expect(machine.query('sum')).toBe(0)
})

describe('a migration that takes too long', () => {
  function overrun(): Machine {
    let runs = 0
    const slowAtFirst: Migration = (c) => {
      c.state.sum += 1
      if (runs++ === 0) machine.cluster.time += 1_000
    }
    const machine = updatedTo(shop(2, { 2: slowAtFirst })).limitTime()
    expect([totalOf(machine), totalOf(machine), runs]).toMatchObject([migrating, migrating, 1])
    expect(machine.problems).toEqual(['COPYCAT_MIGRATION_FAILED'])
    return machine
  }

  it('is retried after a delay, and not by every call', () => {
    const machine = overrun()
    machine.advance(30_000)
    expect([machine.query('sum'), machine.problems]).toEqual([1, []])
  })

  it('can be rolled back', () => {
    const machine = overrun()
    machine.restart(First)
    expect(totalOf(machine)).toEqual({ returned: 3 })
    machine.advance(30_000)
    expect([machine.counts, machine.problems]).toEqual([{ prices: 3, sum: 0 }, []])
  })
})
