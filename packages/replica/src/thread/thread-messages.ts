import type { ClusterMember, Health, Member } from '@copycat/protocol'
import type { AdminCall } from '@copycat/protocol/wire'
import type { DrainOptions, MemberChange, RaftServerOptions, ServerState, ServerStatus } from '@copycat/raft'
import type { ClusterLimits } from '@copycat/raft-types'
import type { MetricEvent } from '@copycat/utils'
import type { ModuleReference } from './module-reference.ts'
import type { ThrownError } from './thrown-error.ts'

/** Names resources for a thread: a built-in type by its name, all types of a module by its URL, or one export. */
export type ThreadResource = { readonly builtIn: string } | { readonly url: string } | ModuleReference

/** The data with which a replica's thread starts. */
export interface ThreadStart {
  readonly options: Omit<RaftServerOptions, 'transport' | 'storage' | 'stateMachine' | 'context' | 'logger' | 'signal'>
  readonly transport: ModuleReference
  readonly storage: ModuleReference
  readonly resources: readonly ThreadResource[]
  readonly serializer: ModuleReference | undefined
  /** One end of the channel between the replica's own client and the server. */
  readonly port: InstanceType<typeof MessagePort>
}

/** The status of a server as plain data. */
export interface ServerUpdate {
  readonly status: Omit<ServerStatus, 'failure'>
  readonly failure: ThrownError | undefined
  readonly members: readonly ClusterMember[]
  readonly leaseReadsEnabled: boolean
  readonly limits: ClusterLimits
}

/** The calls that the application's thread makes. Each gets an answer. */
export interface ThreadCalls {
  /** Aborts the opening of the server, or its stay in a drain. */
  abandon(argument: undefined): void
  /** Turns the forwarding of metric events on or off. */
  measure(isOn: boolean): void
  close(drain: DrainOptions | undefined): void
  health(argument: undefined): Health
  /** Any admin call. It is cloned and not sent as JSON, so that a timeout of `Infinity` survives. */
  operate(call: AdminCall): unknown
}

/** A call, as it is sent to the thread. */
export interface ThreadCall<M extends keyof ThreadCalls = keyof ThreadCalls> {
  readonly call: number
  readonly method: M
  readonly argument: Parameters<ThreadCalls[M]>[0]
}

/** Levels of log lines that are sent to the application's thread. `trace` is too frequent for that. */
export type PassedLevel = 'debug' | 'info' | 'warn' | 'error'

/** The messages from the worker thread. */
export type FromThread =
  | { readonly type: 'begun' | 'opened'; readonly address: Member; readonly update: ServerUpdate }
  | { readonly type: 'failed'; readonly error: ThrownError }
  | { readonly type: 'answer'; readonly call: number; readonly value: unknown }
  | { readonly type: 'refusal'; readonly call: number; readonly error: ThrownError }
  | { readonly type: 'update'; readonly update: ServerUpdate; readonly changedTo: ServerState | undefined }
  | { readonly type: 'member'; readonly change: MemberChange }
  | { readonly type: 'measured'; readonly measurements: readonly MetricEvent[] }
  | { readonly type: 'log'; readonly level: PassedLevel; readonly message: string; readonly details: unknown }
