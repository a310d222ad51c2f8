// For Copycat's own packages. Not covered by semver: anything here may change in any release.
export { finishedServers, isChanging } from './configuration/change.ts'
export type {
  PersistEffect,
  PersistId,
  ReceiveSnapshotEffect,
  ReplicateEffect,
  Role,
  RoleEffect,
  SendEffect,
  SendSnapshotEffect,
} from './effects.ts'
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
