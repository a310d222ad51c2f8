import { CopycatError } from '@copycat/utils'
import { type Actor, type Calls, deadline } from '../resources/calls.ts'
import { type Balance, Journal, Ledger } from './ledger.ts'

/** So many ledgers are in use. Each is used so rarely that it falls asleep. */
const ledgerCount = 12

/** So many journals are in use. Their type is new in release 2. */
const journalCount = 3

const oldRevision = 1
const newRevision = 2

/** What a booking adds to the total. The migration converts the total to the new unit. */
const amountPerBooking = (revision: number): number => (revision === oldRevision ? 1 : 100)

/** Milliseconds after which a timer repeats a booking. Most bookings set no timer. */
const repeatDelays = [0, 0, 0, 3_000]

const operations = ['book', 'book', 'book', 'look', 'audit', 'stamp'] as const
const options = { timeout: deadline }

interface LedgerCall {
  readonly ledger: Ledger
  readonly operation: (typeof operations)[number]
  /** The revision that the cluster must have reached when the call begins. */
  readonly minRevision: number
}

/**
 * Clients that use ledgers while the members are updated. `resource-upgrade`: each ledger is migrated once, and no revision
 * falls. A resource of a new type is refused without effect while members lack the type, and works afterwards.
 */
export class Bookkeepers {
  private readonly calls: Calls
  /** The highest revision that a client has seen in a result. */
  private highestRevision = oldRevision
  /** The first instance of each journal that a client has got. It may be from the time when members lacked the type. */
  private readonly journals = new WeakMap<Actor, Map<string, Ledger>>()
  /** The bookings for each journal that may have been applied. */
  private readonly possibleBookings = new Map<string, number>()
  /** Whether all members have the second release. */
  private readonly isUpdated: () => boolean

  constructor(calls: Calls, isUpdated: () => boolean) {
    this.calls = calls
    this.isUpdated = isUpdated
  }

  async act(actor: Actor): Promise<void> {
    const { calls } = this
    const { random } = actor
    if (random.chance(1, 8)) return this.useJournal(`/journal/${random.integer(journalCount)}`, actor)

    const ledger = await calls.create(`/ledger/${random.integer(ledgerCount)}`, Ledger, actor)
    if (ledger === undefined) return

    const operation = random.pick(operations)
    const minRevision = this.mustHaveSwitched(actor) ? newRevision : this.highestRevision
    const call = { ledger, operation, minRevision }
    const balance = await calls.attempt(operation, actor, () => this.send(call, actor))
    if (balance === undefined) return

    this.checkRevision(call, balance)
    this.checkTotal(ledger, balance)
    this.highestRevision = Math.max(this.highestRevision, balance.revision)
  }

  /** Long after the last member was updated, the cluster must have switched to the new revision. */
  private mustHaveSwitched({ world }: Actor): boolean {
    return this.calls.isCalm(world.now()) && this.isUpdated()
  }

  /** @returns undefined if the cluster does not know the operation yet. */
  private async send({ ledger, operation, minRevision }: LedgerCall, { random }: Actor): Promise<Balance | undefined> {
    if (operation === 'book') return ledger.book(random.pick(['rent', 'food']), random.pick(repeatDelays), options)

    return ledger[operation](options).catch((error: unknown) => {
      if (operation === 'look' || !CopycatError.is(error, 'COPYCAT_UNKNOWN_OPERATION')) throw error

      if (minRevision === newRevision) this.fail(`${operation} is refused, although revision 2 must be active: ${error.message}`)
      return undefined
    })
  }

  private checkRevision({ ledger, operation, minRevision }: LedgerCall, { revision }: Balance): void {
    const requiredRevisions = { look: oldRevision, audit: newRevision, book: minRevision, stamp: minRevision }
    const required = requiredRevisions[operation]
    if (revision < required) this.fail(`${operation} has run at revision ${revision} of ${ledger.path}, not at ${required}`)
  }

  /** The total is wrong if the migration was skipped or repeated. */
  private checkTotal({ path }: Ledger, { revision, bookings, total }: Balance): void {
    if (total !== bookings * amountPerBooking(revision))
      this.fail(`${path} has a total of ${total} after ${bookings} bookings at revision ${revision}`)
  }

  private async useJournal(path: string, actor: Actor): Promise<void> {
    const instances = this.journalsOf(actor)
    const journal = instances.get(path) ?? (await this.calls.create(path, Journal, actor))
    if (journal === undefined) return
    instances.set(path, journal)

    const mustExist = this.mustHaveSwitched(actor)
    const handleRefusal = (error: unknown): undefined => {
      if (!CopycatError.is(error, 'COPYCAT_UNKNOWN_RESOURCE')) throw error

      if (mustExist) this.fail(`${path} is refused, although all members have its type: ${error.message}`)
      this.addPossibleBookings(path, -1)
    }

    this.addPossibleBookings(path, 1)
    const balance = await this.calls.attempt('book', actor, () => journal.book('rent', 0, options).catch(handleRefusal))

    if (balance !== undefined && balance.bookings > this.possibleBookings.get(path)!)
      this.fail(`${path} has ${balance.bookings} bookings, so one was applied although it was refused`)
  }

  private journalsOf(actor: Actor): Map<string, Ledger> {
    if (!this.journals.has(actor)) this.journals.set(actor, new Map())
    return this.journals.get(actor)!
  }

  private addPossibleBookings(path: string, delta: number): void {
    this.possibleBookings.set(path, (this.possibleBookings.get(path) ?? 0) + delta)
  }

  private fail(text: string): void {
    this.calls.ports.fail('resource-upgrade', text)
  }
}
