/**
 * Raft as a pure state machine: {@link RaftCore} takes inputs and returns effects. It holds no promise, timer, socket, file or
 * logger.
 *
 * This module is experimental, except for the names that stable modules re-export or use in their signatures.
 *
 * @example
 * const core = new RaftCore(options)
 * for (const effect of core.step({ type: 'tick' }, now)) {
 *   if (effect.type === 'send' && effect.after === undefined) network.send(effect.to, effect.message)
 * }
 *
 * @packageDocumentation
 */
export type {
  Effect,
  PersistEffect,
  PersistId,
  ReceiveSnapshotEffect,
  ReplicateEffect,
  Role,
  RoleEffect,
  SendEffect,
  SendSnapshotEffect,
} from './effects.ts'
export type { Input } from './inputs.ts'
export type { RaftCoreOptions } from './options.ts'
export { RaftCore } from './raft-core.ts'
export { finishedServers, isChanging } from './configuration/change.ts'
export type { ChangeRefusal } from './handlers/configure.ts'
export type {
  AckReport,
  AppendEntriesRequest,
  AppendEntriesResponse,
  BlockRange,
  InstallSnapshotRequest,
  InstallSnapshotResponse,
  RaftMessage,
} from './messages.ts'
