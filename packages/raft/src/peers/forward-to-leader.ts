import { NotLeaderError } from '@copycat/protocol'
import { encodeFailure } from '@copycat/protocol/wire'
import type { Respond } from '@copycat/transport'
import { CopycatError } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { forwardedOffset } from '../wire/server-message-type.ts'
import type { Peers } from './peers.ts'

/**
 * Forwards a request to the leader, and answers it with the leader's response or with the reason why there is none.
 * @param answerOf makes the answer from the leader's response.
 */
export function forwardToLeader(
  peers: Peers,
  type: number,
  parts: readonly Uint8Array[],
  respond: Respond,
  answerOf: (response: Uint8Array) => readonly Uint8Array[],
): void {
  if (peers.leader === undefined || !peers.isLeaderConnected) {
    cover('inbound.no-leader-known')
    respond(encodeFailure(new NotLeaderError(undefined)))
    return
  }

  peers.forwarding.forward(peers.leader, type + forwardedOffset, parts).then(
    (response) => respond(answerOf(response)),
    (error: unknown) => {
      if (CopycatError.is(error, 'COPYCAT_OVERLOADED')) {
        cover('inbound.too-much-forwarded')
        respond(encodeFailure(error))
        return
      }

      cover('inbound.forwarded-in-vain')
      respond(encodeFailure(new NotLeaderError(undefined, { outcome: 'unknown', cause: error })))
    },
  )
}
