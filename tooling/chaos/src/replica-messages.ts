import type { Member, MemoryStatus } from '@copycat/protocol'
import type { Permission } from '@copycat/raft'
import type { StorageOptions } from '@copycat/storage'
import type { Secrets } from '@copycat/transport-stream'
import type { Detours } from './detour-transport.ts'
import type { TimeRecord } from './recorded-map.ts'

/** What a replica process is started with, as JSON in its only argument. */
export interface ReplicaConfiguration {
  readonly memberId: number
  readonly members: readonly Member[]
  readonly directory: string
  /**
   * `resources`: a replica with maps, locks, elections and topics; `append`: a Raft server with the append-only test state
   * machine; `answer`: one with large results.
   * @default resources
   */
  readonly stateMachine?: 'resources' | 'append' | 'answer'
  /** Where the server of a replica with maps runs. @default main */
  readonly thread?: 'main' | 'worker'
  /** A replica with maps in its own thread keeps a record of puts and expiries. It costs a third of its speed. @default false */
  readonly recordsMaps?: boolean
  /** Options of its storage beside the directory. */
  readonly storage?: Pick<StorageOptions, 'maxSegmentSize' | 'level'>
  readonly electionTimeout?: number
  readonly heartbeatInterval?: number
  readonly openTimeout?: number
  readonly join?: boolean
  /** Only for a server in the main thread. */
  readonly secrets?: Secrets
  readonly permissions?: readonly Permission[]
  /** Only for a server in the main thread. */
  readonly detours?: Detours
}

/** What a replica process says of itself when asked. */
export interface ReplicaReport {
  readonly state: string
  readonly term: number
  readonly leader: number | undefined
  readonly firstIndex: number
  readonly lastIndex: number
  readonly commitIndex: number
  readonly lastApplied: number
  readonly mayVote: boolean
  readonly bytesOnDisk: number
  readonly memory: MemoryStatus | undefined
  /** Last entry of its newest snapshot. */
  readonly snapshotIndex: number
  /** Microseconds of CPU since it started. */
  readonly cpuMicros: number
  readonly rssBytes: number
  /** Delay of its event loop in milliseconds since the last report; 0 unless it is watched. */
  readonly maxLoopDelay: number
  readonly loopDelayP99: number
  /** The session of the replica's own client, and every state that it has had; absent without one. */
  readonly session?: { readonly id: number; readonly states: readonly string[] }
}

/** From the process to its parent. */
export type FromReplica =
  | { readonly type: 'ready' }
  | { readonly type: 'failed'; readonly name: string; readonly code: string | undefined; readonly message: string }
  | { readonly type: 'report'; readonly request: number; readonly report: ReplicaReport }
  | { readonly type: 'records'; readonly request: number; readonly records: readonly TimeRecord[] }
  | { readonly type: 'backup'; readonly request: number; readonly size: number }
  | { readonly type: 'refused'; readonly request: number; readonly reason: string }
  | { readonly type: 'removed'; readonly request: number }
  | { readonly type: 'health'; readonly request: number; readonly isReady: boolean }

/** To the process. */
export type ToReplica =
  | { readonly type: 'report' | 'records' | 'health'; readonly request: number }
  /** From here on the delay of the event loop is watched. */
  | { readonly type: 'watchLoop' }
  /** The application keeps the event loop busy for so long. */
  | { readonly type: 'block'; readonly milliseconds: number }
  /** Writes a backup of the cluster to this file. */
  | { readonly type: 'backup'; readonly request: number; readonly file: string }
  /** Removes this member from the cluster. */
  | { readonly type: 'remove'; readonly request: number; readonly member: number }
  | { readonly type: 'close' }
