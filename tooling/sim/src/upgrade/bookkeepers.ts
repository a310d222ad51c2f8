import { CopycatError } from '@copycat/utils'
import { type Actor, type Calls, deadline } from '../resources/calls.ts'
import { type Balance, Journal, Ledger } from './ledger.ts'

/** So many ledgers are in use. Each is used so rarely that it falls asleep. */
const ledgers = 12

/** So many journals are in use. Their type is new in release 2. */
const journals = 3

/**
 * Clients that use ledgers while the members are updated. I61: each ledger is migrated once, and no revision falls. A resource of
 * a new type is refused without effect while members lack the type, and works afterwards.
 */
export class Bookkeepers {
  private readonly calls: Calls
  /** The highest revision that a client has seen in a result. */
  private revision = 1
  /** The first instance of each journal that a client has got. It may be from the time when members lacked the type. */
  private readonly journals = new WeakMap<Actor, Map<string, Ledger>>()
  /** The bookings for each journal that may have been applied. */
  private readonly booked = new Map<string, number>()
  /** Whether all members have the second release. */
  private readonly isUpdated: () => boolean

  constructor(calls: Calls, isUpdated: () => boolean) {
    this.calls = calls
    this.isUpdated = isUpdated
  }

  async act(actor: Actor): Promise<void> {
    const { calls } = this
    const { random, world } = actor
    if (random.chance(1, 8)) return this.useJournal(`/journal/${random.integer(journals)}`, actor)

    const ledger = await calls.create(`/ledger/${random.integer(ledgers)}`, Ledger, actor)
    if (ledger === undefined) return

    const what = random.pick(['book', 'book', 'book', 'look', 'audit', 'stamp'] as const)

    // Long after the last member was updated, the cluster must have switched.
    const least = calls.isCalm(world.now()) && this.isUpdated() ? 2 : this.revision
    const options = { timeout: deadline }
    const balance = await calls.attempt(what, actor, async (): Promise<Balance | undefined> => {
      if (what === 'book') return ledger.book(random.pick(['rent', 'food']), random.pick([0, 0, 0, 3_000]), options)
      return ledger[what](options).catch((error: unknown) => {
        if (what === 'look' || !CopycatError.is(error, 'COPYCAT_UNKNOWN_OPERATION')) throw error
        if (least === 2) calls.ports.fail('I61', `${what} is refused, although revision 2 must be active: ${error.message}`)
        return undefined
      })
    })
    if (balance === undefined) return

    const { revision, bookings, total } = balance
    const needed = { look: 1, audit: 2, book: least, stamp: least }[what]
    if (revision < needed) calls.ports.fail('I61', `${what} has run at revision ${revision} of ${ledger.path}, not at ${needed}`)
    if (total !== bookings * (revision === 1 ? 1 : 100))
      calls.ports.fail('I61', `${ledger.path} has a total of ${total} after ${bookings} bookings at revision ${revision}`)
    this.revision = Math.max(this.revision, revision)
  }

  private async useJournal(path: string, actor: Actor): Promise<void> {
    const { calls, booked } = this
    const own = this.journals.get(actor) ?? new Map<string, Ledger>()
    this.journals.set(actor, own)
    const journal = own.get(path) ?? (await calls.create(path, Journal, actor))
    if (journal === undefined) return

    own.set(path, journal)
    const mustExist = calls.isCalm(actor.world.now()) && this.isUpdated()
    const count = (by: number): void => void booked.set(path, (booked.get(path) ?? 0) + by)
    count(1)

    const book = (): Promise<Balance | undefined> =>
      journal.book('rent', 0, { timeout: deadline }).catch((error: unknown) => {
        if (!CopycatError.is(error, 'COPYCAT_UNKNOWN_RESOURCE')) throw error

        if (mustExist) calls.ports.fail('I61', `${path} is refused, although all members have its type: ${error.message}`)
        count(-1)
        return undefined
      })

    const balance = await calls.attempt('book', actor, book)
    if (balance !== undefined && balance.bookings > booked.get(path)!)
      calls.ports.fail('I61', `${path} has ${balance.bookings} bookings, so one was applied although it was refused`)
  }
}
