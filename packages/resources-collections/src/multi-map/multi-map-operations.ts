import { decodeOptionals, encodeOptionals } from '../map/map-codecs.ts'
import { Delete, Has, SetIfAbsent, type Write } from '../map/map-operations.ts'
import { type Page, type PageRequest, pageRequestFields, pageResult } from '../map/map-page.ts'
import { pairFormat } from './pair-spellings.ts'
import {
  type CommandType,
  countResult,
  defineCommand,
  defineQuery,
  type Opaque,
  opaqueField,
  opaqueListField,
  opaqueText,
  type QueryType,
  restField,
  type ResultCodec,
  type Retention,
  retentionField,
} from '@copycat/kit'

/** A list of pairs, in the format of `encodeOptionals`. */
const pairsResult: ResultCodec<readonly string[]> = Object.freeze({
  encodeResult: (pairs: readonly string[]) => encodeOptionals(pairs),
  decodeResult: (bytes: Uint8Array | undefined): readonly string[] => decodePairs(bytes, (pair) => opaqueText(pair)),
})

/** Reads a result that is a list of pairs. `decode` gets a view of each pair. */
export function decodePairs<T>(bytes: Uint8Array | undefined, decode: (pair: Uint8Array) => T): T[] {
  if (bytes === undefined) return []

  // `decode` may return undefined. The wrapper tells that apart from an absent pair, which is malformed and throws.
  const wrappers = decodeOptionals(bytes, (pair) => ({ pair: decode(pair) }))
  return wrappers.map((wrapper) => wrapper!.pair)
}

/** The operations of a map on one pair. They differ only in the client, which orders them by the pair's canonical form. */
export class AddPair extends SetIfAbsent {
  static override readonly singleKey = ({ input }: { input: Write }): string => scopeOf(input.key)
}

export class DeletePair extends Delete {
  static override readonly singleKey = ({ input }: { input: Opaque }): string => scopeOf(input)
}

export class HasPair extends Has {
  static override readonly singleKey = ({ input }: { input: Opaque }): string => scopeOf(input)
}

function scopeOf(pair: Opaque): string {
  const text = opaqueText(pair)
  return pairFormat.mayHaveSpellings(text) ? pairFormat.canonicalForm(text) : text
}

/** Returns the pairs of a key. */
export const PairsOf: QueryType<Opaque, readonly string[]> = defineQuery('pairsOf', restField, pairsResult)

/** Returns the number of pairs of a key. */
export const CountOf: QueryType<Opaque, number> = defineQuery('countOf', restField, countResult)

/** Like `ReadPage` with the content `keys`, but it may skip all but the oldest pair of each key, and leave out the values. */
export const ReadKeys: QueryType<PageRequest, Page> = defineQuery('keyPage', pageRequestFields, pageResult, { since: 2 })

interface Pairs {
  readonly key: Opaque
  readonly pairs: readonly Opaque[]
  readonly retention: Retention
}

/** Replaces all pairs of a key. Returns the previous ones. */
export const ReplaceAllOf: CommandType<Pairs, readonly string[]> = defineCommand(
  'replaceAllOf',
  { retention: retentionField, key: opaqueField, pairs: opaqueListField },
  pairsResult,
)

/** Removes a key. Returns its pairs. */
export const DeleteAllOf: CommandType<Opaque, readonly string[]> = defineCommand('deleteAllOf', restField, pairsResult, {
  allowedOverQuota: true,
})
