import { varintLength } from '@copycat/buffer'
import {
  booleanResult,
  countField,
  defineQuery,
  type Opaque,
  opaqueField,
  OpaqueReader,
  OpaqueWriter,
  type QueryType,
  restField,
  type ResultCodec,
  type StoredValues,
} from '@copycat/kit'

/** One step of a search scans at most this many entries, or this many bytes of keys and values. */
const maxStepEntries = 10_000
const maxStepBytes = 16 * 1024 * 1024

/** How far a search for a value has come. */
export interface Search {
  readonly isFound: boolean
  /** If the value was not found yet, {@link SearchValue} continues after this ordinal. 0: the search is over. */
  readonly next: number
  /** Ordinal of the last entry to look at. */
  readonly through: number
}

/** One byte that says whether the value was found. If the search continues, the varints `next` and `through` follow. */
const searchResult: ResultCodec<Search> = {
  encodeResult: ({ isFound, next, through }) =>
    next === 0
      ? booleanResult.encodeResult(isFound)
      : new OpaqueWriter(1 + varintLength(next) + varintLength(through)).varint(0).varint(next).varint(through).bytes,
  decodeResult: (bytes = new Uint8Array(1)) => {
    const input = new OpaqueReader(bytes, 1, bytes.length)
    const [next, through] = input.isAtEnd ? [0, 0] : [input.varint(), input.varint()]
    return { isFound: bytes[0] === 1, next, through }
  },
}

/** Starts a search for a key with a given value. */
export const ContainsValue: QueryType<Opaque, Search> = defineQuery('containsValue', restField, searchResult)

/** Continues with a search that was too long for one step. */
export const SearchValue: QueryType<{ after: number; through: number; value: Opaque }, Search> = defineQuery(
  'searchValue',
  { after: countField, through: countField, value: opaqueField },
  searchResult,
)

/** Runs one step of the search for `value`, over the entries with `after` < ordinal <= `through`. A small map takes one step. */
export function search(entries: StoredValues, value: string, after: number, through: number): Search {
  if (entries.isSmall) return { isFound: entries.hasValue(value), next: 0, through: 0 }
  let [count, bytes] = [0, 0]
  for (const [key, stored] of entries.between(after, through)) {
    if (stored.value === value && !entries.isOrphan(stored)) return { isFound: true, next: 0, through: 0 }
    bytes += key.length + stored.value.length
    if (++count >= maxStepEntries || bytes >= maxStepBytes) return { isFound: false, next: stored.ordinal, through }
  }
  return { isFound: false, next: 0, through: 0 }
}
