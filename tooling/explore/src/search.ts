import { ClusterModel, type ClusterState, type StepDescription } from './cluster-model.ts'
import { RowTable } from './row-table.ts'
import type { World } from './worlds.ts'

/** What was found up to a depth. */
export interface Found {
  /** Events on the longest path. */
  readonly depth: number
  /** Distinct states of the cluster. */
  readonly states: number
  readonly transitions: number
  /** Entries on the longest log that was committed: whether the search got anywhere. */
  readonly committed: number
  /** Whether these are all states within the limits of the world. */
  readonly isComplete: boolean
  readonly violation: Violation | undefined
}

export interface Violation {
  readonly promise: string
  /** A shortest path. */
  readonly steps: readonly StepDescription[]
}

/**
 * Visits the states of a cluster in the order of their distance from the start, equal ones once. Each call of the generator goes
 * one event further, until a promise is broken or nothing new is found.
 */
export function* search(world: World, only?: string): Generator<Found, void> {
  const model = new ClusterModel(world, only)
  const visited = new Visited(model)
  let from = 0

  for (let depth = 1; ; depth++) {
    const to = visited.count
    let violation: Violation | undefined
    for (let row = from; row < to && violation === undefined; row++) violation = visited.leave(row)

    const isComplete = visited.count === to && violation === undefined
    const { count: states, transitions } = visited
    yield { depth, states, transitions, committed: model.promises.committedMost, isComplete, violation }
    if (isComplete || violation !== undefined) return

    from = to
  }
}

class Visited {
  transitions = 0
  readonly #model: ClusterModel
  /** By state: the row from which it was reached, the server that moved, and the number of the move. */
  readonly #table: RowTable
  readonly #length: number
  /** The state that is being left, and the row of the next one. */
  readonly #state: ClusterState
  readonly #row: Int32Array

  constructor(model: ClusterModel) {
    this.#model = model
    this.#state = model.initial()
    this.#length = this.#state.length
    this.#table = new RowTable(this.#length, 3)
    this.#row = new Int32Array(this.#length + 3)

    this.#row.set(this.#state)
    this.#table.add(this.#row)
  }

  get count(): number {
    return this.#table.count
  }

  /** Visits all states that are one event after this one. */
  leave(from: number): Violation | undefined {
    const state = this.#state
    state.set(this.#table.get(from).subarray(0, this.#length))

    for (let server = 0; server < this.#length - 2; server++) {
      const moves = this.#model.moves(state, server)
      for (let number = 0; number < moves.length; number++) {
        const move = moves[number]!
        if (!this.#model.isAllowed(state, move)) continue

        this.transitions++
        this.#row.set(state)
        const promise = this.#model.move(this.#row, server, move)
        if (promise !== undefined) return { promise, steps: [...this.#pathTo(from), this.#model.tell(state, server, move)] }

        this.#row[this.#length] = from
        this.#row[this.#length + 1] = server
        this.#row[this.#length + 2] = number
        this.#table.add(this.#row)
      }
    }

    return undefined
  }

  #pathTo(row: number): StepDescription[] {
    const steps: StepDescription[] = []
    for (let at = row; at > 0; at = this.#table.get(at)[this.#length]!) {
      const [before, server, number] = this.#table.get(at).subarray(this.#length)
      const state = this.#table.get(before!).slice(0, this.#length)
      steps.push(this.#model.tell(state, server!, this.#model.moves(state, server!)[number!]!))
    }

    return steps.reverse()
  }
}
