// For Copycat's own packages. Anything here may change in any release.

// A replica checks the options of its server, and operates it through a worker thread.
export type { ClusterPorts } from './admin/cluster.ts'
export { checksDeterminismByDefault } from './base/development.ts'
export { raftServerDefaults, serverOptionRules } from './base/options.ts'
export { copycatVersion } from './base/version.ts'

// The `copycat` command lists the entries of a log.
export { listEntries, readSnapshotParts } from './recovery/list-entries.ts'
export type { ListedEntry } from './recovery/list-entries.ts'
export { LogDates } from './recovery/log-dates.ts'
