import type { ClientSession } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'

/** Collects the events that a running handler publishes. */
export interface Publisher {
  /**
   * @returns whether the session is open.
   * @throws {TypeError} when the running handler may not publish.
   */
  publish(session: ClientSession, event: unknown): boolean
}

/** The sessions of a cluster, as its state machines see them. Several state machines can share one table. */
export class SessionTable {
  /** The open sessions, in the order of registration. */
  readonly open: ReadonlyMap<SessionId, ClientSession>
  /** The executor whose handler runs now. Executors set it. */
  publisher: Publisher | undefined
  private readonly sessions = new Map<SessionId, TableSession>()
  /** During a replay of a snapshot's entries: sessions that have ended since. They count as open until their end is replayed. */
  private past: Map<SessionId, TableSession> | undefined
  private last: TableSession | undefined

  constructor() {
    this.open = this.sessions
  }

  /**
   * Registers a session, if it is not registered yet.
   * @returns the session.
   */
  register(id: SessionId): ClientSession {
    if (this.past !== undefined) return this.find(id)

    let session = this.sessions.get(id)
    if (session === undefined) {
      session = new TableSession(id, true, this)
      this.sessions.set(id, session)
    }

    this.last = session
    return session
  }

  /**
   * Ends a session.
   * @returns the session.
   */
  end(id: SessionId): ClientSession {
    const session = this.sessions.get(id) ?? this.ended(id)
    session.isOpen = false
    this.sessions.delete(id)

    // Cache the ended session, so that `find` gives the same object to the hooks that run next.
    this.last = session
    return session
  }

  /** From now on, exactly these sessions are open. */
  restore(ids: readonly SessionId[]): void {
    for (const session of this.sessions.values()) session.isOpen = false
    this.sessions.clear()
    this.last = undefined
    for (const id of ids) this.register(id)
  }

  /** Finds a session by its number. If there is none, returns a session that has ended. */
  find(id: SessionId): ClientSession {
    if (this.last?.id !== id) this.last = this.sessions.get(id) ?? this.ended(id)
    return this.last
  }

  /** Runs `replay`, which applies the entries of a snapshot again. */
  whileReplaying(replay: () => void): void {
    const past = new Map<SessionId, TableSession>()
    this.past = past
    this.last = undefined

    try {
      replay()
    } finally {
      for (const session of past.values()) session.isOpen = false
      this.past = undefined
      this.last = undefined
    }
  }

  /** A session that is not open any more. */
  private ended(id: SessionId): TableSession {
    let session = this.past?.get(id)
    if (session === undefined) {
      session = new TableSession(id, this.past !== undefined, this)
      this.past?.set(id, session)
    }
    return session
  }
}

/** The placeholder for `commit.session` when a timer fires, because a timer has no client. */
// Decides replicated state.
export const timerSession: ClientSession = Object.freeze({ id: 0, isOpen: false, publish: () => false })

class TableSession implements ClientSession {
  readonly id: SessionId
  isOpen: boolean
  /** A `#private` field, so that the table does not count as memory of a machine that stores the session. */
  readonly #table: SessionTable

  constructor(id: SessionId, isOpen: boolean, table: SessionTable) {
    this.id = id
    this.isOpen = isOpen
    this.#table = table
  }

  publish(event: unknown): boolean {
    const { publisher } = this.#table
    if (publisher === undefined) throw new TypeError(outsideOfHandlers)
    return publisher.publish(this, event)
  }
}

export const outsideOfHandlers = 'only commands, timers and session hooks may publish events, set timers and clean entries'
