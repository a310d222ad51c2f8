import {
  booleanResult,
  type CommandType,
  countField,
  defineCommand,
  defineQuery,
  flagField,
  opaqueField,
  type QueryType,
} from '@copycat/kit'
import { contentField, type Page, type PageContent, pageResult } from '../map/map-page.ts'

/** The key range `from` <= key < `to`. The bounds are UTF-8 bytes, held in strings with one character per byte. */
export interface KeyBounds {
  readonly from: string
  readonly to: string
}

/** This byte never occurs in UTF-8, so prefix + this byte is an upper bound for all keys with that prefix. */
// Decides replicated state.
export const prefixEnd = '\xff'

/** Which entries a page of a sorted map has. */
export interface RangeRequest extends KeyBounds {
  readonly content: PageContent
  /** Whether the page begins with the last key. */
  readonly reverse: boolean
  readonly maxCount: number
}

/** Marker in `Page.next`: the page's last field is not an entry, but the key to continue after, whose value is hidden. */
export const endsWithKey = 2

/** Returns the first page of a key range. If more may follow, its `next` is 1 or {@link endsWithKey}. `through` is unused. */
export const ReadRange: QueryType<RangeRequest, Page> = defineQuery<RangeRequest, Page>(
  'range',
  { content: contentField, from: opaqueField, to: opaqueField, reverse: flagField, maxCount: countField },
  pageResult,
)

/** Removes the first keys of a range, as many as fit into one short step. Returns whether the range has more. */
export const DeleteRange: CommandType<KeyBounds, boolean> = defineCommand<KeyBounds, boolean>(
  'deleteRange',
  { from: opaqueField, to: opaqueField },
  booleanResult,
  { allowedOverQuota: true, audited: true },
)
