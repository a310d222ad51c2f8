import type { Term } from '@copycat/utils'
import type { Incarnation } from './incarnation.ts'

/** The persistent state of a Raft server: its term and its vote (dissertation §3.8). */
export interface HardState {
  readonly currentTerm: Term
  /** The server that this server voted for in `currentTerm`; undefined if it has not voted yet. */
  readonly votedFor: Incarnation | undefined
}
