import { readVarint, maxVarintBytes, varintLength, writeVarint } from '@copycat/buffer'
import { KeyTable, opaqueText, Spellings } from '@copycat/kit'
import { ResultTooLargeError } from '@copycat/protocol'
import type { Commit, Executor } from '@copycat/state-machine'
import { joinBytes } from '@copycat/utils'
import { checkOptionalsLength, optionalsLength } from '../map/map-codecs.ts'
import { fillPage, type Page, pageOf, type PageRequest } from '../map/map-page.ts'
import { MapStateMachine } from '../map/map-state-machine.ts'
import { KeyOrder } from './key-order.ts'
import { CountOf, PairsOf, DeleteAllOf, ReadKeys, ReplaceAllOf } from './multi-map-operations.ts'
import { pairFormat, PairSpellings } from './pair-spellings.ts'

/** Maximum values of a key that one operation returns or removes. */
// Decides replicated state.
const maxValues = 20_000

/**
 * The replicated state of a multimap. Each key-value pair is stored as one key of a map, with an empty value. A pair is encoded
 * as key length, key, value. So no encoded key is a prefix of another, and a prefix scan finds the pairs of one key.
 */
export class MultiMapStateMachine extends MapStateMachine {
  static override readonly deterministic = true
  static override readonly '~builtIn' = true

  private readonly keySpellings: Spellings
  private readonly keyOrder: KeyOrder

  constructor() {
    const spellings = new PairSpellings()
    const keyOrder = new KeyOrder()
    super(spellings, new Spellings(pairFormat), {
      add(pair: string, ordinal: number) {
        spellings.add(pair)
        keyOrder.add(pair, ordinal)
      },
      delete(pair: string, ordinal: number) {
        spellings.delete(pair)
        keyOrder.delete(pair, ordinal)
      },
      clear() {
        spellings.clear()
        keyOrder.clear()
      },
    })

    this.keyOrder = keyOrder
    this.keySpellings = spellings.keys
  }

  override configure(executor: Executor): void {
    super.configure(executor)
    executor.register(PairsOf, ({ operation }) => this.pairsOf(opaqueText(operation.input)))
    executor.register(CountOf, ({ operation }) => this.countOf(opaqueText(operation.input)))
    executor.register(ReadKeys, ({ operation }) => this.readKeys(operation.input))

    executor.register(ReplaceAllOf, (commit) => {
      const { key, pairs, retention } = commit.operation.input
      const kept = new KeyTable<true>()
      const after: string[] = []
      const seen = new KeyTable<true>()

      for (const given of pairs.map(opaqueText)) {
        this.checkKey(given)
        if (!given.startsWith(opaqueText(key))) throw new RangeError('a pair belongs to a different key')

        const id = this.hasEqualKeys && pairFormat.mayHaveSpellings(given) ? pairFormat.canonicalForm(given) : given
        if (seen.has(id)) continue
        seen.set(id, true)

        const pair = this.storedKey(given)
        kept.set(pair, true)
        after.push(pair)
      }

      const before = this.deleteAllOf(opaqueText(key), commit, kept)
      for (const pair of after) this.write(pair, '', retention, commit)
      return before
    })

    executor.register(DeleteAllOf, (commit) => this.deleteAllOf(opaqueText(commit.operation.input), commit))
  }

  protected override topicOf(pair: string): string {
    return pair.slice(0, keyEndOf(pair))
  }

  protected override checkKey(pair: string): void {
    if (keyEndOf(pair) > pair.length) throw new RangeError('a pair must begin with a complete key')
  }

  private readKeys(request: PageRequest): Page {
    // The oldest pair of a key may be hidden, and then only its other pairs can tell whether the key exists.
    if (this.values.hasOrphans) return pageOf(this.values, request)

    return fillPage(request, this.values.lastOrdinal, this.keyOrder, (fields, key) => fields.push(key))
  }

  /** @throws {RangeError} if `key` does not match its length prefix. A truncated key would match the pairs of many keys. */
  private storedCountOf(key: string): number {
    if (keyEndOf(key) !== key.length) throw new RangeError('a key must be complete')
    return this.spellingsOf(key).reduce((count, spelling) => count + this.values.countWithPrefix(spelling), 0)
  }

  private spellingsOf(key: string): string[] {
    return this.hasEqualKeys && this.keySpellings.mayHaveOthers(key) ? [key, ...this.keySpellings.othersOf(key)] : [key]
  }

  /** Above `maxValues`, the count includes ephemeral values of ended sessions that are still waiting to be removed. */
  private countOf(key: string): number {
    const count = this.storedCountOf(key)
    return count <= maxValues && this.values.hasOrphans ? this.pairsOf(key).length : count
  }

  private pairsOf(key: string): string[] {
    if (this.storedCountOf(key) > maxValues) {
      const message = `the key has more than ${maxValues} values: iterate over the entries and remove them one by one`
      throw new ResultTooLargeError(message, { outcome: 'not-applied' })
    }

    // Each pair repeats its key, so with a long one, gathering a result that can't be sent would take seconds.
    const spellings = this.spellingsOf(key)
    if (!this.values.hasOrphans) {
      for (const spelling of spellings) checkOptionalsLength(spelling.length * this.values.countWithPrefix(spelling))
    }

    const found = spellings.flatMap((spelling) => this.values.withPrefix(spelling))
    return found.sort(([, a], [, b]) => a.ordinal - b.ordinal).map(([pair]) => pair)
  }

  /**
   * Removes the pairs of a key, except those of `kept`.
   * @returns all pairs that the key had.
   */
  private deleteAllOf(key: string, { index }: Commit<unknown>, kept?: KeyTable<true>): string[] {
    const before = this.pairsOf(key)
    // Throws if the previous values are too large for an answer. This must happen before anything is changed.
    optionalsLength(before)

    for (const pair of before) if (kept?.has(pair) !== true) this.delete(pair, index)
    return before
  }
}

/**
 * The offset at which the key of a pair ends, from its length prefix.
 * @throws {RangeError} if the prefix is malformed.
 */
function keyEndOf(pair: string): number {
  const start = Uint8Array.from(pair.slice(0, maxVarintBytes), (character) => character.charCodeAt(0))
  const length = readVarint(start, 0, start.length)
  if (length === undefined) throw new RangeError('a pair must begin with the length of its key')
  return varintLength(length) + length
}

/** Encodes a key as the first part of a pair: a varint with its length, and its bytes. */
export function pairKey(key: Uint8Array): Uint8Array {
  const length = varintLength(key.length)
  const bytes = new Uint8Array(length + key.length)
  writeVarint(bytes, 0, key.length)
  bytes.set(key, length)
  return bytes
}

/** Joins a key from {@link pairKey} and a value to a pair. */
export function pairOf(key: Uint8Array, value: Uint8Array): Uint8Array {
  return joinBytes([key, value])
}

/** Offset of the key in a pair, after its length. */
export function keyStart(pair: Uint8Array): number {
  return varintLength(readVarint(pair, 0, pair.length) ?? 0)
}

/** Offset of the value in a pair, where the key ends. */
export function keyEnd(pair: Uint8Array): number {
  const length = readVarint(pair, 0, pair.length) ?? 0
  return varintLength(length) + length
}
