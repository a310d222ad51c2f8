import { latin1FromBytes } from '@copycat/buffer/internal'
import { SessionExpiredError } from '@copycat/protocol'
import { forEachInSlices, type SnapshotInstallation, type Position } from '@copycat/state-machine'
import type { SessionEnd, ReplicatedRuntime } from '@copycat/state-machine/runtime'
import type { CopycatError, LogIndex, SessionId } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { Account, type ClientAccounts } from './client-accounts.ts'
import type { SessionRecord } from '../entries/session-record.ts'
import { Session } from './session.ts'
import { type EndReason, SessionCapture } from './session-capture.ts'

/** The result of applying a session record. `session` is 0 if the record neither found nor created a session. */
export interface SessionRecordResult {
  readonly session: SessionId
  readonly error?: CopycatError
}

/**
 * A change that a session record has caused, reported to the server's non-replicated parts, such as leases and event delivery.
 */
export type SessionChange =
  | { readonly type: 'registered'; readonly session: Session }
  /** `error` is sent to the client. It is undefined if the client ended the session itself. */
  | { readonly type: 'ended'; readonly session: Session; readonly error: SessionExpiredError | undefined }
  /** The record at `index` is applied. */
  | { readonly type: 'recorded'; readonly index: LogIndex; readonly result: SessionRecordResult }

type Registration = Extract<SessionRecord, { kind: 'register' }>

/** The number of recently ended sessions for which the registry remembers why they ended. */
// Decides replicated state.
const maxReasons = 1_024

/** All sessions of the cluster, as every server replicates them. */
export class SessionRegistry {
  private readonly sessions = new Map<SessionId, Session>()
  private readonly byClient = new Map<string, Session>()
  /** Why the most recently ended sessions ended, as errors for their clients. */
  private readonly reasons = new Map<SessionId, SessionExpiredError>()
  /** The quota usage and the quotas of each client. */
  readonly accounts: ClientAccounts
  private readonly runtime: ReplicatedRuntime
  private changes: SessionChange[] = []
  /** Sum of the hashes of all sessions, as of the last call of {@link hash}, and the sessions that may have changed since. */
  private sum = 0
  private readonly changed = new Set<Session>()
  /** Snapshots that are being written: they need the sessions as they were when each began. */
  private readonly captures = new Set<SessionCapture>()

  /** @param runtime is notified when sessions are registered and ended. */
  constructor(accounts: ClientAccounts, runtime: ReplicatedRuntime) {
    this.accounts = accounts
    this.runtime = runtime
  }

  get size(): number {
    return this.sessions.size
  }

  /** Returns a session for reading. To change it, use {@link forChange}, or snapshots and the hash would be wrong. */
  get(id: SessionId): Session | undefined {
    return this.sessions.get(id)
  }

  all(): IterableIterator<Session> {
    return this.sessions.values()
  }

  /** Returns a session that the caller is about to change. A snapshot that has yet to write it gets a copy first. */
  forChange(id: SessionId): Session | undefined {
    const session = this.sessions.get(id)
    if (session === undefined) return undefined

    this.changed.add(session)
    if (this.captures.size > 0) {
      for (const capture of this.captures) capture.keep(session)
    }
    return session
  }

  /**
   * Returns the open session with this id.
   * @throws {SessionExpiredError} if there is none.
   */
  live(id: SessionId): Session {
    const session = this.sessions.get(id)
    if (session === undefined) throw this.endOf(id)
    return session
  }

  /** Whether the session is open, and a state machine wants to know when its client disconnects. */
  isConnectionWatched(id: SessionId): boolean {
    return this.sessions.has(id) && this.runtime.watchesConnection?.(id) === true
  }

  /** The error for a client whose session is not open. It says why the session ended, if that is still known. */
  endOf(id: SessionId): SessionExpiredError {
    return (
      this.reasons.get(id) ?? new SessionExpiredError(`session ${id} is not known to the cluster: it has expired or was closed`)
    )
  }

  /**
   * Applies a session record.
   * @param timeOfDay the date of the entry at `position`, in milliseconds since 1970.
   */
  apply(record: SessionRecord, position: Position, timeOfDay: number = position.time): void {
    const result = record.kind === 'register' ? this.register(record, position, timeOfDay) : this.applyToSession(record, position)
    this.changes.push({ type: 'recorded', index: position.index, result })
  }

  /** What has changed since the last call, in log order. */
  takeChanges(): readonly SessionChange[] {
    const { changes } = this
    if (changes.length > 0) this.changes = []
    return changes
  }

  /** A 32-bit hash of all sessions. It is incremental: only sessions that have changed since the last call are hashed again. */
  hash(): number {
    for (const session of this.changed) {
      this.sum -= session.hashed
      session.hashed = this.sessions.get(session.id) === session ? session.hash() : 0
      this.sum += session.hashed
    }

    this.changed.clear()
    this.sum >>>= 0
    return this.sum
  }

  /** Captures all sessions as they are now. The caller must `close` the capture. */
  capture(): SessionCapture {
    const capture: SessionCapture = new SessionCapture([...this.sessions.values()], [...this.reasons], () =>
      this.captures.delete(capture),
    )
    this.captures.add(capture)
    return capture
  }

  /** Drops all sessions, before those of a snapshot are installed. */
  clear(): void {
    this.sessions.clear()
    this.byClient.clear()
    this.reasons.clear()
    this.accounts.clear()
    this.changed.clear()
    this.sum = 0
  }

  /**
   * Installs the sessions of a snapshot, after {@link clear}.
   * @param sessions ascending by id.
   */
  *install(sessions: readonly Session[], reasons: readonly EndReason[]): SnapshotInstallation {
    yield* forEachInSlices(sessions, (session) => {
      session.countIn(this.accounts.open(session.account.name))
      this.changed.add(session)
      this.sessions.set(session.id, session)
      this.byClient.set(session.client, session)
      // Hash now. Otherwise the next state hash would process all sessions at once, and block the event loop.
      this.hash()
    })

    for (const [id, reason] of reasons) this.reasons.set(id, reason)
  }

  private applyToSession(record: Exclude<SessionRecord, Registration>, position: Position): SessionRecordResult {
    // Snapshots store why a session ended, so these texts decide replicated state.
    switch (record.kind) {
      case 'keepAlive': {
        const session = this.forChange(record.session)
        if (session === undefined) return { session: 0 }

        session.lastRenewal = position.index
        session.acknowledge(record.acknowledgedSequence)
        session.acknowledgeEvents(record.eventIndex)
        session.releaseEmptyRing()
        return { session: session.id }
      }
      case 'disconnect':
      case 'reconnect':
        return this.setConnected(record.session, record.kind === 'reconnect', position)
      case 'unregister':
        return this.end(record.session, 'closed', 'was closed by its client', position)
      case 'end':
        return this.end(record.session, 'expired', 'was ended by an operator', position)
      case 'expire': {
        const session = this.sessions.get(record.session)
        // The leader decided on the expiry before it had applied this renewal. The client is alive, so the session stays.
        if (session !== undefined && session.lastRenewal > record.lastRenewal) {
          cover('session-registry.expiry-is-void')
          return { session: session.id }
        }

        cover('session-registry.expired')
        return this.end(record.session, 'expired', 'expired: no keep-alive arrived within its timeout', position)
      }
    }
  }

  private setConnected(id: SessionId, isConnected: boolean, position: Position): SessionRecordResult {
    const session = this.forChange(id)
    if (session === undefined) return { session: 0 }

    if (session.isConnected !== isConnected) {
      session.isConnected = isConnected
      this.runtime.connectionChanged?.(id, isConnected, position)
    }
    return { session: id }
  }

  private register(record: Registration, position: Position, startedAt: number): SessionRecordResult {
    const client = latin1FromBytes(record.client, 0, record.client.length)
    const known = this.byClient.get(client)
    if (known !== undefined) {
      cover('session-registry.registered-again')
      // The client counts its timeout from when it sent this repeated registration, so that must count as a renewal.
      this.forChange(known.id)!.lastRenewal = position.index
      return { session: known.id }
    }

    // This text is stored, so it decides replicated state.
    if (record.replaces !== 0) this.end(record.replaces, 'closed', 'was replaced by its client', position)
    const error = this.accounts.sessionRefusal(record.origin.account)
    if (error !== undefined) return { session: 0, error }

    const session = new Session(position.index, client, record.timeout, { ...record.origin, startedAt })
    session.countIn(this.accounts.open(record.origin.account))
    this.sessions.set(session.id, session)
    this.changed.add(session)
    this.byClient.set(client, session)

    this.changes.push({ type: 'registered', session })
    this.runtime.sessionRegistered(session.id, position)
    return { session: session.id }
  }

  /**
   * Ends a session if it is open.
   * @param reason the end of the client's error message, which begins with `session <id>`.
   */
  end(id: SessionId, end: SessionEnd, reason: string, position: Position): SessionRecordResult {
    const session = this.sessions.get(id)
    if (session === undefined) return { session: 0 }

    this.sessions.delete(id)
    this.changed.add(session)
    this.byClient.delete(session.client)
    session.countIn(new Account(session.account.name))
    this.accounts.closeIfUnused(session.account.name)

    const error = new SessionExpiredError(`session ${id} ${reason}`)
    this.keepReason(id, error)
    this.changes.push({ type: 'ended', session, error: end === 'expired' ? error : undefined })
    this.runtime.sessionEnded(id, end, position)
    return { session: id }
  }

  private keepReason(id: SessionId, error: SessionExpiredError): void {
    this.reasons.set(id, error)
    for (const oldest of this.reasons.keys()) {
      if (this.reasons.size <= maxReasons) break
      this.reasons.delete(oldest)
    }
  }
}
