import type { RaftClient } from '@copycat/client'
import {
  decodeKeepAliveResponse,
  decodeRegisterResponse,
  decodeResponse,
  encodeKeepAliveRequest,
  encodeRegisterRequest,
  type KeepAliveRequest,
  MessageType,
  sessionKeyBytes,
} from '@copycat/protocol/wire'
import type { Connection } from '@copycat/transport'
import type { SessionId } from '@copycat/utils'

/** The current session of a client with its secret key, for tests that send keep-alives themselves. */
export class BorrowedSession {
  readonly id: SessionId
  readonly key: Uint8Array

  constructor(client: RaftClient) {
    this.id = client.session.id
    this.key = client['core']['sessionManager']['key']
  }

  /** A renewal that acknowledges nothing, and leaves the session on its connection. */
  renewal(changes: Partial<KeepAliveRequest> = {}): Uint8Array {
    const { id, key } = this
    return encodeKeepAliveRequest({ session: id, acknowledgedSequence: 0, eventIndex: 0, binding: 0, key, ...changes })
  }

  /** Uses the session over this connection from now on. */
  async moveTo(connection: Connection): Promise<void> {
    const request = this.renewal({ binding: 1_000 })
    decodeKeepAliveResponse(decodeResponse(await connection.request(MessageType.keepAlive, [request], { timeout: 10_000 })))
  }
}

/** The key of sessions that tests register themselves. */
export const rawKey: Uint8Array = new Uint8Array(sessionKeyBytes).fill(7)

/** Registers a session without a client. */
export async function registerRaw(connection: Connection, key: Uint8Array = rawKey): Promise<SessionId> {
  const request = encodeRegisterRequest({ key, timeout: 0, replaces: 0, replacedKey: key })
  const answer = await connection.request(MessageType.register, [request], { timeout: 10_000 })
  return decodeRegisterResponse(decodeResponse(answer)).session
}
