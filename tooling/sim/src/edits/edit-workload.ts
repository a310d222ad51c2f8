import { Command } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { CopycatError, type MemberId } from '@copycat/utils'
import { SeededRandom } from '../env/index.ts'
import {
  type ClientWorld,
  editPhases,
  editScenario,
  errorText,
  isCausedByFaults,
  type RunOptions,
  type Workload,
  type WorkloadPorts,
} from '../simulator/index.ts'

/** The edit affects bookings of more than this many seats. */
const maxSmall = 4

/** For this many milliseconds around the handover, clients hurry, so that the leader's hashes lag behind its answers. */
const rushMillis = 200

/** Stores a booking. Its result is the price. */
class Book extends Command<number> {
  static readonly operation = 'book'
  readonly id: string
  readonly seats: number

  constructor(id: string, seats: number) {
    super()
    this.id = id
    this.seats = seats
  }
}

/** What a release does with a large booking. The first release accepts it at the usual price. */
type Rule = 'accept' | 'reject' | 'surcharge'

class Bookings extends StateMachine {
  readonly state = { prices: new Map<string, number>() }
  private readonly rule: Rule

  constructor(rule: Rule) {
    super()
    this.rule = rule
  }

  configure(executor: Executor): void {
    executor.register(Book, ({ operation: { id, seats } }) => {
      if (seats > maxSmall && this.rule === 'reject') throw new RangeError('too many seats')

      const price = 10 * seats + (seats > maxSmall && this.rule === 'surcharge' ? 5 : 0)
      this.state.prices.set(id, price)
      return price
    })
  }
}

/**
 * Clients make bookings while an edited class is deployed. `edited-code-recovery`: in the end, every member has each booking at
 * the price that its client was told, and none that was rejected.
 */
export class EditWorkload implements Workload {
  readonly counts: { acknowledged: number; failed: number; unknown: number } = { acknowledged: 0, failed: 0, unknown: 0 }
  private readonly ports: WorkloadPorts
  private readonly affected: 'before' | 'after'
  private readonly edit: Rule
  private readonly machines = new Map<MemberId, Bookings>()
  /** The price of each booking that was answered, or undefined if it was rejected. */
  private readonly told = new Map<string, number | undefined>()
  private largeAnswers = 0
  private lastRelease: 1 | 2 = 1

  constructor({ seed }: RunOptions, ports: WorkloadPorts) {
    this.ports = ports
    this.affected = editScenario(seed).affected
    this.edit = SeededRandom.of(seed, 'edit').pick(['reject', 'surcharge'] as const)
  }

  machine(_label: string, id?: MemberId, release?: 1 | 2): StateMachine {
    this.lastRelease = release ?? this.lastRelease

    // A replay needs the release that answered the large bookings.
    const used = release ?? (this.affected === 'before' ? 1 : this.lastRelease)
    const machine = new Bookings(used === 1 ? 'accept' : this.edit)
    if (id !== undefined) this.machines.set(id, machine)
    return machine
  }

  async program(world: ClientWorld): Promise<void> {
    const client = await world.open().catch(() => undefined)
    if (client === undefined) return this.program(world)

    for (let count = 0; world.mayStart; count++) {
      const id = `${world.name}/${count}`
      const startedAt = world.now()
      const mayBeLarge = this.affected === 'before' ? startedAt < editPhases.calmFrom : startedAt >= editPhases.deployedBy
      const seats = 1 + world.random.integer(mayBeLarge ? 2 * maxSmall : maxSmall)

      try {
        this.handleAnswer(id, seats, await client.submit(new Book(id, seats), { timeout: 5_000 }))
      } catch (error) {
        this.handleFailure(id, seats, startedAt, error)
      }

      const untilRush = editPhases.deployedBy - rushMillis - world.now()
      const isRush = untilRush <= 0 && untilRush > -2 * rushMillis
      await world.sleep(isRush ? 10 : 1 + Math.min(world.random.integer(300), untilRush > 0 ? untilRush : Infinity))
    }

    await client.close()
  }

  end(): void {
    if (this.largeAnswers === 0)
      this.ports.fail('edited-code-recovery', 'no large booking was answered, so the run has checked nothing')
    for (const [member, { state }] of this.machines)
      for (const [id, price] of this.told) {
        const [was, is] = [price, state.prices.get(id)].map((each) => (each === undefined ? 'absent' : `at ${each}`))
        if (was !== is)
          this.ports.fail('edited-code-recovery', `booking ${id} is ${is} on member ${member}, but ${was} for its client`)
      }
  }

  private handleAnswer(id: string, seats: number, price: number | undefined): void {
    this.told.set(id, price)
    this.counts.acknowledged += 1
    if (seats > maxSmall) this.largeAnswers += 1
  }

  private handleFailure(id: string, seats: number, startedAt: number, error: unknown): void {
    if (CopycatError.is(error) && error.message.includes('too many seats')) return this.handleAnswer(id, seats, undefined)
    if (!CopycatError.is(error) || !isCausedByFaults(error))
      return this.ports.fail('truthful-errors', `${id} fails: ${errorText(error)}`)

    this.counts[error.outcome === 'not-applied' ? 'failed' : 'unknown'] += 1
    this.ports.missed(startedAt, `booking ${id}: ${error.message}`)
  }
}
