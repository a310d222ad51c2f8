/**
 * The contract between replicated state and the server that runs it.
 *
 * @example
 * class Increment extends Command<number> {
 *   static readonly operation = 'increment'
 * }
 * class Counter extends StateMachine {
 *   state = { value: 0 }
 *   configure(executor: Executor): void { executor.register(Increment, this.increment) }
 *   increment(): number { return ++this.state.value }
 * }
 *
 * @packageDocumentation
 */
export type { ClientSession } from './client-session.ts'
export { VersionedMap } from './collections/versioned-map.ts'
export type { VersionedMapOptions } from './collections/versioned-map.ts'
export { forEachInSlices, runToEnd } from './installation.ts'
export { memoryOf } from './memory-use.ts'
export type { MemoryUser } from './memory-use.ts'
export type { DatedPosition, Position } from './runtime.ts'
export { SharedEvent } from './shared-event.ts'
export { SnapshotList } from './snapshot-list.ts'
export { SnapshotParts } from './snapshot-parts.ts'
export { SlicedState, SlicedStateMachine } from './sliced.ts'
export type { SnapshotInstallation, Snapshottable } from './snapshottable.ts'
export { hashBytes, hashNumber, hashText, mixHash } from './state-hash.ts'
export { cannotFail, StateMachine } from './state-machine.ts'
export type {
  Commit,
  CompactionMode,
  DefaultHandler,
  Delay,
  EntryKey,
  Executor,
  ExecutorContext,
  Handler,
  RegisteredType,
  RegisterOptions,
  Scheduled,
} from './state-machine.ts'
export { KeyTable } from './collections/key-table.ts'
export type { ValueCodec } from './collections/map-capture.ts'
export { maxSnapshotChunkBytes } from './snapshottable.ts'
export type { HashedChunks } from './state-hash.ts'
export { UnmatchedOperation } from './unmatched-operation.ts'
