import { KeyTable } from '@copycat/state-machine'
import { assert, type LogIndex } from '@copycat/utils'
import type { ChangeType } from './change.ts'
import { RankedList } from './ranked-list.ts'
import { Spellings } from './spellings.ts'
import { type Decoded, undecodable } from './value-decoder.ts'

/** A key and its value, just decoded. */
export type DecodedEntry<K, V> = readonly [key: K, value: V]

/** An update of one key, from an event or a state query. */
export interface EntryUpdate<K, V> {
  /** The encoded key, one character for each byte. */
  readonly id: string
  readonly type: ChangeType
  readonly version: LogIndex
  /** Decodes a fresh copy of the new entry on each call, or reports or throws a failure. Only for `set` and `update`. */
  readonly decode: () => Decoded<DecodedEntry<K, V>>
}

/** The latest update of each key, in the order in which the keys were first added. */
export class LatestUpdates<K, V> {
  readonly all: EntryUpdate<K, V>[] = []
  private readonly positions = new KeyTable<number>()

  has(id: string): boolean {
    return this.positions.has(id)
  }

  add(update: EntryUpdate<K, V>): void {
    const position = this.positions.get(update.id) ?? this.all.length
    this.positions.set(update.id, position)
    this.all[position] = update
  }
}

/** A change of a local copy. With `onDecodeError`, a value that this process cannot decode counts as removed. */
export interface LocalChange<K, V> {
  readonly type: ChangeType
  readonly key: K
  /** The new value; undefined if the key was removed or has expired. */
  readonly value: V | undefined
  /** The value that the copy had before, if any. */
  readonly previous: V | undefined
}

/** Marks a key or value that is an object, and must be decoded again for each read. */
const mutable = Symbol('mutable')

/**
 * An entry of a local copy. Each read of an object decodes it anew, so no reader can change the copy. Freezing would not protect
 * dates, maps and bytes.
 */
export class CopiedEntry<K, V> {
  private readonly plainKey: K | typeof mutable
  private readonly plainValue: V | typeof mutable
  private readonly decode: EntryUpdate<K, V>['decode'] | undefined
  /** Decides the entry's place in iterations. It is set when the entry is stored. */
  rank: string | number = 0
  /** Set if the entry cannot be decoded, so that reading it throws. `lastReadable` is what listeners know of its key. */
  failure: { readonly error: unknown; readonly lastReadable: CopiedEntry<K, V> | undefined } | undefined

  constructor([key, value]: DecodedEntry<K, V>, decode: EntryUpdate<K, V>['decode']) {
    this.plainKey = Object(key) === key ? mutable : key
    this.plainValue = Object(value) === value ? mutable : value
    this.decode = this.plainKey === mutable || this.plainValue === mutable ? decode : undefined
  }

  static unreadable<K, V>(error: unknown, before: CopiedEntry<K, V> | undefined): CopiedEntry<K, V> {
    const entry = new CopiedEntry([mutable as K, mutable as V], () => {
      throw error
    })
    entry.failure = { error, lastReadable: readable(before) }
    return entry
  }

  get key(): K {
    return this.plainKey === mutable ? this.decoded()[0] : this.plainKey
  }

  get value(): V {
    return this.plainValue === mutable ? this.decoded()[1] : this.plainValue
  }

  /** The key if it is a primitive; the marker `mutable` if it is an object. */
  get lookupKey(): unknown {
    return this.plainKey
  }

  private decoded(): DecodedEntry<K, V> {
    const entry = this.decode!()
    assert(entry !== undecodable, () => 'the serializer cannot decode a value that it decoded earlier')
    return entry
  }
}

function readable<K, V>(entry: CopiedEntry<K, V> | undefined): CopiedEntry<K, V> | undefined {
  return entry?.failure === undefined ? entry : entry.failure.lastReadable
}

/** An update with its entry; undefined if the key is gone, or its value was passed to `onDecodeError`. */
type DecodedUpdate<K, V> = readonly [update: EntryUpdate<K, V>, entry: CopiedEntry<K, V> | undefined]

/** A change of an entry. At least one of the two entries exists. */
export interface EntryChange<K, V> {
  readonly type: ChangeType
  readonly before: CopiedEntry<K, V> | undefined
  readonly after: CopiedEntry<K, V> | undefined
}

/** Converts a change to the form that listeners get. Objects are freshly decoded, so a listener cannot modify the copy. */
export function localChangeOf<K, V>({ type, before, after }: EntryChange<K, V>): LocalChange<K, V> {
  return { type, key: (after ?? before)!.key, value: after?.value, previous: before?.value }
}

/** The content of a local copy. It uses `KeyTable`s, because a malicious writer could choose keys that collide in a `Map`. */
export class CopiedEntries<K, V> {
  /** The entries by their ids. */
  readonly byId: KeyTable<CopiedEntry<K, V>> = new KeyTable()
  /** The entries whose keys are strings or numbers, so that most reads need not encode their key. */
  private readonly byText = new KeyTable<CopiedEntry<K, V>>()
  private readonly byNumber = new KeyTable<CopiedEntry<K, V>>()
  /** The version of each key, including undecodable entries, so that a reload does not report the same decode failure again. */
  private readonly versions = new KeyTable<LogIndex>()
  private readonly spellings = new Spellings()
  /** The number of entries that cannot be decoded. Only {@link byId} has them. */
  private unreadableCount = 0
  private readonly ranked = new RankedList<CopiedEntry<K, V>>()
  private readonly rankOf: (id: string) => string | number
  private added = 0

  /** @param rankOf orders the entries. By default, they keep the order in which their keys were added. */
  constructor(rankOf: (id: string) => string | number = () => this.added++) {
    this.rankOf = rankOf
  }

  /** Iterates in order over the entries as they are now. Creating the iterator takes the same short time whatever the size. */
  inOrder(): IteratorObject<CopiedEntry<K, V>, undefined> {
    return this.ranked.values()
  }

  /** @param isExact whether the other spellings of a key are other keys. */
  find(key: K, idOf: (key: K) => string, isExact: boolean = false): CopiedEntry<K, V> | undefined {
    const table = this.tableOf(key)
    const found = table?.get(String(key))
    if (found !== undefined || (table !== undefined && this.unreadableCount === 0)) return found

    const id = idOf(key)
    const stored = isExact || this.byId.has(id) ? id : this.spellings.othersOf(id).find((other) => this.byId.has(other))
    return stored === undefined ? undefined : this.byId.get(stored)
  }

  get isBlank(): boolean {
    return this.versions.size === 0
  }

  /** The updates that the content doesn't have yet. */
  newIn({ all }: LatestUpdates<K, V>): EntryUpdate<K, V>[] {
    return all.filter((update) => !isStored(update) || update.version !== this.versions.get(update.id))
  }

  /** The updates that turn the current content into `state`. */
  differencesTo(state: LatestUpdates<K, V>): EntryUpdate<K, V>[] {
    const updates = this.newIn(state)
    for (const id of this.versions.keys())
      if (!state.has(id)) updates.push({ id, type: 'delete', version: this.versions.get(id)!, decode: () => undecodable })
    return updates
  }

  /** Decodes updates without applying them. This may call the application's serializers and `onDecodeError`. */
  decode(updates: Iterable<EntryUpdate<K, V>>): DecodedUpdate<K, V>[] {
    return Array.from(updates, (update) => [update, this.entryOf(update)])
  }

  /** Decodes and applies one update, for a copy that nobody can read yet. */
  load(update: EntryUpdate<K, V>): void {
    this.set(update, this.entryOf(update))
  }

  /** @returns what has changed. */
  apply(updates: readonly DecodedUpdate<K, V>[]): EntryChange<K, V>[] {
    return updates.flatMap(([update, entry]) => this.set(update, entry) ?? [])
  }

  private entryOf(update: EntryUpdate<K, V>): CopiedEntry<K, V> | undefined {
    try {
      const entry = isStored(update) ? update.decode() : undecodable
      return entry === undecodable ? undefined : new CopiedEntry(entry, update.decode)
    } catch (error) {
      return CopiedEntry.unreadable(error, this.byId.get(update.id))
    }
  }

  private set(update: EntryUpdate<K, V>, after: CopiedEntry<K, V> | undefined): EntryChange<K, V> | undefined {
    const { id, type, version } = update
    const before = this.byId.get(id)
    if (isStored(update)) this.versions.set(id, version)
    else this.versions.delete(id)

    if (before?.failure !== undefined) this.unreadableCount -= 1
    if (after?.failure !== undefined) this.unreadableCount += 1
    if (before !== undefined && (after === undefined || after.failure !== undefined))
      this.tableOf(before.lookupKey)?.delete(String(before.lookupKey))

    const known = readable(before)
    if (after !== undefined) {
      if (before === undefined) this.spellings.add(id)
      after.rank = before?.rank ?? this.rankOf(id)
      this.ranked.set(after)
      this.byId.set(id, after)
      this.tableOf(after.lookupKey)?.set(String(after.lookupKey), after)
      return { type: known === undefined ? 'set' : 'update', before: known, after }
    }

    if (before !== undefined) {
      this.byId.delete(id)
      this.spellings.delete(id)
      this.ranked.delete(before)
    }
    return known && { type: type === 'expire' ? type : 'delete', before: known, after }
  }

  /** The lookup table for a string or number key. 0 has none, because old data may also have -0, which has the same text. */
  private tableOf(key: unknown): KeyTable<CopiedEntry<K, V>> | undefined {
    if (typeof key === 'string') return this.byText
    return typeof key === 'number' && key !== 0 ? this.byNumber : undefined
  }
}

function isStored({ type }: EntryUpdate<unknown, unknown>): boolean {
  return type === 'set' || type === 'update'
}
