import type { MemberId, SessionId } from '@copycat/utils'
import type { Invariant } from '../invariants.ts'
import type { CommittedHistory } from './committed-history.ts'
import type { ServerView } from './server-view.ts'

/** The settings, shared data and callbacks that all invariant checkers use. */
export interface CheckPorts {
  readonly memberIds: readonly MemberId[]
  /** The longest election timeout among the servers, in milliseconds. */
  readonly electionTimeout: number
  readonly heartbeatInterval: number
  readonly committed: CommittedHistory
  view(id: MemberId): ServerView
  /** The name of a client that still considers this session valid by its own clock, if there is one. */
  clientRelyingOn(session: SessionId): string | undefined
  /** Reports a violated invariant and ends the run. */
  fail(invariant: Invariant, text: string): void
}
