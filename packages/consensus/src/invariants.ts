import { assert, type LogIndex, type Term } from '@copycat/utils'
import type { Incarnation } from '@copycat/raft-types'
import type { Epoch, Role } from './effects.ts'
import type { RaftState } from './raft-state.ts'

/** Checks what must hold after every step. The cost is linear in the number of members, so it also runs in production. */
export class Invariants {
  #term: Term
  #votedFor: Incarnation | undefined
  #role: Role
  #startIndex: LogIndex
  #lastIndex: LogIndex
  #epoch: Epoch
  #commitIndex: LogIndex
  #lastApplied: LogIndex

  constructor(state: RaftState) {
    this.#term = state.currentTerm
    this.#votedFor = state.votedFor
    this.#role = state.role
    this.#startIndex = state.log.startIndex
    this.#lastIndex = state.log.lastIndex
    this.#epoch = state.log.tail.epoch
    this.#commitIndex = state.commitIndex
    this.#lastApplied = state.lastApplied
  }

  /** @throws {InvariantError} if an invariant is violated. */
  check(state: RaftState): void {
    const { startIndex, lastIndex, durableIndex, tail } = state.log

    assert(state.currentTerm >= this.#term, 'the term never falls (§3.3)')
    if (state.currentTerm === this.#term) {
      assert(this.#votedFor === undefined || state.votedFor === this.#votedFor, 'a vote stands for its term (§3.4)')
      if (this.#role === 'leader' && state.role === 'leader') {
        assert(tail.epoch === this.#epoch && lastIndex >= this.#lastIndex, 'a leader only appends (§3.6.3)')
      }
    }
    assert(!state.isHardStateDirty, 'a changed term or vote is handed to the disk in the same step')

    assert(state.log.lastTerm <= state.currentTerm, 'no entry is of a later term')
    assert(durableIndex <= lastIndex, 'only what is in the log is durable')
    assert(startIndex >= this.#startIndex && startIndex <= state.lastApplied, 'a snapshot stands for what is gone from the log')
    assert(
      state.commitIndex >= this.#commitIndex && state.commitIndex <= lastIndex,
      'the commit index only rises, within the log',
    )
    assert(
      state.lastApplied >= this.#lastApplied && state.lastApplied <= state.commitIndex,
      'only committed entries are applied, once',
    )

    assert(state.installingIndex === undefined || state.role === 'follower', 'a server without a state does not campaign')
    if (state.role === 'leader') this.#checkLeader(state, startIndex, lastIndex)
    else assert(!state.reads.isOut && !state.reads.isWaiting, 'only a leader keeps reads')

    this.#remember(state)
  }

  #checkLeader(state: RaftState, startIndex: LogIndex, lastIndex: LogIndex): void {
    assert(
      state.leader === state.incarnation && state.votedFor === state.incarnation && state.mayCampaign,
      'a leader voted for itself',
    )
    assert(state.noopIndex >= 1 && state.noopIndex <= lastIndex, 'a leader has an entry of its term')

    for (const follower of state.followers) {
      assert(follower.matchIndex < follower.nextIndex, 'matchIndex < nextIndex')
      assert(follower.nextIndex >= 1 && follower.nextIndex <= lastIndex + 1, 'nextIndex lies within the log or just past it')
      assert(
        (follower.state === 'snapshot') === follower.nextIndex <= startIndex,
        'a follower gets a snapshot if its next entry is gone',
      )
    }
  }

  #remember(state: RaftState): void {
    this.#term = state.currentTerm
    this.#votedFor = state.votedFor
    this.#role = state.role
    this.#startIndex = state.log.startIndex
    this.#lastIndex = state.log.lastIndex
    this.#epoch = state.log.tail.epoch
    this.#commitIndex = state.commitIndex
    this.#lastApplied = state.lastApplied
  }
}
