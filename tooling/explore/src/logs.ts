/** Names a whole log: 0 is the empty one. */
export type LogId = number

/** All logs that were seen, as a tree: two logs with the same number are the same up to their ends. */
export class Logs {
  readonly #parent: LogId[] = [-1]
  readonly #length: number[] = [0]
  readonly #term: number[] = [0]
  readonly #ids: Map<string, LogId> = new Map()

  intern(entries: readonly { readonly term: number; readonly value: string }[]): LogId {
    let log = 0
    for (const { term, value } of entries) {
      const key = `${log} ${term} ${value}`
      let next = this.#ids.get(key)
      if (next === undefined) {
        this.#ids.set(key, (next = this.#parent.length))
        this.#parent.push(log)
        this.#length.push(this.#length[log]! + 1)
        this.#term.push(term)
      }

      log = next
    }

    return log
  }

  length(log: LogId): number {
    return this.#length[log]!
  }

  /** The first `length` entries; the whole log if it is shorter. */
  prefix(log: LogId, length: number): LogId {
    let at = log
    while (this.#length[at]! > length) at = this.#parent[at]!
    return at
  }

  /** Log matching: where two logs have the same term at an index, they are the same up to there. */
  areMatching(one: LogId, other: LogId): boolean {
    if (one === other) return true

    const length = Math.min(this.#length[one]!, this.#length[other]!)
    let left = this.prefix(one, length)
    let right = this.prefix(other, length)
    while (this.#term[left] !== this.#term[right]) {
      left = this.#parent[left]!
      right = this.#parent[right]!
    }

    return left === right
  }
}
