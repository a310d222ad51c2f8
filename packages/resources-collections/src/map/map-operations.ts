import {
  booleanResult,
  canonicalForm,
  type CommandType,
  countField,
  countResult,
  defineCommand,
  defineQuery,
  type FieldCodec,
  flagField,
  mayHaveSpellings,
  noField,
  noResult,
  type Opaque,
  opaqueField,
  opaqueListField,
  opaqueResult,
  opaqueText,
  plainResult,
  type PublishedChange,
  type QueryType,
  restField,
  type ResultCodec,
  type Retention,
  retentionField,
  signedField,
  textField,
  updateRetentionField,
  type Versioned,
  versionedResult,
} from '@copycat/kit'
import type { LogIndex } from '@copycat/utils'
import { encodeOptionals } from './map-codecs.ts'
import { type Page, type PageRequest, pageRequestFields, pageResult } from './map-page.ts'

/** A value to store under a key, and how long it stays. */
export interface Write {
  readonly key: Opaque
  readonly value: Opaque
  readonly retention: Retention
}

/** Written out, because most commands of a map have this input. */
const writeField: FieldCodec<Write> = {
  write(out, { retention, key, value }) {
    retentionField.write(out, retention)
    opaqueField.write(out, key)
    restField.write(out, value)
  },
  read: (input) => ({ retention: retentionField.read(input), key: input.sized(), value: input.rest() }),
}

/** The flag of commands that only remove something, so that they also work while the resource is over quota. */
const frees = { allowedOverQuota: true }

/** The flags of operations that touch only one key, which is their input or a field of it. */
const onKey = { singleKey: ({ input }: { input: Opaque }) => scopeOf(input) }
const onKeyField = { singleKey: ({ input }: { input: { key: Opaque } }) => scopeOf(input.key) }

/** A read must wait for its client's writes of the key in any spelling. */
function scopeOf(key: Opaque): Opaque {
  return mayHaveSpellings(typeof key === 'string' ? key.charCodeAt(0) : key[0]!) ? canonicalForm(opaqueText(key)) : key
}

/** Sets the value of a key. */
export const SetValue: CommandType<Write> = defineCommand('set', writeField, noResult, onKeyField)

/** Sets the value of a key. Returns the previous one. */
export const GetAndSet: CommandType<Write, Opaque | undefined> = defineCommand('getAndSet', writeField, opaqueResult, onKeyField)

/**
 * Sets the value of a key if it has none. Returns whether it did. Sets and multimaps send an empty value, which no serialized
 * value is. Their existing key then stays at least as long as `retention` asks.
 */
export const SetIfAbsent: CommandType<Write, boolean> = defineCommand('setIfAbsent', writeField, booleanResult, onKeyField)

/** Sets the value of a key if it has one. Returns whether it did. */
export const Replace: CommandType<Write, boolean> = defineCommand('replace', writeField, booleanResult, onKeyField)

/** Sets the value of a key if the current one is `expected`, or if there is none and `acceptsNone` is set. */
export const CompareAndSet: CommandType<Write & { expected: Opaque; acceptsNone: boolean }, boolean> = defineCommand(
  'compareAndSet',
  { retention: retentionField, acceptsNone: flagField, key: opaqueField, expected: opaqueField, value: restField },
  booleanResult,
  onKeyField,
)

/** Sets the value of a key if the current one was written by the entry with the index `version` (0: if there is none). */
export const SetIfVersion: CommandType<Write & { version: LogIndex }, boolean> = defineCommand(
  'setIfVersion',
  { retention: updateRetentionField, version: countField, key: opaqueField, value: restField },
  booleanResult,
  onKeyField,
)

/** Adds to the safe integer under a key, or to 0 if there is none. Returns the sum. `retention` applies only to a new key. */
export const Increment: CommandType<{ key: Opaque; by: number; retention: Retention }, number> = defineCommand(
  'increment',
  { retention: retentionField, by: signedField, key: restField },
  plainResult(),
  onKeyField,
)

/** Removes a key if its value was written by the entry with the index `version`. */
export const DeleteIfVersion: CommandType<{ key: Opaque; version: LogIndex }, boolean> = defineCommand(
  'deleteIfVersion',
  { version: countField, key: restField },
  booleanResult,
  { ...frees, ...onKeyField },
)

/** Removes a key. Returns its previous value. */
export const GetAndDelete: CommandType<Opaque, Opaque | undefined> = defineCommand('getAndDelete', restField, opaqueResult, {
  ...frees,
  ...onKey,
})

/** Removes a key. Returns whether it existed. */
export const Delete: CommandType<Opaque, boolean> = defineCommand('delete', restField, booleanResult, { ...frees, ...onKey })

/** Removes several keys. Returns how many of them existed. */
export const DeleteAll: CommandType<readonly Opaque[], number> = defineCommand('deleteAll', opaqueListField, countResult, {
  ...frees,
  audited: true,
})

/** Removes a key if its value is `value`. */
export const CompareAndDelete: CommandType<{ key: Opaque; value: Opaque }, boolean> = defineCommand(
  'compareAndDelete',
  { key: opaqueField, value: restField },
  booleanResult,
  { ...frees, ...onKeyField },
)

/** A list in which keys and values alternate. */
const entriesField: FieldCodec<readonly Opaque[]> = {
  write: opaqueListField.write,
  read(input) {
    const fields = opaqueListField.read(input)
    if (fields.length % 2 !== 0) throw new RangeError('a key without a value')
    return fields
  },
}

/** Sets several values in one step. */
export const SetAll: CommandType<{ fields: readonly Opaque[]; retention: Retention }> = defineCommand(
  'setAll',
  { retention: retentionField, fields: entriesField },
  noResult,
)

/** Removes all keys. */
export const Clear: CommandType = defineCommand('clear', noField, noResult, { ...frees, audited: true })

/** Returns the value of a key. */
export const Get: QueryType<Opaque, Opaque | undefined> = defineQuery('get', restField, opaqueResult, onKey)

/** Returns the value of a key with the index of the entry that wrote it. */
export const GetVersioned: QueryType<Opaque, Versioned | undefined> = defineQuery(
  'getVersioned',
  restField,
  versionedResult,
  onKey,
)

/** Whether a key has a value. */
export const Has: QueryType<Opaque, boolean> = defineQuery('has', restField, booleanResult, onKey)

/** Returns in how many spellings a key is stored. Only revision 1 can have stored several. */
export const CountSpellings: QueryType<Opaque, number> = defineQuery('spellings', restField, countResult, { ...onKey, since: 3 })

/** Returns the number of keys. */
export const Size: QueryType<void, number> = defineQuery('size', noField, countResult)

const optionalsResult: ResultCodec<readonly (Opaque | undefined)[]> = {
  encodeResult: (values) => encodeOptionals(values.map((value) => (value === undefined ? undefined : opaqueText(value)))),
  decodeResult: () => [],
}

/** Returns the values of several keys, in the order of the keys. */
export const GetAll: QueryType<readonly Opaque[], readonly (Opaque | undefined)[]> = defineQuery(
  'getAll',
  opaqueListField,
  optionalsResult,
)

/** Returns a page of the map. */
export const ReadPage: QueryType<PageRequest, Page> = defineQuery('page', pageRequestFields, pageResult)

/** Returns the changes of the key `topic` (`''`: of all keys) from an index on (0: none), if the map still keeps them. */
export const ReadChanges: QueryType<{ topic: string; from: LogIndex }, Changes> = defineQuery(
  'changes',
  { topic: textField, from: countField },
  plainResult(),
)

/** Answer of {@link ReadChanges}. */
export interface Changes {
  /** Index of the last applied entry: the changes are those up to here. */
  readonly through: LogIndex
  /** False: the map does not keep all these changes any more. */
  readonly isComplete: boolean
  /** Present if only the changes of the first entry are missing: their number. Otherwise an incomplete answer has no changes. */
  readonly expiredCount?: number
  readonly changes: readonly PublishedChange[]
}
