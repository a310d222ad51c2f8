/**
 * A client of a Raft cluster. It has one session; its commands are applied once, and its queries return no outdated results.
 *
 * @packageDocumentation
 */
export { AdminClient } from './admin-client.ts'
export type { AdminClientOptions, MemberReportResult } from './admin-client.ts'
export type { RaftSession } from './raft-session.ts'
export type { SessionState } from './raft-session.ts'
export { anyServer, followersFirst, leaderFirst } from './connection/connection-strategy.ts'
export type { ConnectionStrategy } from './connection/connection-strategy.ts'
export type { ClientDrainOptions, RaftClientOptions } from './options.ts'
export type { SubmitOptions } from './operations/pending-operation.ts'
export { RaftClient } from './raft-client.ts'
export type { QueryOptions } from './operations/query-options.ts'
export type { RecoveryStrategy, SessionRecovery } from './recovery.ts'
export type { SessionLease } from './session-lease.ts'

// What no program that uses this package can do without. Under pnpm, a program can import only what it has installed itself.
export { Command, Query } from '@copycat/protocol'
export type { ClientStall } from './stall-watch.ts'
