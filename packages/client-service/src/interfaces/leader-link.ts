import type { ClusterView } from '@copycat/protocol/wire'
import type { Respond } from '@copycat/transport'
import type { Caller } from '../auth/permissions.ts'

/** What a client asks of the leader. */
export type ClientRequest = 'register' | 'keepAlive' | 'unregister' | 'commands' | 'queries'

/** The requests that a leader's client service handles: those of clients, and those of other members about sessions and reads. */
export type ServiceRequest = ClientRequest | 'readIndex' | 'sessionList' | 'endSession'

/**
 * Serves a request, and calls `respond` when it is done.
 * @throws {CopycatError} {RangeError} for a malformed request.
 */
export type RequestHandler = (bytes: Uint8Array, respond: Respond, caller: Caller) => void

/** Access to the leader, which may be this member. */
export interface LeaderLink {
  /** The leader, the members and the cluster id, as sent to clients. */
  readonly clusterView: ClusterView
  /** Whether this member leads, and serves requests now. */
  isServing(): boolean
  /**
   * If this member leads, passes the request to its handler: at once, or as soon as the leader takes requests.
   * @returns false if it does not lead, or too many requests wait.
   */
  serveAsLeader(request: ServiceRequest, bytes: Uint8Array, respond: Respond, caller: Caller): boolean
  /**
   * Sends a client's message to the member that leads. If there is no answer, `respond` gets an error that says why.
   * @param answerOf makes the client's answer from the leader's.
   */
  forward(
    type: number,
    parts: readonly Uint8Array[],
    respond: Respond,
    answerOf: (response: Uint8Array) => readonly Uint8Array[],
  ): void
  /** Sends a report of this member's clients to the leader, if that is another member and it is connected. */
  reportConnections(report: Uint8Array): void
  /**
   * Asks the member that leads for a read index (§6.4).
   * @throws (rejects) if none is connected.
   */
  requestReadIndex(request: Uint8Array): Promise<Uint8Array>
}
