import { type BufferOutput, HeapBuffer } from '@copycat/buffer'
import { encodeField, type FieldCodec, OpaqueReader, opaqueText } from '@copycat/protocol/codecs'
import {
  type HashedChunks,
  hashNumber,
  hashText,
  memoryOf,
  type MemoryUser,
  mixHash,
  SlicedState,
  type SnapshotInstallation,
} from '@copycat/state-machine'
import { createNext, ScratchBuffer, writeNextChunk } from '@copycat/state-machine/internal'
import { checkOptions, type OptionRules } from '@copycat/utils'

/** A leaf that gets more entries is split. Inserting into a leaf moves half of them on average. */
const maxLeafLength = 128

/** Two neighbours that have at most this many entries together are merged. Otherwise deletions could leave one leaf per entry. */
const mergeLength = 64

/** A chunk of a snapshot ends with the first entry that reaches this size, in bytes. */
// Decides the state hash.
const chunkBytes = 64 * 1024

/** Estimated bytes of memory of an empty map, and of each entry (without its value, with its share of a leaf). */
const emptyBytes = 500
const entryBytes = 48

/**
 * Options of {@link NumberMap}. `hash` and `bytes` run for the old and the new value of each change, so they must be fast.
 * @inline
 */
export interface NumberMapOptions<V> {
  /**
   * A 32-bit hash of a value. Values with equal bytes must have equal hashes.
   * @default a hash of its bytes
   */
  readonly hash?: (value: V) => number
  /**
   * Bytes of memory that a value takes.
   * @default `memoryOf`
   */
  readonly bytes?: (value: V) => number
}

/** An entry of a {@link NumberMap}. */
export interface NumberEntry<V> {
  readonly key: number
  readonly subkey: number
  readonly value: V
}

/** Neighbouring entries, in order. A leaf in a map is never empty. */
interface Leaf<V> {
  readonly keys: number[]
  readonly subkeys: number[]
  readonly values: (V | undefined)[]
  /** The position of the first entry. Those before it were deleted: a queue is emptied from its start, and `shift` is slow. */
  first: number
  /** The map's `epoch` when the leaf was created. A snapshot may share a leaf of an earlier epoch, so it is copied on write. */
  readonly epoch: number
}

/**
 * A sorted map for replicated state, keyed by a number or by a pair of numbers, such as a priority and a sequence number. It is
 * several times as fast as a `VersionedMap` with numbers as strings, because it builds and hashes no strings.
 *
 * Entries are ordered by `key`, and then by `subkey`, which is 0 unless it is given. Both may be any number but `NaN`. Replace
 * values; never change them in place. The map may change during an iteration, and while a snapshot is written: its leaves are
 * copied on write.
 * @experimental
 */
export class NumberMap<V> extends SlicedState implements MemoryUser {
  private leaves: Leaf<V>[] = []
  private count = 0
  private epoch = 0
  /** Sum of the hashes of all entries, and sum of their bytes of memory. */
  private hash = 0
  private bytes = 0
  private readonly field: FieldCodec<V>
  private readonly hashOf: (value: V) => number
  private readonly bytesOf: (value: V) => number

  /** @param field encodes the values for snapshots. */
  constructor(field: FieldCodec<V>, options: NumberMapOptions<V> = {}) {
    super()
    checkOptions(options, { hash: true, bytes: true } satisfies OptionRules<NumberMapOptions<V>>, 'new NumberMap(options)')
    this.field = field
    this.hashOf = options.hash ?? ((value) => hashText(opaqueText(encodeField(field, value))))
    this.bytesOf = options.bytes ?? memoryOf
  }

  get size(): number {
    return this.count
  }

  /** The lowest key, or `Infinity` if the map is empty. */
  get firstKey(): number {
    if (this.count === 0) return Infinity

    const { keys, first } = this.leaves[0]!
    return keys[first]!
  }

  /** The value of the first entry. */
  get firstValue(): V | undefined {
    if (this.count === 0) return undefined

    const { values, first } = this.leaves[0]!
    return values[first]
  }

  /** Bytes of memory that the map takes, roughly. It is kept up to date with each change. */
  memoryBytes(): number {
    return emptyBytes + this.bytes
  }

  get(key: number, subkey: number = 0): V | undefined {
    if (this.count === 0) return undefined

    const leaf = this.leaves[this.leafIndex(key, subkey)]!
    const position = lowerBound(leaf, key, subkey)
    return isAt(leaf, position, key, subkey) ? leaf.values[position] : undefined
  }

  /**
   * @returns the previous value, or undefined.
   * @throws {RangeError} for `NaN`; nothing changes then.
   */
  set(key: number, value: V, subkey: number = 0): V | undefined {
    if (Number.isNaN(key) || Number.isNaN(subkey)) throw new RangeError('a key of a NumberMap must not be NaN')

    this.account(key, subkey, value, 1)
    if (this.leaves.length === 0) {
      this.leaves = [this.leafWith(key, subkey, value)]
      return undefined
    }

    const index = this.leafIndex(key, subkey)
    const leaf = this.makeWritable(index)
    const position = lowerBound(leaf, key, subkey)

    if (isAt(leaf, position, key, subkey)) {
      const previous = leaf.values[position] as V
      this.account(key, subkey, previous, -1)
      leaf.values[position] = value
      return previous
    }

    // Ascending keys are the common case: begin a new leaf for them, so that the old one stays full.
    const { keys, subkeys, values } = leaf
    const isAppend = position === keys.length
    if (isAppend && position >= maxLeafLength && index === this.leaves.length - 1) {
      this.leaves.push(this.leafWith(key, subkey, value))
      return undefined
    }

    // Adding 0 turns -0 into 0, so that the key is the same after a snapshot is restored.
    if (isAppend) {
      keys[position] = key + 0
      subkeys[position] = subkey + 0
      values[position] = value
    } else {
      keys.splice(position, 0, key + 0)
      subkeys.splice(position, 0, subkey + 0)
      values.splice(position, 0, value)
    }

    if (keys.length > maxLeafLength) this.split(index)
    return undefined
  }

  /** @returns the value that was deleted, or undefined. */
  delete(key: number, subkey: number = 0): V | undefined {
    if (this.count === 0) return undefined

    const index = this.leafIndex(key, subkey)
    const position = lowerBound(this.leaves[index]!, key, subkey)
    if (!isAt(this.leaves[index]!, position, key, subkey)) return undefined

    const leaf = this.makeWritable(index)
    const { keys, subkeys, values } = leaf
    const value = values[position] as V
    this.account(key, subkey, value, -1)

    if (position === leaf.first) {
      values[position] = undefined
      leaf.first += 1
    } else {
      keys.splice(position, 1)
      subkeys.splice(position, 1)
      values.splice(position, 1)
    }

    if (this.count === 0) this.leaves = []
    else if (lengthOf(leaf) === 0) this.leaves.splice(index, 1)
    else if (!this.merge(index)) this.merge(index - 1)
    return value
  }

  /** Removes all entries. Takes the same short time whatever the size. */
  clear(): void {
    this.leaves = []
    this.count = 0
    this.hash = 0
    this.bytes = 0
  }

  /** The first entry at or after (`key`, `subkey`). Without arguments: the first entry of the map. */
  ceiling(key: number = -Infinity, subkey: number = -Infinity): NumberEntry<V> | undefined {
    if (this.count === 0) return undefined
    const index = this.leafIndex(key, subkey)
    return this.entryAt(index, lowerBound(this.leaves[index]!, key, subkey))
  }

  /** The first entry after (`key`, `subkey`). */
  higher(key: number, subkey: number = Infinity): NumberEntry<V> | undefined {
    if (this.count === 0) return undefined

    const index = this.leafIndex(key, subkey)
    const leaf = this.leaves[index]!
    const position = lowerBound(leaf, key, subkey)
    return this.entryAt(index, isAt(leaf, position, key, subkey) ? position + 1 : position)
  }

  /** The last entry before (`key`, `subkey`). */
  lower(key: number, subkey: number = -Infinity): NumberEntry<V> | undefined {
    if (this.count === 0) return undefined

    const index = this.leafIndex(key, subkey)
    const leaf = this.leaves[index]!
    const position = lowerBound(leaf, key, subkey)
    if (position > leaf.first) return this.entryAt(index, position - 1)
    return index === 0 ? undefined : this.entryAt(index - 1, this.leaves[index - 1]!.keys.length - 1)
  }

  /** How many entries come before (`key`, `subkey`). It counts whole leaves, so it does not visit the entries. */
  countBefore(key: number, subkey: number = -Infinity): number {
    if (this.count === 0) return 0

    const index = this.leafIndex(key, subkey)
    const leaf = this.leaves[index]!
    let count = lowerBound(leaf, key, subkey) - leaf.first
    for (let before = 0; before < index; before++) count += lengthOf(this.leaves[before]!)
    return count
  }

  /** The entry that has `rank` entries before it, or undefined if there are not that many. */
  at(rank: number): NumberEntry<V> | undefined {
    let left = rank
    for (let index = 0; left >= 0 && index < this.leaves.length; index++) {
      const leaf = this.leaves[index]!
      if (left < lengthOf(leaf)) return this.entryAt(index, leaf.first + left)
      left -= lengthOf(leaf)
    }
    return undefined
  }

  /** Iterates in order from (`key`, `subkey`). Entries added after the current position are visited; deleted ones are not. */
  *entries(key?: number, subkey?: number): Generator<NumberEntry<V>, void, undefined> {
    for (let entry = this.ceiling(key, subkey); entry !== undefined; entry = this.higher(entry.key, entry.subkey)) yield entry
  }

  /** Iterates in descending order over the entries before (`key`, `subkey`). */
  *entriesBefore(key: number, subkey?: number): Generator<NumberEntry<V>, void, undefined> {
    for (let entry = this.lower(key, subkey); entry !== undefined; entry = this.lower(entry.key, entry.subkey)) yield entry
  }

  /** Captures the map by copying the list of its leaves, and encodes it in chunks of about 64 KiB. */
  snapshot(): IterableIterator<Uint8Array> & { readonly stateHash: number } {
    this.epoch += 1
    const views = encodeChunks(this.leaves.slice(), this.field)

    const iterator: HashedChunks = {
      stateHash: this.hash,
      [Symbol.iterator]: () => iterator,
      next: createNext((out) => writeNextChunk(out, views)),
      return: () => views.return(),
    }
    return iterator
  }

  /** Replaces all entries by those of a snapshot. It drops the old entries first, and yields after each chunk. */
  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    this.clear()
    for (const chunk of chunks) {
      for (const input = new OpaqueReader(chunk, 0, chunk.length); !input.isAtEnd;) {
        const key = readKey(input)
        const subkey = readKey(input)
        this.set(key, this.field.read(input), subkey)
      }
      yield
    }
  }

  /** Index of the last leaf that begins at or before (`key`, `subkey`), or 0 if there is none. */
  private leafIndex(key: number, subkey: number): number {
    const { leaves } = this
    let high = leaves.length - 1

    // Check the last and the first leaf before the binary search: queues are written at their end and read at their start.
    if (high === 0 || !beginsAfter(leaves[high]!, key, subkey)) return high
    if (beginsAfter(leaves[1]!, key, subkey)) return 0

    let low = 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (beginsAfter(leaves[middle]!, key, subkey)) high = middle - 1
      else low = middle
    }
    return low
  }

  /**
   * The entry at `position` of leaf `index`.
   * @param position may be the leaf's length, which means the start of the next leaf.
   */
  private entryAt(index: number, position: number): NumberEntry<V> | undefined {
    const { keys, subkeys, values } = this.leaves[index]!
    if (position < keys.length) return { key: keys[position]!, subkey: subkeys[position]!, value: values[position] as V }
    return index + 1 < this.leaves.length ? this.entryAt(index + 1, this.leaves[index + 1]!.first) : undefined
  }

  private makeWritable(index: number): Leaf<V> {
    const leaf = this.leaves[index]!
    if (leaf.epoch === this.epoch) return leaf

    // The entries keep their positions.
    const copy = this.slice(leaf, 0)
    copy.first = leaf.first
    this.leaves[index] = copy
    return copy
  }

  private leafWith(key: number, subkey: number, value: V): Leaf<V> {
    return { keys: [key + 0], subkeys: [subkey + 0], values: [value], first: 0, epoch: this.epoch }
  }

  /** A new leaf with some entries of this one. */
  private slice({ keys, subkeys, values }: Leaf<V>, from: number, to?: number): Leaf<V> {
    const { epoch } = this
    return { keys: keys.slice(from, to), subkeys: subkeys.slice(from, to), values: values.slice(from, to), first: 0, epoch }
  }

  /** Halves a full leaf, unless dropping its deleted entries makes enough room. */
  private split(index: number): void {
    const leaf = this.leaves[index]!
    const middle = leaf.first + (lengthOf(leaf) >>> 1)
    if (lengthOf(leaf) <= mergeLength) this.leaves[index] = this.slice(leaf, leaf.first)
    else this.leaves.splice(index, 1, this.slice(leaf, leaf.first, middle), this.slice(leaf, middle))
  }

  /**
   * Appends the next leaf to this one, if both are small.
   * @returns whether it did.
   */
  private merge(index: number): boolean {
    if (index < 0 || index + 1 >= this.leaves.length) return false

    const leaf = this.leaves[index]!
    const next = this.leaves[index + 1]!
    if (lengthOf(leaf) + lengthOf(next) > mergeLength) return false

    const merged = this.slice(leaf, leaf.first)
    merged.keys.push(...next.keys.slice(next.first))
    merged.subkeys.push(...next.subkeys.slice(next.first))
    merged.values.push(...next.values.slice(next.first))
    this.leaves.splice(index, 2, merged)
    return true
  }

  private account(key: number, subkey: number, value: V, sign: 1 | -1): void {
    const hash = mixHash(mixHash(hashNumber(key), hashNumber(subkey)), this.hashOf(value))
    this.bytes += sign * (entryBytes + this.bytesOf(value))
    this.hash = (this.hash + sign * hash) | 0
    this.count += sign
  }
}

function lengthOf({ keys, first }: Leaf<unknown>): number {
  return keys.length - first
}

function beginsAfter({ keys, subkeys, first }: Leaf<unknown>, key: number, subkey: number): boolean {
  return keys[first]! > key || (keys[first] === key && subkeys[first]! > subkey)
}

function isAt({ keys, subkeys }: Leaf<unknown>, position: number, key: number, subkey: number): boolean {
  return position < keys.length && keys[position] === key && subkeys[position] === subkey
}

/** The position in the leaf of the first entry at or after (`key`, `subkey`). */
function lowerBound({ keys, subkeys, first }: Leaf<unknown>, key: number, subkey: number): number {
  let low = first
  let high = keys.length
  if (keys[high - 1]! < key) return high
  if (keys[low] === key && subkeys[low]! >= subkey) return low

  while (low < high) {
    const middle = (low + high) >>> 1
    if (keys[middle]! < key || (keys[middle] === key && subkeys[middle]! < subkey)) low = middle + 1
    else high = middle
  }
  return low
}

/**
 * Encodes the entries as snapshot chunks. The bytes depend only on the entries, not on how they are divided into leaves.
 * @returns views, each of which is overwritten by the next.
 */
function* encodeChunks<V>(leaves: readonly Leaf<V>[], field: FieldCodec<V>): Generator<Uint8Array, void, undefined> {
  const scratch = new ScratchBuffer()
  let out: HeapBuffer | undefined

  for (const { keys, subkeys, values, first } of leaves) {
    for (let position = first; position < keys.length; position++) {
      out ??= scratch.begin()
      writeKey(out, keys[position]!)
      writeKey(out, subkeys[position]!)
      field.write(out, values[position] as V)
      if (out.position < chunkBytes) continue

      yield scratch.end()
      out = undefined
    }
  }

  if (out !== undefined) yield scratch.end()
}

/** Most keys are small integers: they are written as a varint of the key plus one. A 0 announces a double. */
function writeKey(out: BufferOutput, key: number): void {
  if (key >= 0 && Number.isInteger(key) && key < Number.MAX_SAFE_INTEGER) out.writeVarint(key + 1)
  else out.writeVarint(0).writeDouble(key)
}

function readKey(input: OpaqueReader): number {
  const value = input.varint()
  return value > 0 ? value - 1 : HeapBuffer.wrap(input.view(8)).readDouble()
}
