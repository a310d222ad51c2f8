import type { RecordedOperation } from './history.ts'

/** Where the list of the calls and returns of definite operations begins and ends. */
export const head = 0

/**
 * The calls and returns of a partition in the order of time, as two doubly linked lists. The search removes an operation when it
 * places it, and puts operations back in reverse order. Entries are numbers, and an earlier event has a smaller number.
 *
 * The list at {@link head} has the call and the return of each definite operation. The list at {@link uncertainHead} has the
 * calls of the uncertain operations, which never return. Operations are numbered by call: first all definite ones, then all
 * uncertain ones.
 */
export class EventList {
  readonly uncertainHead: number
  /** The number of the operation, by entry. */
  readonly operation: Int32Array
  /** The return that belongs to a call. 0 for the calls of uncertain operations and for returns. */
  readonly returnOf: Int32Array
  /** 1 for each entry that is a return. */
  readonly isReturn: Uint8Array
  /** 1 for each definite operation that overlaps no other operation, whether definite or uncertain. */
  readonly isAlone: Uint8Array
  readonly #next: Int32Array
  readonly #previous: Int32Array

  /** @param definite sorted by call. @param uncertain sorted by call. */
  constructor(definite: readonly RecordedOperation[], uncertain: readonly RecordedOperation[]) {
    const events = 2 * definite.length + uncertain.length
    this.uncertainHead = events + 1
    this.operation = new Int32Array(events + 2)
    this.returnOf = new Int32Array(events + 2)
    this.isReturn = new Uint8Array(events + 2)

    this.isAlone = new Uint8Array(definite.length)
    this.#next = new Int32Array(events + 2)
    this.#previous = new Int32Array(events + 2)
    this.#number(definite, uncertain)
    this.#findAlone()
    this.#link()
  }

  next(entry: number): number {
    return this.#next[entry]!
  }

  /**
   * The first return of an operation that is not placed. No operation that is called after this return can come next. At least
   * one definite operation must be left.
   */
  firstReturn(): number {
    let entry = this.#next[head]!
    while (this.isReturn[entry] === 0) entry = this.#next[entry]!
    return entry
  }

  /** Removes the operation with this call. */
  remove(call: number): void {
    this.#unlink(call)
    const end = this.returnOf[call]!
    if (end !== 0) this.#unlink(end)
  }

  /** Puts back the operation that was removed last. */
  restore(call: number): void {
    const end = this.returnOf[call]!
    if (end !== 0) this.#relink(end)
    this.#relink(call)
  }

  #unlink(entry: number): void {
    const next = this.#next[entry]!
    const previous = this.#previous[entry]!
    this.#next[previous] = next
    this.#previous[next] = previous
  }

  #relink(entry: number): void {
    this.#next[this.#previous[entry]!] = entry
    this.#previous[this.#next[entry]!] = entry
  }

  /** Merges calls and returns by time. At equal times calls come first, so that operations that touch count as concurrent. */
  #number(definite: readonly RecordedOperation[], uncertain: readonly RecordedOperation[]): void {
    const returns = Int32Array.from(definite.keys()).sort((a, b) => definite[a]!.return! - definite[b]!.return!)
    const callEntries = new Int32Array(definite.length)
    let calls = 0
    let uncertainCalls = 0
    let entry = 0

    for (const returning of returns) {
      const time = definite[returning]!.return!
      for (;;) {
        const call = definite[calls]?.call ?? Infinity
        const uncertainCall = uncertain[uncertainCalls]?.call ?? Infinity
        if (Math.min(call, uncertainCall) > time) break

        entry++
        this.operation[entry] = uncertainCall < call ? definite.length + uncertainCalls++ : calls
        if (uncertainCall >= call) callEntries[calls++] = entry
      }

      entry++
      this.operation[entry] = returning
      this.isReturn[entry] = 1
      this.returnOf[callEntries[returning]!] = entry
    }

    while (uncertainCalls < uncertain.length) this.operation[++entry] = definite.length + uncertainCalls++
  }

  #findAlone(): void {
    let open = 0
    for (let entry = 1; entry < this.uncertainHead; entry++) {
      if (this.isReturn[entry] === 1) {
        open--
        continue
      }

      // An uncertain operation overlaps everything that comes later.
      if (this.returnOf[entry] === 0) return

      if (open === 0 && this.returnOf[entry] === entry + 1) this.isAlone[this.operation[entry]!] = 1
      open++
    }
  }

  #link(): void {
    let last = head
    let lastUncertain = this.uncertainHead
    for (let entry = 1; entry < this.uncertainHead; entry++) {
      const isUncertain = this.isReturn[entry] === 0 && this.returnOf[entry] === 0
      const previous = isUncertain ? lastUncertain : last
      this.#next[previous] = entry
      this.#previous[entry] = previous
      if (isUncertain) lastUncertain = entry
      else last = entry
    }

    for (const [end, start] of [
      [last, head],
      [lastUncertain, this.uncertainHead],
    ] as const) {
      this.#next[end] = start
      this.#previous[start] = end
    }
  }
}
