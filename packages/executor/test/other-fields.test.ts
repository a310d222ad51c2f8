import { Command, ScheduledCommand } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { CaptureError } from '../src/state/capture-error.ts'
import { describe, expect, it } from 'vitest'
import { operationBytes } from '../src/executor-snapshot.ts'
import { DeterminismGuard, StateMachineExecutor } from '../src/index.ts'

class Run extends Command {
  static readonly operation = 'run'
}

class Orders extends StateMachine {
  readonly state = { orders: new Map<number, string>() }
  nextId = 1
  readonly names = new Map<number, string>()
  readonly recent: number[] = []
  readonly totals = { count: 0 }
  declare latest?: number
  readonly alias = this.state
  sessions: unknown
  readonly #cache = new Set<number>()
  private readonly handler: (machine: Orders) => unknown

  constructor(handler: (machine: Orders) => unknown) {
    super()
    this.handler = handler
  }

  configure(executor: Executor): void {
    this.sessions = executor.context.sessions
    executor.register(Run, () => void this.handler(this))
  }

  cache(id: number): void {
    this.#cache.add(id)
  }
}

/** Returns the executor, and a function that applies one command. */
function start(machine: StateMachine, { checksDeterminism }: { checksDeterminism: boolean }) {
  const executor = new StateMachineExecutor(machine, checksDeterminism ? { determinismGuard: new DeterminismGuard() } : {})
  executor.attach({ publish: () => {}, checkFailed: (error) => expect.unreachable(error.message) })
  const bytes = operationBytes(new Run(), new Serializer())
  executor.sessionRegistered(1, { index: 1, time: 1 })

  return { executor, run: () => executor.command(bytes, 0, bytes.length, { index: 2, time: 1 }, 1) }
}

describe.each<[string, (machine: Orders) => unknown]>([
  ['nextId', (machine) => machine.state.orders.set(machine.nextId++, 'tea')],
  ['names', (machine) => machine.names.set(1, 'tea')],
  ['recent', (machine) => machine.recent.push(1)],
  ['totals', (machine) => machine.totals.count++],
  ['latest', (machine) => (machine.latest = 1)],
])('a change of the field %s, which a snapshot would lose,', (field, handler) => {
  it('fails the command in development', () => {
    const { run } = start(new Orders(handler), { checksDeterminism: true })
    expect(run).toThrow(new RegExp(`changed Orders\\.${field}, .* Move it into Orders\\.state`))
  })

  it('fails the next snapshot in every mode, so that the log is kept', () => {
    const { executor, run } = start(new Orders(handler), { checksDeterminism: false })

    run()

    expect(() => executor.snapshot()).toThrow(CaptureError)
    expect(() => executor.snapshot()).toThrow(new RegExp(`^Orders\\.${field} cannot .* Move it into Orders\\.state`))
  })
})

it('private caches, a second reference to the state and the open sessions may change', () => {
  const machine = new Orders((orders) => {
    orders.cache(1)
    orders.alias.orders = new Map([[1, 'tea']])
  })
  const { executor, run } = start(machine, { checksDeterminism: true })

  run()

  expect([...executor.snapshot()]).not.toEqual([])
})

it('a class with its own snapshot() may keep its state in any field', () => {
  class OwnSnapshot extends Orders {
    snapshot(): Uint8Array[] {
      return [Uint8Array.of(this.nextId)]
    }

    install(): void {}
  }

  const { executor, run } = start(new OwnSnapshot((machine) => machine.nextId++), { checksDeterminism: true })
  run()

  expect([...executor.snapshot()]).not.toEqual([])
})

it.each(['state', 'another field'])('the error for a timer in %s says how to cancel it instead', (place) => {
  class Expire extends ScheduledCommand {
    static readonly operation = 'expire'
  }

  class Lease extends StateMachine {
    readonly state: { timer?: unknown } = {}
    timer: unknown

    configure(executor: Executor): void {
      executor.register(Expire, () => {})
      executor.register(Run, () => {
        const holder = place === 'state' ? this.state : this
        holder.timer = executor.schedule(1_000, new Expire())
      })
    }
  }

  const { executor, run } = start(new Lease(), { checksDeterminism: false })

  run()

  expect(() => [...executor.snapshot()]).toThrow('find it with executor.scheduled(), or let its handler check')
})
