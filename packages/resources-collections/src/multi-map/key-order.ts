import { flagField, KeyTable, NumberMap, textField } from '@copycat/kit'
import { memoryOf } from '@copycat/state-machine'
import { keyOf } from './pair-spellings.ts'

/** Estimated bytes of memory of one key in a `KeyTable`, without its characters. */
const slotBytes = 56

const unhashed = { hash: (): number => 0, bytes: (): number => 0 }

/** The keys of a multimap in the order of their oldest pairs. It follows from the pairs, so snapshots don't contain it. */
export class KeyOrder {
  /** A number that stands for each key in {@link pairs}. It differs between members. */
  private readonly slots = new KeyTable<number>()
  /** Has an entry for the slot and the ordinal of each pair. */
  private readonly pairs = new NumberMap(flagField, unhashed)
  /** The keys, by the ordinals of their oldest pairs. */
  private readonly keys = new NumberMap(textField, unhashed)
  private lastSlot = 0
  private keyBytes = 0

  add(pair: string, ordinal: number): void {
    const key = keyOf(pair)
    const slot = this.slots.get(key) ?? this.addSlot(key)
    const oldest = this.oldestOf(slot)
    this.pairs.set(slot, true, ordinal)
    if (oldest !== undefined && oldest < ordinal) return

    if (oldest !== undefined) this.keys.delete(oldest)
    this.keys.set(ordinal, key)
  }

  delete(pair: string, ordinal: number): void {
    const key = keyOf(pair)
    const slot = this.slots.get(key)!
    this.pairs.delete(slot, ordinal)
    if (this.keys.delete(ordinal) === undefined) return

    const oldest = this.oldestOf(slot)
    if (oldest === undefined) this.deleteSlot(key)
    else this.keys.set(oldest, key)
  }

  clear(): void {
    for (const table of [this.slots, this.pairs, this.keys]) table.clear()
    this.keyBytes = 0
  }

  memoryBytes(): number {
    return this.keyBytes + this.pairs.memoryBytes() + this.keys.memoryBytes()
  }

  /** Yields each key whose oldest pair has `after` < ordinal <= `through`. */
  *between(after: number, through: number): Generator<[key: string, pair: { ordinal: number; value: '' }], void, undefined> {
    for (const { key: ordinal, value: key } of this.keys.entries(after + 1)) {
      if (ordinal > through) return
      yield [key, { ordinal, value: '' }]
    }
  }

  private oldestOf(slot: number): number | undefined {
    const first = this.pairs.ceiling(slot)
    return first?.key === slot ? first.subkey : undefined
  }

  private addSlot(key: string): number {
    this.lastSlot += 1
    this.slots.set(key, this.lastSlot)
    this.keyBytes += slotBytes + memoryOf(key)
    return this.lastSlot
  }

  private deleteSlot(key: string): void {
    this.slots.delete(key)
    this.keyBytes -= slotBytes + memoryOf(key)
  }
}
