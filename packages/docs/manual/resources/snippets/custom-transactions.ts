import assert from 'node:assert/strict'
import {
  cannotFail,
  Command,
  type Commit,
  type Executor,
  inTransaction,
  Query,
  Resource,
  StateMachine,
  type TransactionParts,
} from '@copycat/all'
import { TestCluster } from '@copycat/testing'

class Book extends Command {
  static readonly operation = 'book'
  readonly seat: string

  constructor(seat: string) {
    super()
    this.seat = seat
  }
}

class Count extends Query<number> {
  static readonly operation = 'count'
}

// #region seats
class SeatsMachine extends StateMachine {
  readonly state = { booked: new Set<string>() }

  configure(executor: Executor): void {
    executor.register(Book, (commit) => void this.state.booked.add(this.checkFree(commit)), { check: this.checkFree })
    executor.register(Count, () => this.state.booked.size, cannotFail)
  }

  checkFree({ operation: { seat } }: Commit<Book>): string {
    if (this.state.booked.has(seat)) throw new RangeError(`seat ${seat} is booked`)
    return seat // Returning the seat prevents a transaction from booking it twice (see below).
  }
}

class Seats extends Resource {
  static readonly type = 'seats'

  static stateMachine(): StateMachine {
    return new SeatsMachine()
  }

  [inTransaction](parts: TransactionParts) {
    return {
      book: (seat: string) => parts.write(new Book(seat)),
      count: async () => parts.written.size + (await parts.read(new Count())),
    }
  }
}
// #endregion seats

await using cluster = await TestCluster.open({ resources: [Seats] })
const copycat = await cluster.client()
const seats = await copycat.create('/seats', Seats)
const book = (...wanted: string[]) => copycat.transaction((t) => wanted.map(t.on(seats).book))

await book('1A', '1B')
await assert.rejects(book('1C', '1B'), { outcome: 'not-applied' })
assert.equal(await copycat.transaction((t) => t.on(seats).count()), 2)
