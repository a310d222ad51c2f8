import { isWellFormed, utf8Length, writeUtf8 } from '@copycat/buffer'
import { checkKeyLength, opaqueText } from '@copycat/kit'
import { checkBoolean, checkInteger, ConfigurationError, type OptionRules } from '@copycat/utils'
import {
  type IterationOptions,
  iterationRules,
  keptPage,
  pageSizeDefault,
  readOptionsOf,
  type SendQuery,
} from '../map/map-pages.ts'
import { changesOfPages, type Selection } from '../map/map-selection.ts'
import { prefixEnd, endsWithKey, type KeyBounds, ReadRange } from './sorted-map-operations.ts'
import { levelsOf } from './sorted-map-state-machine.ts'

/**
 * Selects the keys of a sorted map by prefix.
 * @inline
 */
export interface KeyPrefix {
  /**
   * Only keys that start with this text.
   * @default all keys
   */
  readonly prefix?: string | undefined
}

/**
 * A range of the keys of a sorted map. A key must satisfy all options.
 * @inline
 */
export interface KeyRange extends KeyPrefix {
  /**
   * Only this key and higher ones, even with `reverse`.
   * @default from the lowest key
   */
  readonly from?: string | undefined
  /**
   * Only keys that are lower than this one, even with `reverse`.
   * @default through the highest key
   */
  readonly to?: string | undefined
}

/**
 * The keys of a sorted map that a watch is about.
 * @inline
 */
export interface WatchedKeys extends KeyPrefix {
  /**
   * Only keys that are higher than this one, also among the `initial` entries. If keys only grow, as in a log, pass the last one
   * that a reader has seen.
   * @default from the lowest key
   */
  readonly afterKey?: string | undefined
}

/** Options for iterating over a sorted map. */
export interface RangeOptions extends KeyRange, IterationOptions {
  /**
   * Begins with the highest key of the range.
   * @default false
   */
  readonly reverse?: boolean | undefined
  /**
   * Stops after this many entries, undecodable ones included.
   * @default `Infinity`
   */
  readonly limit?: number | undefined
}

export const prefixRules: OptionRules<KeyPrefix> = Object.freeze({ prefix: checkText })

export const watchedKeyRules: OptionRules<WatchedKeys> = Object.freeze({ ...prefixRules, afterKey: checkText })

export const keyRangeRules: OptionRules<KeyRange> = Object.freeze({ ...prefixRules, from: checkText, to: checkText })

export const rangeRules: OptionRules<RangeOptions> = Object.freeze({
  ...iterationRules,
  ...keyRangeRules,
  reverse: checkBoolean,
  limit: (option: string, value: unknown) => {
    if (value !== Infinity) checkInteger(option, value, 0)
  },
})

function checkText(option: string, value: unknown): void {
  if (typeof value !== 'string' || !isWellFormed(value))
    throw new ConfigurationError(option, value, 'must be a string without lone surrogates')
}

/** @throws {ConfigurationError} unless the key is a well-formed text that is not empty. */
export function encodeSortedKey(key: string): Uint8Array {
  checkText('key', key)
  if (key === '') throw new ConfigurationError('key', key, 'must not be empty')
  return encodeUtf8(key)
}

function encodeUtf8(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8Length(text))
  writeUtf8(bytes, 0, text)
  return bytes
}

export function boundsOf(range: KeyRange): KeyBounds {
  const first = opaqueText(encodeUtf8(range.prefix ?? ''))
  const end = first + prefixEnd
  const from = range.from === undefined ? first : opaqueText(encodeUtf8(range.from))
  const to = range.to === undefined ? end : opaqueText(encodeUtf8(range.to))
  return { from: from > first ? from : first, to: to < end ? to : end }
}

const fieldsPerEntry = { keys: 1, entries: 2, versions: 3 } as const

/** Yields the fields of the entries in a range, one page at a time. */
export async function* readRange(
  send: SendQuery,
  content: 'keys' | 'entries' | 'versions',
  options: RangeOptions = {},
): AsyncGenerator<Uint8Array[], void, undefined> {
  const { pageSize = pageSizeDefault, reverse = false, limit = Infinity } = options
  let { from, to } = boundsOf(options)

  for (let left = limit; left > 0;) {
    const query = new ReadRange({ content, from, to, reverse, maxCount: Math.min(pageSize, left) })
    const { fields, next } = await send(query, keptPage, readOptionsOf(options))
    const stoppedAt = next === endsWithKey ? fields.pop() : undefined
    yield fields
    if (next === 0) return

    left -= fields.length / fieldsPerEntry[content]
    const last = opaqueText(stoppedAt ?? fields.at(content === 'keys' ? -1 : -2)!)
    if (reverse) to = last
    else from = `${last}\0`
  }
}

/** The keys with a prefix. Servers filter changes by the prefix up to its last `/`, and the client filters the rest. */
export function keysWithPrefix(prefix: string = ''): Selection {
  const bytes = checkKeyLength(encodeUtf8(prefix))
  return {
    topic: levelsOf(opaqueText(bytes)).at(-1) ?? '',
    prefix: opaqueText(bytes),
    rankOf: (key) => key,
    includes: ([, , key]) => bytes.every((byte, index) => key[index] === byte),
    state: (send, options) => changesOfPages(readRange(send, 'versions', { ...options, prefix })),
  }
}

/** The keys with a prefix that are higher than `afterKey`. Servers filter the state, and the client the changes. */
export function watchedKeys({ prefix, afterKey }: WatchedKeys): Selection {
  const withPrefix = keysWithPrefix(prefix)
  if (afterKey === undefined) return withPrefix

  const bound = opaqueText(checkKeyLength(encodeUtf8(afterKey)))
  return {
    ...withPrefix,
    includes: (change) => withPrefix.includes(change) && opaqueText(change[2]) > bound,
    state: (send, options) => changesOfPages(readRange(send, 'versions', { ...options, prefix, from: `${afterKey}\0` })),
  }
}
