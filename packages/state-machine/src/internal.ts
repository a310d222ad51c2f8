// For the packages of this repository that run state machines. Not covered by semantic versioning.
export { capabilitiesAt, notActiveYet } from './capabilities.ts'
export type { Capabilities, TypeCapabilities, UnavailableReasons } from './capabilities.ts'
export { KeyTable } from './collections/key-table.ts'
export type { ValueCodec } from './collections/map-capture.ts'
export { SortedKeys } from './collections/sorted-keys.ts'
export { withWriteBacks } from './collections/write-backs.ts'
export { containerKind } from './containers.ts'
export type { DeadlineExecutor } from './deadline-executor.ts'
export { decodeExactly, encodeExactly, UnstorableValueError } from './exact-values.ts'
export { installationOf } from './installation.ts'
export type { Installable } from './installation.ts'
export { listChunks } from './list-chunks.ts'
export { countMemory } from './memory-use.ts'
export type { MemoryCount } from './memory-use.ts'
export { DeferredQueryError, definitionPrefix, VoidEntryError } from './preparation.ts'
export type { CommandId, LeaderView, NeededVersions, PreparedCommand, Preparer, StoredVersions } from './preparation.ts'
export type { AccountVisitor, MemoryAccount, QuotaTarget } from './quota.ts'
export { HaltError, noClockOffset, OutdatedCodeError, stopsServer } from './runtime.ts'
export type {
  AccessNeeded,
  ClockOffset,
  ResourceAccess,
  SessionEnd,
  StateMachineHost,
  StateMachineRuntime,
  StatePart,
} from './runtime.ts'
export { installParts, partChunks } from './snapshot-parts.ts'
export { isSnapshottable, maxSnapshotChunkBytes } from './snapshottable.ts'
export { hashBytes, hashFormat, hashSnapshot } from './state-hash.ts'
export type { HashedChunks } from './state-hash.ts'
export type { CompactionMode, DefaultHandler, Delay, EntryKey, RegisteredType } from './state-machine.ts'
export { UnmatchedOperation } from './unmatched-operation.ts'
