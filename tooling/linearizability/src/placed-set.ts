/** Turns a whole number into a well-distributed 32-bit hash (the finalizer of MurmurHash3). */
function mix(value: number): number {
  let hash = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return hash ^ (hash >>> 16)
}

/**
 * The set of operations that are placed, with a 64-bit Zobrist hash in two words: each operation has a pseudo-random hash of its
 * own, and the hash of the set is the exclusive or of these.
 */
export class PlacedSet {
  #low = 0
  #high = 0
  #placed = 0
  #uncertainPlaced = 0
  readonly #definiteCount: number
  readonly #has: Uint8Array

  constructor(definiteCount: number, uncertainCount: number) {
    this.#definiteCount = definiteCount
    this.#has = new Uint8Array(definiteCount + uncertainCount)
  }

  get low(): number {
    return this.#low
  }

  get high(): number {
    return this.#high
  }

  /** How many definite operations are placed. */
  get definitePlaced(): number {
    return this.#placed
  }

  /** Adds an operation, or removes it when the set has it. */
  toggle(operation: number): void {
    const change = this.#has[operation] === 0 ? 1 : -1
    this.#has[operation]! += change
    if (operation < this.#definiteCount) this.#placed += change
    else this.#uncertainPlaced += change
    this.#low ^= mix(2 * operation + 1)
    this.#high ^= mix(2 * operation + 2)
  }

  /**
   * The set as text, which is different for different sets.
   * @param frontier the first definite operation that is not in the set. Only few later ones are in it.
   */
  text(frontier: number): string {
    const after: number[] = []
    for (let operation = frontier + 1; frontier + after.length < this.#placed; operation++) {
      if (this.#has[operation] === 1) after.push(operation)
    }

    const uncertain: number[] = []
    for (let operation = this.#definiteCount; uncertain.length < this.#uncertainPlaced; operation++) {
      if (this.#has[operation] === 1) uncertain.push(operation)
    }

    return `${frontier}:${after.join()}:${uncertain.join()}`
  }
}
