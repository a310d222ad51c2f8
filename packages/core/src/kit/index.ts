/**
 * The building blocks of Copycat's own resources, for resources of yours that must be as small, quick and robust. A simple
 * resource needs none of them. The manual's page "The resource kit" says which one solves which problem.
 *
 * @example
 * const Take = defineCommand('take', { item: textField, count: countField }, booleanResult)
 * executor.register(Take, ({ operation: { input } }) => this.take(input.item, input.count))
 *
 * @packageDocumentation
 */

// Operations, and the codecs of their inputs and results.
export { defineCommand, defineQuery, defineScheduledCommand } from '../codecs/define-operation.ts'
export type { CommandType, CommitOf, QueryType, ScheduledCommandType } from '../codecs/define-operation.ts'
export {
  choiceField,
  countField,
  decodeField,
  encodeField,
  flagField,
  listField,
  optionalField,
  rangeField,
  recordField,
  textField,
  OpaqueReader,
} from '@copycat/protocol/internal'
export type { FieldCodec, Fields } from '@copycat/protocol/internal'
export { bytesField, longField, noField, opaqueField, opaqueListField, restField, signedField } from '../codecs/field-codecs.ts'
export {
  booleanResult,
  countResult,
  noResult,
  opaqueResult,
  OpaqueWriter,
  optionalCountResult,
  plainResult,
  sizedLength,
  versionedResult,
} from '../codecs/result-codecs.ts'
export type { ResultCodec, Versioned } from '../codecs/result-codecs.ts'

// Values that only clients decode.
export { opaqueBytes, opaqueText } from '../codecs/opaque.ts'
export type { Opaque } from '../codecs/opaque.ts'
export { undecodable, ValueDecoder } from '../codecs/value-decoder.ts'
export type { Decoded } from '../codecs/value-decoder.ts'

// Tracking of what client sessions hold or wait for, such as locks and lock requests.
export { deletion, notifyDeletion } from '../events/deletion.ts'
export { redacted } from '../events/notifications.ts'
export { RequestTable } from './request-table.ts'
export type { SessionRequest } from './request-table.ts'
export { usersOf } from './resource-users.ts'
export { IncrementalLoop } from './incremental-loop.ts'

// Sorted tables.
export { NumberMap } from './number-map.ts'
export { hashRecord, versionedMapOf } from './record-maps.ts'
export { numberAt, numberKey, numberKeyLength } from './number-keys.ts'

// Values under keys, and their changes.
export { changed, decodedOptional, publishedChange, writtenChange } from './change.ts'
export type { PublishedChange, StoredChange } from './change.ts'
export { checkedRetention, permanent, retentionField, retentionOf, updateRetentionField, updateRetentionOf } from './retention.ts'
export type { Retention } from './retention.ts'
export { StoredValues } from './stored-values.ts'
export type { StoredValue } from './stored-values.ts'

// Local copies.
export type { CopiedEntry, DecodedEntry, EntryUpdate } from './copied-entries.ts'
export { CopySync, localRules } from './copy-sync.ts'
export type { CopySource } from './copy-sync.ts'

// Checks of the options that all resources have.
export { callRules, checkClearOptions, checkListening, readRules, writeRules } from '../option-rules.ts'
export { KeyTable } from '@copycat/state-machine/internal'
