import type { Operation } from '../rows.ts'

/** Where the client connects to. */
export interface StoreAddress {
  /** `redis-replicas`: a write is done only when a replica has it too. */
  readonly kind: 'copycat' | 'etcd' | 'zookeeper' | 'redis' | 'redis-replicas'
  readonly host: string
  readonly port: number
  /** All members of a Copycat cluster. If this is set, the client gets these addresses instead of the one above. */
  readonly members?: readonly { readonly host: string; readonly port: number }[]
  /** For Redis: whether `ioredis` sends the commands of one turn of the event loop together. */
  readonly enableAutoPipelining?: boolean
}

/** A request to the load process. It answers each one with a {@link LoadReply}. */
export type LoadRequest =
  | { readonly type: 'open'; readonly address: StoreAddress; readonly clients: number }
  /** Puts every key once, so that reads find something. */
  | { readonly type: 'fill'; readonly keys: number }
  | { readonly type: 'run'; readonly window: LoadWindow }
  /** Sends the signal to the leader, and waits until a write succeeds. */
  | { readonly type: 'failOver'; readonly pid: number; readonly signal: NodeJS.Signals }
  | { readonly type: 'close' }

/** The load of one window. */
export interface LoadWindow {
  readonly operation: Operation
  readonly inFlight: number
  readonly keys: number
  /** Milliseconds. */
  readonly duration: number
}

/** The result of a window. */
export interface WindowResult {
  readonly operations: number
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
  /** Milliseconds of a failover. */
  readonly outage?: number
  readonly error?: string
}
