import type { QueriesAnswered } from '@copycat/client-service'
import type { PersistEffect, RaftCore, RaftMessage } from '@copycat/consensus'
import type { ReplicatedStateEvent } from '@copycat/replicated-state'
import type { Block, Incarnation, LogPosition } from '@copycat/raft-types'
import type { Log } from '@copycat/storage'
import type { MemberId } from '@copycat/utils'

/**
 * An event in a server, on `raftChannel`. Effects are published before they are carried out.
 * Subscribers must not change the objects.
 */
export type RaftEvent =
  /** The log is recovered, consensus starts. */
  | { readonly type: 'started'; readonly member: MemberId; readonly core: RaftCore; readonly log: Log }
  /** A message leaves for another server. */
  | { readonly type: 'send'; readonly member: MemberId; readonly to: Incarnation; readonly message: RaftMessage }
  /** A message from another server has arrived. */
  | { readonly type: 'receive'; readonly member: MemberId; readonly from: Incarnation; readonly message: RaftMessage }
  /** Blocks, and term and vote if they changed, are handed to the disk. */
  | { readonly type: 'persist'; readonly member: MemberId; readonly effect: PersistEffect; readonly blocks: readonly Block[] }
  /** The server drops its state, and begins to install a leader's snapshot. */
  | { readonly type: 'installing'; readonly member: MemberId; readonly position: LogPosition }
  /** The state of a leader's snapshot has replaced the server's own. The log is reset to `position` next. */
  | { readonly type: 'installed'; readonly member: MemberId; readonly position: LogPosition }
  | QueriesAnswered
  | ReplicatedStateEvent
  /** The server has stopped with a fatal error. */
  | { readonly type: 'failed'; readonly member: MemberId; readonly error: Error }
