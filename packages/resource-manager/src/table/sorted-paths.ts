import { SortedKeys } from '@copycat/state-machine/internal'
import { assert } from '@copycat/utils'

/** A sorted list of distinct strings. It compares UTF-16 code units, so that the order is the same on every machine. */
export class SortedPaths {
  private paths = new SortedKeys()

  add(path: string): void {
    assert(this.paths.next(path, true) !== path, 'a path is added once')
    this.paths.add(path)
  }

  remove(path: string): void {
    assert(this.paths.next(path, true) === path, 'only what was added is removed')
    this.paths.remove(path)
  }

  clear(): void {
    this.paths = new SortedKeys()
  }

  /** The first `maxCount` strings that start with `prefix` and come after `after` (`''`: from the beginning), in order. */
  list(prefix: string, after: string, maxCount: number): string[] {
    const found: string[] = []
    for (const path of this.paths.from(after > prefix ? after : prefix)) {
      if (found.length >= maxCount || !path.startsWith(prefix)) break
      if (after === '' || path !== after) found.push(path)
    }
    return found
  }
}
