import type { Incarnation } from '@copycat/raft-types'
import type { RaftMessage } from '../messages.ts'
import type { RaftState } from '../raft-state.ts'
import { acceptsAfterLostWrite } from '../lost-write-detection.ts'
import { handleAppendEntriesRequest } from './append-entries-request.ts'
import { handleAppendEntriesResponse } from './append-entries-response.ts'
import { handleInstallSnapshotRequest } from './install-snapshot-request.ts'
import { handleInstallSnapshotResponse } from './install-snapshot-response.ts'
import { handlePreVoteRequest } from './pre-vote-request.ts'
import { handlePreVoteResponse } from './pre-vote-response.ts'
import { handleAckReport } from './ack-report.ts'
import { handleReceivingReport } from './receiving.ts'
import { handleRequestVoteRequest } from './request-vote-request.ts'
import { handleRequestVoteResponse } from './request-vote-response.ts'
import { handleTimeoutNowRequest } from './timeout-now-request.ts'

/** The Raft messages that are responses. */
type Answer = Exclude<RaftMessage, { readonly type: `${string}Request` | 'AckReport' }>

/**
 * Hands a message to the handler of its type. A server accepts requests from any server, because its own configuration may be old
 * (§4.1). Answers count only from servers that the configuration lists.
 */
export function handleMessage(state: RaftState, from: Incarnation, message: RaftMessage): void {
  if (message.type === 'AckReport') return handleAckReport(state, from, message)
  if (state.lostWrite !== undefined && !acceptsAfterLostWrite(state, message)) return

  switch (message.type) {
    case 'AppendEntriesRequest':
      return handleAppendEntriesRequest(state, from, message)
    case 'InstallSnapshotRequest':
      return handleInstallSnapshotRequest(state, from, message)
    case 'PreVoteRequest':
      return handlePreVoteRequest(state, from, message)
    case 'RequestVoteRequest':
      return handleRequestVoteRequest(state, from, message)
    case 'TimeoutNowRequest':
      return handleTimeoutNowRequest(state, from, message)
    default:
      if (state.follower(from) !== undefined) handleAnswer(state, from, message)
      else state.trace?.(`${state.id}: ignores a ${message.type} of ${from}, which the configuration does not list`)
  }
}

function handleAnswer(state: RaftState, from: Incarnation, message: Answer): void {
  switch (message.type) {
    case 'AppendEntriesResponse':
      return handleAppendEntriesResponse(state, from, message)
    case 'InstallSnapshotResponse':
      return handleInstallSnapshotResponse(state, from, message)
    case 'ReceivingReport':
      return handleReceivingReport(state, from, message)
    case 'PreVoteResponse':
      return handlePreVoteResponse(state, from, message)
    case 'RequestVoteResponse':
      return handleRequestVoteResponse(state, from, message)
  }
}
