import type { Operation } from '../rows.ts'

/** Where the client connects to. */
export interface StoreAddress {
  /** `redis-replicas`: a write is done only when a replica has it too. */
  readonly kind: 'copycat' | 'etcd' | 'zookeeper' | 'redis' | 'redis-replicas' | 'dbos' | 'restate'
  readonly host: string
  readonly port: number
  /** All members of a Copycat cluster. If this is set, the client gets these addresses instead of the one above. */
  readonly members?: readonly { readonly host: string; readonly port: number }[]
  /** For Restate: where handlers are registered. */
  readonly adminPort?: number
  /** For Redis: whether `ioredis` sends the commands of one turn of the event loop together. */
  readonly enableAutoPipelining?: boolean
}

/** A request to the load process. It answers each one with a {@link LoadReply}. */
export type LoadRequest =
  | { readonly type: 'open'; readonly address: StoreAddress; readonly clients: number }
  /** Puts every key once, so that reads find something. */
  | { readonly type: 'fill'; readonly keys: number; readonly size: ValueSize }
  | { readonly type: 'run'; readonly window: LoadWindow }
  /** Opens a store on a member of its own. Unlike that of `startMember`, it can run in a worker thread, and reports no status. */
  | { readonly type: 'embed'; readonly options: EmbeddedOptions }
  | { readonly type: 'prepareTraffic'; readonly seed: number }
  | { readonly type: 'runTraffic'; readonly traffic: Traffic }
  /** Sends the signal to the leader, and waits until a write succeeds. */
  | { readonly type: 'failOver'; readonly pid: number; readonly signal: NodeJS.Signals }
  | { readonly type: 'openJobs'; readonly address: StoreAddress; readonly library: JobLibrary; readonly size: ValueSize }
  | { readonly type: 'runJobs'; readonly workload: JobWorkloadName; readonly count: number }
  | { readonly type: 'openWorkflows'; readonly address: StoreAddress }
  | { readonly type: 'runWorkflows'; readonly load: WorkflowLoad }
  /** Closes all that is open. */
  | { readonly type: 'close' }
  /** Starts a member of a Copycat cluster in the process. Stores that are opened afterwards call that member directly. */
  | { readonly type: 'startMember'; readonly options: MemberOptions }
  | { readonly type: 'status' | 'startCounting' | 'stopCounting' }

/** Whose queue runs the jobs. BullMQ runs on Redis and on Copycat. */
export type JobLibrary = 'copycat' | 'bullmq'

export type JobWorkloadName = 'addOnly' | 'workOffBacklog' | 'workOneByOne' | 'addAndWork'

/** The load of one figure for workflows. A duration is in milliseconds. */
export type WorkflowLoad =
  /** Gives workflows a second. */
  | { readonly of: 'steps'; readonly inFlight: number; readonly duration: number }
  /** Gives children a second, of one parent at a time. */
  | { readonly of: 'children'; readonly children: number; readonly duration: number }
  /** Gives the median of the microseconds from a message to the result of the workflow that waited for it. */
  | { readonly of: 'messages'; readonly count: number }

/** What a member of a Copycat cluster is started with. */
export interface MemberOptions {
  readonly memberId: number
  readonly members: readonly { readonly id: number; readonly host: string; readonly port: number }[]
  readonly directory: string
}

/** The options of a member, and where it runs. */
export interface EmbeddedOptions extends MemberOptions {
  readonly thread: 'main' | 'worker'
}

/** The calls of one instance of a web application. */
export interface Traffic {
  /** Milliseconds. */
  readonly duration: number
  /** Writes a second, and as many reads. */
  readonly rate: number
  /** Determines the keys and the times of the calls. */
  readonly seed: number
  /** Whether the application blocks its event loop half of the time. */
  readonly isBusy: boolean
  /** For a store without up-to-date reads. */
  readonly mayBeStale: boolean
}

/** The milliseconds that each call took. */
export interface TrafficResult {
  readonly writes: readonly number[]
  readonly reads: readonly number[]
}

/** What a process says about its member. */
export interface MemberStatus {
  readonly isLeader: boolean
  /** Whether it has caught up, and may vote. */
  readonly isReady: boolean
  /** CPU seconds that the process has used. */
  readonly cpu: number
}

/** The work that was counted in one process, or in several. */
export interface Work {
  /** Entries that were added to the log. */
  readonly entries: number
  /** Writes to a socket. Everything that one turn of the event loop sends to a peer is one message. */
  readonly messages: number
  /** Syncs of a file. */
  readonly syncs: number
  /** Bytes on the JavaScript heap, without the contents of buffers. */
  readonly allocatedBytes: number
}

/** A small value has 100 bytes and a small job 200. Large ones have 10 kB. */
export type ValueSize = 'small' | 'large'

/** The load of one window. */
export interface LoadWindow {
  readonly operation: Operation
  readonly inFlight: number
  readonly keys: number
  /** The size of the values that are written. The default is small. */
  readonly size?: ValueSize
  /** Milliseconds. */
  readonly duration: number
}

/** The result of a window. */
export interface WindowResult {
  readonly operations: number
  /** Also includes the operations that finished after the window. */
  readonly started: number
  /** Milliseconds from the first operation's start to the end of the window. */
  readonly duration: number
  /** Milliseconds. */
  readonly p50: number
  readonly p99: number
  /** CPU seconds of the load process. */
  readonly cpu: number
}

/** An answer of the load process. */
export interface LoadReply {
  readonly result?: WindowResult
  readonly latencies?: TrafficResult
  /** Milliseconds of a failover. */
  readonly outage?: number
  /** What a load of jobs or workflows has measured. */
  readonly figure?: number
  readonly status?: MemberStatus
  readonly work?: Work
  readonly error?: string
}
