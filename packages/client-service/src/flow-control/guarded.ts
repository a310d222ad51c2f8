import { encodeFailure } from '@copycat/protocol/wire'
import { ProtocolError } from '@copycat/protocol'
import type { MessageHandler, Respond } from '@copycat/transport'
import { CopycatError } from '@copycat/utils'

/** Wraps a handler so that a refusal that it throws, or a malformed request, is answered with an error. */
export function guarded(handler: (bytes: Uint8Array, respond: Respond) => void): MessageHandler {
  return (bytes, respond) => {
    if (respond === undefined) return

    try {
      handler(bytes, respond)
    } catch (error) {
      if (CopycatError.is(error)) respond(encodeFailure(error))
      else if (error instanceof RangeError) respond(encodeFailure(new ProtocolError('a request is malformed', { cause: error })))
      else throw error
    }
  }
}
