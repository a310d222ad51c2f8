import type { Turn } from './model.ts'

/** Delays each operation until all operations are placed that are known to come before it. */
export class Turns {
  readonly #turns: readonly (Turn | undefined)[]
  /** The operations that have a turn, sorted by its end. */
  readonly #byEnd: Int32Array
  readonly #rank: Int32Array
  readonly #isPlaced: Uint8Array
  /** 1 for each operation that was placed earlier than its `usualFrom` says. */
  readonly #isException: Uint8Array
  readonly #maxExceptions: number
  #exceptions = 0
  /** How many operations at the beginning of {@link #byEnd} are placed without a gap. */
  #placed = 0

  /**
   * @param turns of the definite operations, by number. @param maxExceptions how many operations may come earlier than their
   * `usualFrom` says.
   */
  constructor(turns: readonly (Turn | undefined)[], maxExceptions: number) {
    this.#turns = turns
    this.#maxExceptions = maxExceptions

    const ranked = [...turns.keys()].filter((operation) => turns[operation] !== undefined)
    this.#byEnd = Int32Array.from(ranked.sort((a, b) => turns[a]!.to - turns[b]!.to))
    this.#rank = new Int32Array(turns.length).fill(-1)
    for (const [rank, operation] of this.#byEnd.entries()) this.#rank[operation] = rank
    this.#isPlaced = new Uint8Array(this.#byEnd.length)
    this.#isException = new Uint8Array(this.#byEnd.length)
  }

  /** Whether all operations are placed that must come before this one. */
  isDue(operation: number): boolean {
    const turn = this.#turns[operation]
    if (turn === undefined) return true

    const { first } = this
    return first >= turn.from && (this.#exceptions < this.#maxExceptions || first >= (turn.usualFrom ?? turn.from))
  }

  place(operation: number): void {
    const rank = this.#rankOf(operation)
    if (rank === -1) return

    const { usualFrom } = this.#turns[operation]!
    if (usualFrom !== undefined && usualFrom > this.first) {
      this.#isException[rank] = 1
      this.#exceptions++
    }

    this.#isPlaced[rank] = 1
    while (this.#isPlaced[this.#placed] === 1) this.#placed++
  }

  undo(operation: number): void {
    const rank = this.#rankOf(operation)
    if (rank === -1) return

    this.#exceptions -= this.#isException[rank]!
    this.#isException[rank] = 0
    this.#isPlaced[rank] = 0
    this.#placed = Math.min(this.#placed, rank)
  }

  /** The end of the first turn whose operation is not placed. */
  get first(): number {
    return this.#placed === this.#byEnd.length ? Infinity : this.#turns[this.#byEnd[this.#placed]!]!.to
  }

  /** -1 for uncertain operations, which have no turn. */
  #rankOf(operation: number): number {
    return this.#rank[operation] ?? -1
  }
}
