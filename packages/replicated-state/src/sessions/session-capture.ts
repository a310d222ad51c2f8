import type { SessionExpiredError } from '@copycat/protocol'
import type { SessionId } from '@copycat/utils'
import type { Session } from './session.ts'

/** A session that has ended, and the error that tells its client why. */
export type EndReason = readonly [session: SessionId, error: SessionExpiredError]

/**
 * The sessions as they were when a snapshot began, while entries are applied that change them. Capturing copies nothing but a
 * list: a session is copied when it is next changed, or when the writer of the snapshot reaches it.
 */
export class SessionCapture {
  /** The reasons why the most recently ended sessions ended. */
  readonly reasons: readonly EndReason[]
  /** Ascending by id. */
  private readonly sessions: readonly Session[]
  private readonly copies = new Map<SessionId, Session>()
  private readonly closed: () => void
  /** The position in `sessions` of the next session that the snapshot writer takes. */
  private next = 0

  /** @param closed called when the capture ends, so that the registry stops copying sessions for it. */
  constructor(sessions: readonly Session[], reasons: readonly EndReason[], closed: () => void) {
    this.sessions = sessions
    this.reasons = reasons
    this.closed = closed
  }

  /** Called before a session changes. Copies it if the snapshot writer has not reached it yet (copy on write). */
  keep(session: Session): void {
    const first = this.sessions[this.next]
    const last = this.sessions.at(-1)
    const isNeeded = first !== undefined && session.id >= first.id && session.id <= last!.id
    if (isNeeded && !this.copies.has(session.id)) this.copies.set(session.id, session.copy())
  }

  /** Returns a copy of the next session as it was when the capture began, or undefined after the last one. */
  take(): Session | undefined {
    const session = this.sessions[this.next]
    if (session === undefined) return undefined

    this.next += 1
    const copy = this.copies.get(session.id)
    this.copies.delete(session.id)
    return copy ?? session.copy()
  }

  /** Ends the capture; nothing is copied for it any more. */
  close(): void {
    this.closed()
  }
}
