/**
 * A Raft server: consensus on a storage and a transport, sessions, and a replicated state machine.
 *
 * @packageDocumentation
 */
export { Cluster } from './admin/cluster.ts'
export type { RaftServerOptions } from './base/options.ts'
export { RaftServer } from './server/raft-server.ts'
export type { Permission } from '@copycat/client-service'
export type { DrainOptions, ServerState, ServerStatus } from './admin/server-status.ts'
export { LeadershipTransferError } from './base/errors.ts'
export type { MemberChange } from './membership/member-listeners.ts'
export type { BackupStatus } from './recovery/backup-status.ts'

// What no program that uses this package can do without. Under pnpm, a program can import only what it has installed itself.
export { Command, Query, ScheduledCommand } from '@copycat/protocol'
export { StateMachine } from '@copycat/state-machine'
export type { ClientSession, Commit, Executor } from '@copycat/state-machine'
export { Storage } from '@copycat/storage'

// The diagnostics channels from which an application can keep an audit log.
export { auditChannel } from '@copycat/replicated-state'
export type { AuditEvent } from '@copycat/replicated-state'
export { deniedChannel } from '@copycat/client-service'
export type { DeniedEvent } from '@copycat/client-service'
