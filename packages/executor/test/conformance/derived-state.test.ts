import { Command, Query } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { expect, it } from 'vitest'
import { runCase, stateMachineCases } from '../../src/conformance/cases.ts'

class Add extends Command<void> {
  static readonly operation = 'add'
}

class Total extends Query<number> {
  static readonly operation = 'total'
}

/** Clears its cache in each command, but not when a snapshot is installed. */
class Ledger extends StateMachine {
  readonly state = { amounts: [] as number[], changes: 0 }
  protected executor!: Executor
  #cache: { total: number; changes: number } | undefined

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(Total, () => this.total())
    executor.register(Add, ({ index }) => {
      this.state.amounts.push(index)
      this.state.changes += 1
      this.#cache = undefined
    })
  }

  protected isCurrent(_changes: number): boolean {
    return true
  }

  private total(): number {
    const { amounts, changes } = this.state
    if (this.#cache === undefined || !this.isCurrent(this.#cache.changes))
      this.#cache = { total: amounts.reduce((sum, amount) => sum + amount, 0), changes }

    return this.#cache.total
  }
}

function run(caseName: string, Machine: typeof Ledger): void {
  const setup = { create: () => new Machine(), operation: () => new Add(), probes: [new Total()], serializer: new Serializer() }
  const found = stateMachineCases.find(({ name }) => name.includes(caseName))!

  runCase(found, { ...setup, logs: 1, entries: 60, seed: 1 })
}

it('finds a cache that outlives the installation of a snapshot', () => {
  expect(() => run('stale cache', Ledger)).toThrow('does it keep a cache?')
})

it('accepts a cache that is compared with a count of changes', () => {
  class CountingLedger extends Ledger {
    protected override isCurrent(changes: number): boolean {
      return changes === this.state.changes
    }
  }

  expect(() => run('stale cache', CountingLedger)).not.toThrow()
})

it('finds an owningSessions() that returns all open sessions', () => {
  class OpenLedger extends Ledger {
    override owningSessions(): Iterable<number> {
      return this.executor.context.sessions.keys()
    }
  }

  expect(() => run('not from the open sessions', OpenLedger)).toThrow('lists the new session 1')
})

it.each([
  [undefined, 'returns no list'],
  [[undefined], 'it listed undefined'],
  [['1'], 'must list session ids'],
])('finds an owningSessions() that returns %j in a later state', (result, message) => {
  class CarelessLedger extends Ledger {
    override owningSessions(): Iterable<number> {
      return this.state.changes === 3 ? (result as never) : []
    }
  }

  expect(() => run('always lists session ids', CarelessLedger)).toThrow(message)
})
