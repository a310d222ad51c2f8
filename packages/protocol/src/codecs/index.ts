/**
 * Codecs for the fields of operations, results and messages. Authors of resources import them from `@copycat/kit`.
 *
 * This module is experimental, except for the names that stable modules re-export or use in their signatures.
 *
 * @example
 * const Take = defineCommand('take', { item: textField, count: countField }, booleanResult)
 *
 * @packageDocumentation
 */
export { defineCommand, defineQuery, defineScheduledCommand } from './define-operation.ts'
export type { CommandType, QueryType, ScheduledCommandType } from './define-operation.ts'
export {
  bytesField,
  choiceField,
  countField,
  decodeField,
  encodeField,
  flagField,
  listField,
  longField,
  noField,
  opaqueField,
  opaqueListField,
  optionalField,
  rangeField,
  recordField,
  restField,
  signedField,
  textField,
} from './field-codecs.ts'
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
} from './result-codecs.ts'
export type { ResultCodec, Versioned } from './result-codecs.ts'
export { opaqueBytes, opaqueText, writeSizedOpaque } from './opaque.ts'
export type { Opaque } from './opaque.ts'
export type { FieldCodec, Fields } from './field-codecs.ts'
export { maxListLength, OpaqueReader } from './opaque-reader.ts'
