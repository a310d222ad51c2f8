import type { HeapBuffer } from '@copycat/buffer'
import { createNext, encodeBorrowed, ScratchBuffer } from '../direct-writes.ts'
import { itemsPerSlice } from '../installation.ts'
import { KeyTable } from './key-table.ts'
import { fromStored } from './plain-values.ts'
import { firstNotBefore, type SortedKeys } from './sorted-keys.ts'
import type { HashedChunks } from '../state-hash.ts'

/** A chunk ends with the first entry that reaches this size, in bytes. */
// Decides the state hash.
const chunkBytes = 64 * 1024

/**
 * Encodes the values of a `VersionedMap` for its snapshots.
 * @inline
 */
export interface ValueCodec<V> {
  /** The bytes that a snapshot stores for the value. They must be the same on every member. */
  encode(value: V): Uint8Array
  /** `bytes` is a view: copy what the value keeps. */
  decode(bytes: Uint8Array): V
  /**
   * A 32-bit hash of the value, for a map that is written often: each write needs the hashes of the old and the new value. Values
   * with equal bytes must have equal hashes.
   * @default the hash of the bytes
   */
  hash?(value: V): number
  /**
   * Bytes of memory that the value takes, for large records that are written often. Equal values must give equal numbers.
   * @default the map goes through the fields of the value
   */
  memoryBytes?(value: V): number
}

/** The entries of a map, and the open captures that must be notified before each change (copy-on-write). */
export interface MapStore<V> {
  readonly values: KeyTable<V>
  readonly keys: SortedKeys
  readonly captures: Set<MapCapture<V>>
  /** Sum of the hashes of all entries. */
  hash: number
  /** Bytes of memory that all entries take. */
  bytes: number
}

/** The value that a key had when the map was captured, saved before its first change. */
interface Before<V> {
  readonly value: V | undefined
  readonly wasAbsent: boolean
}

/**
 * A map as it was at one moment. It stores the old value of each key that has changed since. Release it when you are done, or
 * changes of the map continue costing time and memory.
 */
export class MapCapture<V> {
  readonly size: number
  /** Hash of the captured entries. Equal maps have equal hashes. */
  readonly stateHash: number
  private readonly store: MapStore<V>
  private readonly before = new KeyTable<Before<V>>()
  /** The captured keys. Copied lazily, when they are read or about to change, because many captures only need the hash. */
  private frozenKeys: readonly (readonly string[])[] | undefined
  private isReleased = false

  constructor(store: MapStore<V>) {
    this.store = store
    this.size = store.values.size
    this.stateHash = store.hash
    store.captures.add(this)
  }

  /** The map calls this before `key` changes. */
  changing(key: string, value: V | undefined, wasAbsent: boolean): void {
    this.frozenKeys ??= this.store.keys.frozen()
    if (!this.before.has(key)) this.before.set(key, { value, wasAbsent })
  }

  get(key: string): V | undefined {
    return fromStored(this.stored(key))
  }

  private stored(key: string): V | undefined {
    this.checkOpen()
    const before = this.before.get(key)
    return before === undefined ? this.store.values.get(key) : before.value
  }

  has(key: string): boolean {
    this.checkOpen()
    const before = this.before.get(key)
    return before === undefined ? this.store.values.has(key) : !before.wasAbsent
  }

  /** The entries from `from` on, in the order of their keys. Changes of the map do not show. */
  *entries(from: string = ''): Generator<[key: string, value: V], void, undefined> {
    for (const key of this.keys(from)) yield [key, this.get(key)!]
  }

  private *keys(from: string): Generator<string, void, undefined> {
    this.checkOpen()
    this.frozenKeys ??= this.store.keys.frozen()
    for (const keys of this.frozenKeys) {
      for (let index = firstNotBefore(keys, from); index < keys.length; index++) yield keys[index]!
    }
  }

  [Symbol.iterator](): Generator<[key: string, value: V], void, undefined> {
    return this.entries()
  }

  /** Ends the capture: it cannot be read any more. A second call does nothing. */
  release(): void {
    this.isReleased = true
    this.store.captures.delete(this)
    this.before.clear()
    this.frozenKeys = undefined
  }

  /**
   * Encodes the entries, one chunk for each step of the iteration. Its end, an error or `return()` releases the capture.
   */
  chunks(codec: ValueCodec<V>): HashedChunks {
    this.checkOpen()

    const keys = this.keys('')
    const scratch = new ScratchBuffer()
    let left = this.size
    const end = (): { done: true; value: undefined } => {
      this.release()
      scratch.release()
      left = 0
      return { done: true, value: undefined }
    }

    const iterator: HashedChunks = {
      stateHash: this.stateHash,
      [Symbol.iterator]: () => iterator,
      next: createNext((out) => {
        if (left === 0) {
          end()
          return false
        }

        const fullAt = out.position + chunkBytes
        for (; left > 0 && out.position < fullAt; left--) {
          const key = keys.next().value!
          const bytes = encodeBorrowed(codec, this.stored(key)!, scratch)
          out.writeString(key).writeVarint(bytes.length).writeBytes(bytes)
        }
        return true
      }, end),
      return: end,
    }
    return iterator
  }

  /**
   * Reads the next entries of a chunk that {@link chunks} made. All of them at once can take too long during garbage collection.
   * @throws {BufferUnderflowError} when the chunk ends too early.
   */
  static read<V>(chunk: HeapBuffer, codec: ValueCodec<V>, entry: (key: string, value: V) => void): void {
    for (let count = 0; count < itemsPerSlice && chunk.remaining > 0; count++)
      entry(chunk.readString(), codec.decode(chunk.readView(chunk.readVarint())))
  }

  private checkOpen(): void {
    if (this.isReleased) throw new TypeError('this capture was released and can no longer be read')
  }
}
