import { SortedKeys } from '@copycat/state-machine/internal'

/** The state of a defined resource, for reading. */
export interface StateView {
  get(key: string): string | undefined
  /** The first key from `from` on. A layer also returns keys that it has deleted. */
  nextKey(from: string): string | undefined
}

/** Writes on top of the applied state, or of another layer. Handlers only write to layers, so nothing ever has to be undone. */
export class Layer implements StateView {
  below: StateView
  /** The new value of each key, or null if it is deleted. Change it only through the methods. */
  readonly writes: Map<string, string | null> = new Map()
  /** Built when a handler first iterates over a table, which most never do. */
  private sorted: SortedKeys | undefined

  constructor(below: StateView) {
    this.below = below
  }

  get(key: string): string | undefined {
    const value = this.writes.get(key)
    return value === undefined ? this.below.get(key) : (value ?? undefined)
  }

  nextKey(from: string): string | undefined {
    const other = this.below.nextKey(from)
    if (this.writes.size === 0) return other
    const own = (this.sorted ??= sortedKeysOf(this.writes)).next(from, true)
    return own === undefined || (other !== undefined && other < own) ? other : own
  }

  put(key: string, value: string | null): void {
    if (this.sorted !== undefined && !this.writes.has(key)) this.sorted.add(key)
    this.writes.set(key, value)
  }

  /** Drops a write, so that the key shows what is below again. */
  forget(key: string): void {
    if (this.writes.delete(key)) this.sorted?.remove(key)
  }
}

function sortedKeysOf(writes: ReadonlyMap<string, unknown>): SortedKeys {
  const sorted = new SortedKeys()
  for (const key of writes.keys()) sorted.add(key)
  return sorted
}
