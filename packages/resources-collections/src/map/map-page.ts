import { varintLength } from '@copycat/buffer'
import {
  choiceField,
  countField,
  type FieldCodec,
  type Fields,
  OpaqueReader,
  opaqueText,
  OpaqueWriter,
  type ResultCodec,
  sizedLength,
  type StoredValue,
  type StoredValues,
} from '@copycat/kit'
import type { EncodedResult } from '@copycat/protocol'

/** What a page contains of each entry. `versions`: the version in decimal digits, the key and the value. */
export type PageContent = 'entries' | 'keys' | 'values' | 'versions'

export const contentField: FieldCodec<PageContent> = choiceField(['entries', 'keys', 'values', 'versions'])

/** A page ends when it has this many bytes, so that a turn of the event loop stays short. */
const maxPageBytes = 256 * 1024

/** Maximum entries scanned for one page, whatever their size and the requested page size. */
const maxPageEntries = 5_000

/** Describes which page to read. */
export interface PageRequest {
  readonly content: PageContent
  /** The page starts after the map entry with this ordinal (its number in creation order). 0: the first page. */
  readonly after: number
  /** Ordinal of the last entry to read. 0: up to the newest entry of the map; the response then returns that ordinal. */
  readonly through: number
  readonly maxCount: number
}

/** Entries of a map, and where the next page starts. */
export interface Page {
  readonly through: number
  /** Ordinal of the last entry of this page. 0: there is no further page. */
  readonly next: number
  /** The fields of all entries, one after the other. */
  readonly fields: readonly string[]
}

export const pageRequestFields: Fields<PageRequest> = {
  content: contentField,
  after: countField,
  through: countField,
  maxCount: countField,
}

/** Returns the requested page of these entries. */
export function pageOf(entries: StoredValues, request: PageRequest): Page {
  return fillPage(request, entries.lastOrdinal, entries, (fields, key, stored) => {
    if (!entries.isOrphan(stored)) addFields(fields, request.content, key, stored)
  })
}

/** A list of keys in the order of their ordinals. */
interface PageSource<T> {
  between(after: number, through: number): Iterable<readonly [key: string, entry: T]>
}

/** Returns the requested page of `source`. `add` appends the fields of one entry. */
export function fillPage<T extends Pick<StoredValue, 'ordinal' | 'value'>>(
  { after, through, maxCount }: PageRequest,
  lastOrdinal: number,
  source: PageSource<T>,
  add: (fields: string[], key: string, entry: T) => void,
): Page {
  const last = through === 0 ? lastOrdinal : through
  const fields: string[] = []
  let bytes = 0
  let count = 0
  let previous = 0
  const most = Math.min(maxCount, maxPageEntries)

  for (const [key, entry] of source.between(after, last)) {
    if (count > 0 && (count >= most || bytes >= maxPageBytes)) return { through: last, next: previous, fields }

    add(fields, key, entry)
    bytes += key.length + entry.value.length
    count += 1
    previous = entry.ordinal
  }

  return { through: last, next: 0, fields }
}

/** Adds what a page contains of one entry. */
export function addFields(fields: string[], content: PageContent, key: string, { value, version }: StoredValue): void {
  if (content === 'versions') fields.push(String(version))
  if (content !== 'values') fields.push(key)
  if (content !== 'keys') fields.push(value)
}

/** Format: varint through, varint next, varint number of fields, sized fields. */
function encodePage({ through, next, fields }: Page): EncodedResult {
  let length = varintLength(through) + varintLength(next) + varintLength(fields.length)
  for (const field of fields) length += sizedLength(field)

  const out = new OpaqueWriter(length).varint(through).varint(next).varint(fields.length)
  for (const field of fields) out.sized(field)
  return out.bytes
}

/** Reads the format of {@link encodePage}. `decode` gets a view of each field. */
export function decodePage<T>(
  bytes: Uint8Array,
  decode: (field: Uint8Array) => T,
): { through: number; next: number; fields: T[] } {
  const input = new OpaqueReader(bytes, 0, bytes.length)
  const through = input.varint()
  const next = input.varint()

  const fields: T[] = []
  for (let count = input.varint(); count > 0; count--) fields.push(decode(input.sizedView()))
  return { through, next, fields }
}

export const pageResult: ResultCodec<Page> = {
  encodeResult: encodePage,
  decodeResult: (bytes) => decodePage(bytes ?? new Uint8Array(0), opaqueText),
}
