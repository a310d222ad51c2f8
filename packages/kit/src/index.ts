/**
 * The building blocks of Copycat's own resources, for resources of yours that must be as small, quick and robust. A simple
 * resource needs none of them. The manual's page "The resource kit" says which one solves which problem.
 *
 * This module is experimental, except for the names that stable modules re-export or use in their signatures, and
 * `notifyDeletion`.
 *
 * @example
 * const Take = defineCommand('take', { item: textField, count: countField }, booleanResult)
 * executor.register(Take, ({ operation: { input } }) => this.take(input.item, input.count))
 *
 * @packageDocumentation
 */

// Operations, and the codecs of their inputs and results.
export {
  booleanResult,
  bytesField,
  choiceField,
  countField,
  countResult,
  decodeField,
  defineCommand,
  defineQuery,
  defineScheduledCommand,
  encodeField,
  flagField,
  listField,
  longField,
  noField,
  noResult,
  opaqueField,
  opaqueListField,
  OpaqueReader,
  opaqueResult,
  OpaqueWriter,
  optionalCountResult,
  optionalField,
  plainResult,
  rangeField,
  recordField,
  restField,
  signedField,
  sizedLength,
  textField,
  versionedResult,
} from '@copycat/protocol/codecs'
export type {
  CommandType,
  FieldCodec,
  Fields,
  QueryType,
  ResultCodec,
  ScheduledCommandType,
  Versioned,
} from '@copycat/protocol/codecs'
export type { CommitOf } from './commit-of.ts'

// Values that only clients decode.
export { opaqueBytes, opaqueText } from '@copycat/protocol/codecs'
export type { Opaque } from '@copycat/protocol/codecs'
export { undecodable, ValueDecoder } from './value-decoder.ts'
export type { Decoded } from './value-decoder.ts'

// Tracking of what client sessions hold or wait for, such as locks and lock requests.
export { deletion, redacted } from '@copycat/core/internal'
export { notifyDeletion } from './notify-deletion.ts'
export { RequestTable } from './request-table.ts'
export type { SessionRequest } from './request-table.ts'
export { Subscribers } from './subscribers.ts'
export { usersOf } from './resource-users.ts'
export { IncrementalLoop } from './incremental-loop.ts'

// The locks that a job's handler holds, under which it must not wait.
export { heldLocks, noteLock, trackLocks, underLock } from './held-locks.ts'
export type { HeldLock } from './held-locks.ts'

// Sorted tables.
export { NumberMap } from './number-map.ts'
export { hashRecord, versionedMapOf } from './record-maps.ts'
export { numberAt, numberKey, numberKeyLength } from './number-keys.ts'

// Values under keys, and their changes.
export { changed, decodedOptional, publishedChange, writtenChange } from './change.ts'
export type { ChangeType, PublishedChange, StoredChange } from './change.ts'
export { checkedRetention, permanent, retentionField, retentionOf, updateRetentionField, updateRetentionOf } from './retention.ts'
export type { Retention } from './retention.ts'
export { StoredValues } from './stored-values.ts'
export type { StoredValue } from './stored-entry.ts'

// Equality of serialized keys and values.
export { batchMeter } from './batch-meter.ts'
export { isExpectedValue } from './expected-value.ts'
export { canonicalForm, mayHaveSpellings, isSameValue } from '@copycat/serializer/internal'
export { Spellings } from './spellings.ts'
export type { KeyFormat, KeyIndex } from './spellings.ts'

// Local copies.
export type { CopiedEntry, DecodedEntry, EntryUpdate, LocalChange } from './copied-entries.ts'
export type { CopySource, LocalOptions } from './copy-sync.ts'
export { LocalCopy } from './local-copy.ts'
export { CopySync, localRules } from './copy-sync.ts'

// Checks of the options that all resources have.
export { callRules, readRules, writeRules } from '@copycat/core/internal'
export { checkKeyLength } from './key-length.ts'
export { checkArgumentCount, checkClearOptions, checkListening } from './option-checks.ts'
export { KeyTable } from '@copycat/state-machine'

// The operations that the parts above register in a state machine.
export { defineResume, Resume } from './incremental-loop.ts'
export { Expire } from './stored-values.ts'
export { EndSubscriptions } from './subscribers.ts'
