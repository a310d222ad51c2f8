import { SortedKeys } from '@copycat/state-machine/internal'

/** The state of a defined resource, for reading. */
export interface StateView {
  get(key: string): string | undefined
  /** The first key from `from` on. */
  nextKey(from: string): string | undefined
  /** The last key before `to`. */
  previousKey(to: string): string | undefined
}

type Direction = 'up' | 'down'

/** Writes on top of the applied state, or of another layer. Handlers only write to layers, so nothing ever has to be undone. */
export class Layer implements StateView {
  /** It may only change in keys that this layer has written. */
  below: StateView
  /** The new value of each key, or null if it is deleted. Change it only through the methods. */
  readonly writes: Map<string, string | null> = new Map()
  /** The keys that this layer has given a value. Built when a handler first iterates over a table, which most never do. */
  private sorted: SortedKeys | undefined
  /**
   * For a deleted key, the last one in the run of deleted keys that it starts, in each direction. Without it, a loop that takes
   * and deletes a table's first row would pass all earlier rows each time.
   */
  private deletedThrough: Partial<Record<Direction, Map<string, string>>> | undefined

  constructor(below: StateView) {
    this.below = below
  }

  get(key: string): string | undefined {
    const value = this.writes.get(key)
    return value === undefined ? this.below.get(key) : (value ?? undefined)
  }

  nextKey(from: string): string | undefined {
    const other = this.skipDeleted(this.below.nextKey(from), 'up')
    if (this.writes.size === 0) return other

    this.sorted ??= sortKeys(this.writes)
    const own = this.sorted.next(from, true)
    return own === undefined || (other !== undefined && other < own) ? other : own
  }

  previousKey(to: string): string | undefined {
    const other = this.skipDeleted(this.below.previousKey(to), 'down')
    if (this.writes.size === 0) return other

    this.sorted ??= sortKeys(this.writes)
    const own = this.sorted.previous(to)
    return own === undefined || (other !== undefined && other > own) ? other : own
  }

  put(key: string, value: string | null): void {
    if (value === null) this.sorted?.remove(key)
    else if (this.sorted !== undefined && typeof this.writes.get(key) !== 'string') this.sorted.add(key)
    this.writes.set(key, value)
  }

  /** Drops a write, so that the key shows what is below again. */
  forget(key: string): void {
    if (this.writes.delete(key)) this.sorted?.remove(key)
    this.deletedThrough = undefined
  }

  /** Skips the deleted keys. It may also skip one that has been set again since, because {@link sorted} has that one. */
  private skipDeleted(first: string | undefined, direction: Direction): string | undefined {
    let key = first
    if (key === undefined || this.writes.get(key) !== null) return key

    this.deletedThrough ??= {}
    const runs = (this.deletedThrough[direction] ??= new Map<string, string>())
    const passed: string[] = []
    let last = key
    while (key !== undefined && this.writes.get(key) === null) {
      passed.push(key)
      last = runs.get(key) ?? key
      key = direction === 'up' ? this.below.nextKey(`${last}\0`) : this.below.previousKey(last)
    }

    for (const start of passed) runs.set(start, last)
    return key
  }
}

function sortKeys(writes: ReadonlyMap<string, unknown>): SortedKeys {
  const sorted = new SortedKeys()
  for (const [key, value] of writes) if (value !== null) sorted.add(key)
  return sorted
}
