import type { SessionStatus } from '@copycat/protocol'
import type { LogIndex, SessionId } from '@copycat/utils'
import { decodeReadIndex } from './queries/read-index.ts'
import {
  decodeSessionList,
  encodeEndSession,
  encodeSessionListRequest,
  maxSessionPage,
  type SessionListRequest,
} from './sessions/session-list.ts'

/** Delivers a request to the leader's client service, and returns the content of its answer. */
type AskLeader = (request: 'readIndex' | 'sessionList' | 'endSession', bytes: Uint8Array) => Promise<Uint8Array>

/** The calls that any member can make to the leader's client service on behalf of an operator. */
export class LeaderCalls {
  private readonly ask: AskLeader

  constructor(ask: AskLeader) {
    this.ask = ask
  }

  /** Fetches sessions page by page, so that a long list does not block the leader. */
  async sessions({ after, limit }: SessionListRequest): Promise<SessionStatus[]> {
    const found: SessionStatus[] = []
    while (found.length < limit) {
      const request = { after: found.at(-1)?.id ?? after, limit: Math.min(limit - found.length, maxSessionPage) }
      const page = decodeSessionList(await this.ask('sessionList', encodeSessionListRequest(request)))
      for (const status of page) found.push(status)
      if (page.length !== request.limit) break
    }
    return found
  }

  /**
   * Ends a session.
   * @returns whether it existed.
   */
  async endSession(session: SessionId): Promise<boolean> {
    const answer = await this.ask('endSession', encodeEndSession(session))
    return answer[0] === 1
  }

  /** Returns an index that covers every write that was acknowledged before this call. */
  async readIndex(): Promise<LogIndex> {
    return decodeReadIndex(await this.ask('readIndex', new Uint8Array(0)))
  }
}
