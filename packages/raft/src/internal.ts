// For Copycat's own packages. Anything here may change in any release.

// A replica checks the options of its server, and operates it through a worker thread.
export type { ClusterPorts } from './admin/cluster.ts'
export { createDeterminismGuard } from './base/development.ts'
export { raftServerDefaults, serverOptionRules } from './base/options.ts'
export { copycatVersion } from './base/version.ts'

// `openCopycat` joins a cluster with a token.
export { IdentityError } from './base/errors.ts'
export { onDialingMember } from './peers/dialing-member.ts'

// The `copycat` command connects only to the cluster of the directory that it is given.
export { uniqueIdOf } from './peers/handshake.ts'

// `copycat init` creates the cluster of a sole member that is not running.
export { initDirectory } from './server/init.ts'

// The `copycat` command reads snapshots in order to describe the entries around them.
export { readSnapshotParts } from './recovery/read-snapshot-parts.ts'
