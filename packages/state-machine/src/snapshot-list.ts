import { containerKind } from './containers.ts'
import type { Detachable } from './detach-chunks.ts'
import { decodeExactly, encodeInHandler } from './exact-values.ts'
import { listChunks } from './list-chunks.ts'
import { hashPlain } from './plain-hash.ts'
import { plainSerializer } from './plain-serializer.ts'
import type { Snapshottable } from './snapshottable.ts'
import { type HashedChunks, mixHash } from './state-hash.ts'

/** Only this many items at each end of a list are hashed. */
// Decides the state hash.
const maxHashed = 256

// Decides the state hash.
const maxSimpleDepth = 10

/**
 * A small part of a state as a list of plain values: a few counters, a short history. Each hash copies the list, so use
 * `VersionedMap` for large state. Equal states must give equal lists.
 */
export class SnapshotList<T> implements Snapshottable {
  private readonly list: () => readonly T[]
  private readonly replace: (items: readonly T[]) => void
  private readonly hash: (items: readonly T[]) => number

  /**
   * @param list returns the items as they are now, in a new array.
   * @param replace replaces the state by the items of a snapshot.
   * @param hash must give equal hashes for equal lists. The default hashes the length and 256 items at each end.
   */
  constructor(
    list: () => readonly T[],
    replace: (items: readonly T[]) => void,
    hash: (items: readonly T[]) => number = hashEnds,
  ) {
    this.list = list
    this.replace = replace
    this.hash = hash
  }

  snapshot(): HashedChunks {
    const { hash } = this
    const items = this.list()
    let chunks = listChunks(items, { encode })

    const iterator: HashedChunks & Detachable = {
      '~detach': () => {
        chunks = listChunks(items.map(copyItem), { encode })
      },
      get stateHash() {
        return hash(items)
      },
      [Symbol.iterator]: () => iterator,
      next: () => chunks.next(),
      return: () => chunks.return(undefined),
    }
    return iterator
  }

  install(chunks: Iterable<Uint8Array>): void {
    const items: T[] = []
    for (const chunk of chunks) for (const item of decodeExactly<T[]>(chunk)) items.push(item)
    this.replace(items)
  }
}

function hashEnds(items: readonly unknown[]): number {
  const counted = items.length > 2 * maxHashed ? [...items.slice(0, maxHashed), ...items.slice(-maxHashed)] : items
  return mixHash(items.length, hashPlain(counted))
}

/** Most lists hold simple records, for which the exact encoding would only be slower. */
function encode(value: unknown): Uint8Array {
  return isSimple(value, 0) ? plainSerializer.encode(value) : encodeInHandler(value, 'SnapshotList')
}

function copyItem(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (!isSimple(value, 0)) return decodeExactly(encodeInHandler(value, 'SnapshotList'))
  if (Array.isArray(value)) return value.map(copyItem)

  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, copyItem(field)]))
}

function isSimple(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return true
  const kind = containerKind(value)
  return (
    depth < maxSimpleDepth
    && (kind === 'object' || kind === 'array')
    && Object.values(value).every((item) => isSimple(item, depth + 1))
  )
}
