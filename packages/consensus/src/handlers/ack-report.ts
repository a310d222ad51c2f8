import type { Incarnation } from '@copycat/raft-types'
import type { AckReport } from '../messages.ts'
import type { RaftState } from '../raft-state.ts'
import { checkForLostEntries, noteUnlistedLogs } from '../lost-write-detection.ts'

/**
 * Learns what another server knows of acknowledged entries, and checks this server's log against it. The sender's term is not
 * adopted, because a server that was cut off must not depose a leader just by reconnecting.
 */
export function handleAckReport(state: RaftState, from: Incarnation, message: AckReport): void {
  for (const entry of message.acknowledged) state.acknowledged.learn(entry)
  state.restart?.handleReport(from, message)

  checkForLostEntries(state)
  if (state.lostWrite !== undefined) noteUnlistedLogs(state)
}
