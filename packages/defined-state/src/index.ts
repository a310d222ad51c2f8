/**
 * The replicated state of resources made with `defineResource`. `@copycat/define-resource` runs handlers against a view of this
 * state, and `@copycat/resource-manager` logs and applies their outcomes. This package is not for applications.
 *
 * @packageDocumentation
 */

// The state machine that every member runs, and how a backup is restored into it.
export { DefinedStateMachine, describeTimer } from './defined-state-machine.ts'
export { readRestored, Restore } from './restore.ts'

// How the leader runs an application's handlers.
export { afterCommands, commandsUnknown, migrateOperation } from './definition-code.ts'
export type { Call, DefinitionCode, Draft, DraftOrigin, EarlierCommand, WriteRefusal } from './definition-code.ts'
export { Layer } from './layer.ts'
export type { StateView } from './layer.ts'
export { HandlerTimeoutError } from './errors.ts'
export { noTimeLimit } from './time-limit.ts'
export type { TimeLimit } from './time-limit.ts'

// What a handler changed, as it is logged.
export { bytesOfChanges, encodeOutcome, noChanges, readOutcome } from './outcome.ts'
export type { Changes, EncodedEvent, HandlerOutcome } from './outcome.ts'

// What a handler wrote to other resources.
export { encodeCommand } from './external-writes.ts'
export type { ExternalResources, ExternalWrite } from './external-writes.ts'

// The keys and values of fields, rows, timers and migrations.
export {
  afterMarksKey,
  cursorKey,
  declaredPrefix,
  decodeState,
  decodeValue,
  encodeState,
  encodeValue,
  failedSliceKey,
  fieldOf,
  firstFieldKey,
  isTimerKey,
  lastIdKey,
  markValue,
  migrationTimerKeys,
  nextSliceKey,
  removedPrefix,
  rowCountKey,
  rowKey,
  serializer,
  sessionKey,
  timerKey,
  timerOf,
  unmarkedBackupKey,
  versionKey,
} from './stored-form.ts'
export { encodeTimer, maxTimerMillis } from './timer-table.ts'
export type { FireTimer } from './timer-table.ts'
