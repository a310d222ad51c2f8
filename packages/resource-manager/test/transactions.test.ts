import { inTransaction, Resource, ResourceClient, type TransactionParts } from '@copycat/core'
import { Command, Query } from '@copycat/protocol'
import { cannotFail, type Commit, type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { ResourceManager } from '../src/index.ts'
import { StateMachineClient, StateMachineCluster } from '../src/testing/index.ts'
import { command, deletion, openBank, transaction } from './accounts.ts'

/** Sells the first free seat. */
class Sell extends Command {
  static readonly operation = 'sell'
}

class Settle extends Command {
  static readonly operation = 'settle'
  static readonly allowedOverQuota = 'reserve'
}

class FirstFree extends Query<number> {
  static readonly operation = 'firstFree'
}

class PriceOf extends Query<number> {
  static readonly operation = 'priceOf'
  readonly seat: number

  constructor(seat: number) {
    super()
    this.seat = seat
  }
}

class BatchSize extends Query<number> {
  static readonly operation = 'batchSize'
}

class HallMachine extends StateMachine {
  readonly state = { firstFree: 1, batchSize: 0 }

  configure(executor: Executor): void {
    // Like a job queue, it counts the parts of a transaction in its checks. No snapshot has that count.
    let checked = 0
    const sell = (): void => {
      this.state.firstFree += 1
      this.state.batchSize = checked
    }
    const priceOf = ({ operation: { seat } }: Commit<PriceOf>): number => {
      if (seat < this.state.firstFree) throw new RangeError(`seat ${seat} is taken`)
      return 10 * seat
    }

    executor.register(Sell, sell, { check: () => void (checked += 1) })
    executor.register(Settle, () => undefined, cannotFail)
    executor.register(FirstFree, () => this.state.firstFree, cannotFail)
    executor.register(BatchSize, () => this.state.batchSize, cannotFail)
    executor.register(PriceOf, priceOf, { check: (commit) => void priceOf(commit) })
  }
}

class Hall extends Resource {
  static readonly type = 'hall'
  static readonly stateMachine = (): StateMachine => new HallMachine()

  sell(): Promise<void> {
    return this.submit(new Sell())
  }

  batchSize(): Promise<number> {
    return this.submit(new BatchSize())
  }

  [inTransaction](parts: TransactionParts): TransactionParts {
    return parts
  }
}

async function openHall(): Promise<{ cluster: StateMachineCluster; copycat: ResourceClient; hall: Hall }> {
  const cluster = new StateMachineCluster(new ResourceManager([Hall]))
  const copycat = new ResourceClient(new StateMachineClient(cluster))
  return { cluster, copycat, hall: await copycat.create('/hall', Hall) }
}

describe('a query whose check throws', () => {
  it('does not fail a transaction that chose it by an outdated read', async () => {
    const { copycat, hall } = await openHall()

    const price = await copycat.transaction(async (t) => {
      const seat = await t.on(hall).read(new FirstFree())
      if (seat === 1) await hall.sell()
      return t.on(hall).read(new PriceOf(seat))
    })

    expect(price).toBe(20)
  })

  it('does not fail the next run of a transaction that has conflicted', async () => {
    const { copycat, hall } = await openHall()

    const price = await copycat.transaction(async (t) => {
      const seat = await t.on(hall).read(new FirstFree())
      const quoted = await t.on(hall).read(new PriceOf(seat))
      if (seat === 1) await hall.sell()

      t.on(hall).write(new Sell())
      return quoted
    })

    expect(price).toBe(20)
  })

  it('fails a transaction with the error of its handler if the other reads still hold', async () => {
    const { copycat, hall } = await openHall()

    const result = copycat.transaction(async (t) => {
      const seat = await t.on(hall).read(new FirstFree())
      return t.on(hall).read(new PriceOf(seat - 1))
    })

    await expect(result).rejects.toMatchObject({ message: 'RangeError: seat 0 is taken' })
  })
})

describe('a transaction', () => {
  it.each(['writes', 'reads'])(
    'keeps what a check has noted, although it %s a resource whose loading passivates another',
    async (use) => {
      const { cluster, copycat, hall } = await openHall()
      const cold = await copycat.create('/cold', Hall)
      const others = await Promise.all(Array.from({ length: 255 }, (_, at) => copycat.create(`/other/${at}`, Hall)))

      await copycat.transaction(async (t) => {
        t.on(hall).write(new Sell())
        t.on(hall).write(new Sell())
        if (use === 'writes') t.on(cold).write(new Sell())
        else await t.on(cold).read(new FirstFree())

        // After a restart nothing is loaded. The hall then becomes the oldest of the 256 resources that stay loaded.
        cluster.restart(new ResourceManager([Hall]))
        for (const each of [hall, ...others]) await each.batchSize()
      })

      expect(await hall.batchSize()).toBe(2)
    },
  )

  it('is void if an outcome in it is outdated, even if a later part addresses a deleted resource', () => {
    const { leader, a, b } = openBank()

    leader.propose(command(a, 'add', 5))
    leader.propose(deletion('/b'))
    leader.manager.preparer.forget()
    leader.propose(transaction({}, command(a, 'add', 1), command(b, 'add', 1)))

    expect(leader.commit()).toEqual([5, undefined, 'void'])
  })

  it.each([
    ['settle', true],
    ['sell', false],
  ])('with the command %s lets its other commands use the memory reserve: %s', async (name, mayUseReserve) => {
    const { cluster, hall } = await openHall()
    const { id } = hall['~context']

    const bytes = transaction({}, command(id, 'sell'), command(id, name))

    const target = { resource: id, mayUseReserve }
    expect(cluster.runtime.growthOf(bytes, 0, bytes.length)).toEqual([target, target])
  })
})
