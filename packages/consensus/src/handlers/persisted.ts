import type { Input } from '../inputs.ts'
import type { RaftState } from '../raft-state.ts'
import { advanceCommit } from '../replication/commitment.ts'
import { countGrant } from '../roles.ts'

/** A write is durable. Only now does a candidate count its own vote, or a leader its own copy: a crash cannot undo them. */
export function handlePersisted(state: RaftState, input: Extract<Input, { type: 'persisted' }>): void {
  if (!state.log.tail.complete(input.id, input.epoch)) return

  if (state.storingSince !== undefined && state.log.tail.isDurable(state.hardStatePersist)) {
    state.timer.extendForWrite(state.now, state.now - state.storingSince)
    state.storingSince = undefined
  }

  if (state.role === 'candidate') {
    if (state.log.tail.isDurable(state.candidacyPersist)) countGrant(state, state.incarnation)
  } else {
    advanceCommit(state)
  }
}
