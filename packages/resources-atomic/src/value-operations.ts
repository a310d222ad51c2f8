import {
  booleanResult,
  type CommandType,
  countField,
  defineCommand,
  defineQuery,
  type FieldCodec,
  flagField,
  noField,
  noResult,
  type Opaque,
  opaqueField,
  opaqueResult,
  type QueryType,
  restField,
  type Retention,
  retentionField,
  updateRetentionField,
  type Versioned,
  versionedResult,
} from '@copycat/kit'
import type { LogIndex } from '@copycat/utils'

/** A value to store, and how long it stays. */
export interface Write {
  readonly value: Opaque
  readonly retention: Retention
}

/** Written out, because most commands of an atomic value have this input. */
const writeField: FieldCodec<Write> = {
  write(out, { retention, value }) {
    retentionField.write(out, retention)
    restField.write(out, value)
  },
  read: (input) => ({ retention: retentionField.read(input), value: input.rest() }),
}

/** Sets the value. */
export const Set: CommandType<Write> = defineCommand('set', writeField, noResult)

/** Sets the value. Returns the previous one. */
export const GetAndSet: CommandType<Write, Opaque | undefined> = defineCommand('getAndSet', writeField, opaqueResult)

/** Sets the value if the current one is `expected`, or if there is none and `acceptsNone` (the caller expects `undefined`). */
export const CompareAndSet: CommandType<Write & { expected: Opaque; acceptsNone: boolean }, boolean> = defineCommand(
  'compareAndSet',
  { retention: retentionField, acceptsNone: flagField, expected: opaqueField, value: restField },
  booleanResult,
)

/** Sets the value if the current one was written by the log entry with the index `version`. Version 0 matches "no value". */
export const SetIfVersion: CommandType<Write & { version: LogIndex }, boolean> = defineCommand(
  'setIfVersion',
  { retention: updateRetentionField, version: countField, value: restField },
  booleanResult,
)

export const Get: QueryType<void, Opaque | undefined> = defineQuery('get', noField, opaqueResult)

/** Returns the value with the index of the log entry that wrote it. */
export const GetVersioned: QueryType<void, Versioned | undefined> = defineQuery('getVersioned', noField, versionedResult)
