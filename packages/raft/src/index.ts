/**
 * A Raft server: consensus on a storage and a transport, sessions, and a replicated state machine.
 *
 * @packageDocumentation
 */
export { Cluster } from './admin/cluster.ts'
export type { RaftServerOptions } from './base/options.ts'
export { RaftServer } from './server/raft-server.ts'
export type { Permission } from '@copycat/client-service'
export type { DrainOptions, ServerStatus } from './admin/server-status.ts'

// What no program that uses this package can do without. Under pnpm, a program can import only what it has installed itself.
export { Command, Query, ScheduledCommand } from '@copycat/protocol'
export { StateMachine } from '@copycat/state-machine'
export type { ClientSession, Commit, Executor } from '@copycat/state-machine'
export { Storage } from '@copycat/storage'
