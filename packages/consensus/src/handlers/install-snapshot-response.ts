import type { Incarnation } from '@copycat/raft-types'
import type { InstallSnapshotResponse } from '../messages.ts'
import type { RaftState } from '../raft-state.ts'
import { advanceCommit } from '../replication/commitment.ts'
import { countAnswer } from '../replication/contact.ts'
import { adoptTerm } from '../roles.ts'

export function handleInstallSnapshotResponse(state: RaftState, from: Incarnation, message: InstallSnapshotResponse): void {
  if (message.term > state.currentTerm) return adoptTerm(state, message.term)
  if (state.role !== 'leader' || message.term < state.currentTerm) return

  const follower = state.follower(from)!
  countAnswer(state, follower, message.round)

  // If the follower is no longer being sent a snapshot, its match index has moved on, and this late answer adds nothing.
  const isInstalled = follower.snapshot?.handleAnswer(message.lastIndex, message.offset) === true
  if (!isInstalled) return

  const hasAdvanced = follower.succeed(message.lastIndex)
  if (hasAdvanced) advanceCommit(state)
}
