import type { PlacedSet } from './placed-set.ts'

/**
 * Remembers which positions the search has visited: the set of placed operations together with the state (Lowe, "Testing for
 * linearizability").
 */
export interface Memo {
  /**
   * Adds a position. @returns whether it is new.
   * @param frontier the first definite operation that is not placed.
   */
  add(placed: PlacedSet, frontier: number, state: number): boolean
  /** Called when no position that was added can be reached again, so the memo may forget them all. */
  settle(): void
}

const wordsPerSlot = 3
const minSlots = 64

/**
 * Keeps a 64-bit hash for each position. Two sets of operations with the same hash count as one, so the search may miss a valid
 * order. Therefore an {@link ExactMemo} must confirm that a history is illegal. A search that finds an order is always right.
 */
export class HashMemo implements Memo {
  /** An open-addressing hash table. A slot is three words: the low and the high word of the hash, and the state + 1. */
  #slots: Int32Array = new Int32Array(minSlots * wordsPerSlot)
  #mask: number = minSlots - 1
  #used = 0
  readonly #hashMask: number

  /** @param hashMask which bits of each word are used. Tests use fewer bits to force collisions. */
  constructor(hashMask: number = -1) {
    this.#hashMask = hashMask
  }

  add(placed: PlacedSet, _frontier: number, state: number): boolean {
    if (!this.#insert(placed.low & this.#hashMask, placed.high & this.#hashMask, state + 1)) return false
    if (++this.#used * 2 > this.#mask) this.#grow()
    return true
  }

  settle(): void {
    // Clearing takes time in proportion to the size of the table, so a table that is almost empty is not cleared.
    if (this.#used * 4 < this.#mask) return
    this.#slots.fill(0)
    this.#used = 0
  }

  #insert(low: number, high: number, state: number): boolean {
    const slots = this.#slots
    for (let slot = (low ^ Math.imul(state, 0x9e3779b1)) & this.#mask; ; slot = (slot + 1) & this.#mask) {
      const at = slot * wordsPerSlot
      if (slots[at + 2] === 0) {
        slots[at] = low
        slots[at + 1] = high
        slots[at + 2] = state
        return true
      }
      if (slots[at] === low && slots[at + 1] === high && slots[at + 2] === state) return false
    }
  }

  #grow(): void {
    const old = this.#slots
    this.#slots = new Int32Array(old.length * 2)
    this.#mask = this.#mask * 2 + 1

    for (let at = 0; at < old.length; at += wordsPerSlot) {
      if (old[at + 2] !== 0) this.#insert(old[at]!, old[at + 1]!, old[at + 2]!)
    }
  }
}

/** Keeps the sets themselves: several times slower than hashes, but always right. */
export class ExactMemo implements Memo {
  readonly #places = new Set<string>()

  add(placed: PlacedSet, frontier: number, state: number): boolean {
    const before = this.#places.size
    return this.#places.add(`${state}:${placed.text(frontier)}`).size > before
  }

  settle(): void {
    this.#places.clear()
  }
}
