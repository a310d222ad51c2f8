import type { SlowCommand } from '@copycat/protocol'
import type { LogIndex, MemberId, SessionId } from '@copycat/utils'
import type { Block } from '@copycat/raft-types'

/** What a replicated state publishes on `raftChannel`. Subscribers must not change the objects. */
export type ReplicatedStateEvent =
  /** Commands, the last one at `index`, took longer to apply than one turn of the event loop allows. */
  | ({ readonly type: 'slowCommand'; readonly member: MemberId } & Omit<SlowCommand, 'at'>)
  /** The entries of a committed block were applied up to `through`. The rest of the block follows in a later event. */
  | { readonly type: 'applied'; readonly member: MemberId; readonly block: Block; readonly through: LogIndex }
  /** The entries up to `index` have led to a state with this hash. Published at each hash entry; equal on all members. */
  | { readonly type: 'hashed'; readonly member: MemberId; readonly index: LogIndex; readonly hash: number }
  /** The entry at `index`, which is being applied, has published an event to a session. */
  | {
      readonly type: 'published'
      readonly member: MemberId
      readonly session: SessionId
      readonly index: LogIndex
      readonly event: Uint8Array
    }
