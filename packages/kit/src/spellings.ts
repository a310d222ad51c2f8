import { canonicalForm, mayHaveSpellings } from '@copycat/serializer/internal'
import { KeyTable, memoryOf } from '@copycat/state-machine'

/** Estimated bytes of memory of one spelling, without its canonical form: a place in the table, and a short array. */
const spellingBytes = 120

/**
 * Derived from the keys of a table, which reports each key that it adds or removes.
 * @experimental
 */
export interface KeyIndex {
  /** @param ordinal `StoredValues` pass the key's number. They add the keys of a snapshot in any order. */
  add(key: string, ordinal?: number): void
  delete(key: string, ordinal?: number): void
  clear(): void
}

/**
 * Says which keys are equal.
 * @experimental
 */
export interface KeyFormat {
  /** False if the key has no other spelling. It must be quick. */
  mayHaveSpellings(key: string): boolean
  /** The same bytes for all spellings of a key. It must not throw. */
  canonicalForm(key: string): string
}

const serializedKeys: KeyFormat = { mayHaveSpellings: (key) => mayHaveSpellings(key.charCodeAt(0)), canonicalForm }

/**
 * Finds the keys of a table that equal a given one but have other bytes. Keys are stored as their writer spelled them, and only
 * those that differ from their canonical form take room here. Snapshots don't contain this index.
 * @experimental
 */
export class Spellings implements KeyIndex {
  /** The spellings of each canonical form. They are sorted, so that they don't depend on the order in which they were added. */
  private readonly table = new KeyTable<readonly string[]>()
  private readonly format: KeyFormat
  private bytes = 0

  /** @param format the default is for keys that are serialized values. */
  constructor(format: KeyFormat = serializedKeys) {
    this.format = format
  }

  /** A quick test that is false for most keys with only one spelling, such as strings and integers. */
  mayHaveOthers(key: string): boolean {
    return this.format.mayHaveSpellings(key)
  }

  /** The other spellings under which the table may have `key`, with the canonical one first. */
  othersOf(key: string): string[] {
    const canonical = this.canonicalOf(key)
    return [canonical, ...(this.table.get(canonical) ?? [])].filter((other) => other !== key)
  }

  /** @param key must not be in the index. */
  add(key: string): void {
    const canonical = this.canonicalOf(key)
    if (canonical === key) return

    this.table.set(canonical, [...(this.table.get(canonical) ?? []), key].sort())
    this.bytes += spellingBytes + memoryOf(canonical)
  }

  /** @param key must be in the index. */
  delete(key: string): void {
    const canonical = this.table.size === 0 ? key : this.canonicalOf(key)
    if (canonical === key) return

    const others = this.table.get(canonical)!.filter((other) => other !== key)
    if (others.length === 0) this.table.delete(canonical)
    else this.table.set(canonical, others)
    this.bytes -= spellingBytes + memoryOf(canonical)
  }

  clear(): void {
    this.table.clear()
    this.bytes = 0
  }

  memoryBytes(): number {
    return this.bytes
  }

  private canonicalOf(key: string): string {
    return this.format.mayHaveSpellings(key) ? this.format.canonicalForm(key) : key
  }
}
