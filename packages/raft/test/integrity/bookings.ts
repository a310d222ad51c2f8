import { Command, Query } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'

/** Stores a booking, or fails if it has more seats than the release allows. */
export class Book extends Command {
  static readonly operation = 'book'
  readonly id: string
  readonly seats: number

  constructor(id: string, seats: number) {
    super()
    this.id = id
    this.seats = seats
  }
}

export class Ids extends Query<string[]> {
  static readonly operation = 'ids'
}

/** A state machine whose releases differ in one rule, and in the wording of its error. */
export class Bookings extends StateMachine {
  readonly state: { readonly rows: Map<string, number> } = { rows: new Map() }
  private readonly maxSeats: number
  private readonly refusal: string

  constructor(maxSeats: number = 10, refusal: string = 'too many seats') {
    super()
    this.maxSeats = maxSeats
    this.refusal = refusal
  }

  configure(executor: Executor): void {
    executor.register(Book, ({ operation: { id, seats } }) => {
      if (seats > this.maxSeats) throw new RangeError(this.refusal)
      this.state.rows.set(id, seats)
    })
    executor.register(Ids, () => [...this.state.rows.keys()])
  }
}
