import { encodeSessionRecord, type SessionRegistry } from '@copycat/replicated-state'
import type { SessionId } from '@copycat/utils'
import type { Incarnation } from '@copycat/raft-types'
import type { LeaderLink } from '../interfaces/leader-link.ts'
import type { EntryAppender } from '../interfaces/replicated-log.ts'
import { type ConnectionReport, decodeConnectionReport, encodeConnectionReport } from './connection-report.ts'
import type { EventDelivery } from './event-delivery.ts'

/** The most sessions in one report, which keeps it within 64 KiB. */
const maxReported = 8_000

/**
 * Logs when a client loses its connection and when it has one again, because state machines cannot see connections. A client
 * counts as connected while it is bound to the leader, or to a follower that has said so and is itself connected
 * (design/sessions.md).
 */
export class SessionConnections {
  private readonly sessions: SessionRegistry
  private readonly delivery: EventDelivery
  private readonly leader: LeaderLink
  private readonly log: EntryAppender
  /** The sessions that each follower has reported in this term. */
  private readonly reported = new Map<Incarnation, Set<SessionId>>()
  /** On the leader, the sessions whose latest record is a `disconnect`, whether it is applied or not. */
  private disconnected: Set<SessionId> | undefined
  /** Sessions whose record could not be logged, as during a leadership transfer that may yet fail. */
  private readonly postponed = new Set<SessionId>()

  constructor(sessions: SessionRegistry, delivery: EventDelivery, leader: LeaderLink, log: EntryAppender) {
    this.sessions = sessions
    this.delivery = delivery
    this.leader = leader
    this.log = log
  }

  /** A new leader trusts no connection that it has not been told of. That covers the clients from before a restart. */
  leadershipStarted(): void {
    this.disconnected = new Set()
    for (const { id, isConnected } of this.sessions.all()) {
      if (!isConnected) this.disconnected.add(id)
      this.review(id)
    }
  }

  leadershipEnded(): void {
    this.disconnected = undefined
    this.postponed.clear()
  }

  roleChanged(): void {
    this.reported.clear()
    this.reportAll()
  }

  /** Tells the leader of all clients of this member. Call it whenever the leader may not have the earlier reports. */
  reportAll(): void {
    this.report('all', [...this.delivery.boundSessions])
  }

  /** A session was bound to a connection of this member, or no longer is. */
  bindingChanged(session: SessionId): void {
    this.report(this.delivery.isBound(session) ? 'connected' : 'disconnected', [session])
    this.review(session)
  }

  sessionEnded(session: SessionId): void {
    this.disconnected?.delete(session)
    for (const sessions of this.reported.values()) sessions.delete(session)
  }

  /**
   * Takes a follower's report.
   * @throws {ProtocolError} {RangeError} if it is malformed.
   */
  receive(from: Incarnation, bytes: Uint8Array): void {
    const { kind, sessions } = decodeConnectionReport(bytes)
    const before = this.reported.get(from) ?? new Set<SessionId>()
    const after = kind === 'all' ? new Set<SessionId>() : before
    this.reported.set(from, after)

    for (const session of sessions) {
      if (kind === 'disconnected') after.delete(session)
      else after.add(session)
    }

    const affected = kind === 'all' ? [...before, ...sessions] : sessions
    for (const session of affected) this.review(session)
  }

  peerDisconnected(server: Incarnation): void {
    const sessions = this.reported.get(server) ?? []
    this.reported.delete(server)
    for (const session of sessions) this.review(session)
  }

  everySecond(): void {
    for (const session of [...this.postponed]) this.review(session)

    // Reports are not acknowledged, and a lost one must not leave a connected client without work.
    const misjudged = [...this.delivery.boundSessions].filter((id) => this.sessions.get(id)?.isConnected === false)
    if (misjudged.length > 0) this.report('connected', misjudged)
  }

  private report(kind: ConnectionReport['kind'], sessions: readonly SessionId[]): void {
    this.leader.reportConnections(encodeConnectionReport({ kind, sessions: sessions.slice(0, maxReported) }))
    if (sessions.length > maxReported) this.report(kind === 'all' ? 'connected' : kind, sessions.slice(maxReported))
  }

  /** On the leader, logs a record if the log is wrong about this session. */
  private review(session: SessionId): void {
    const { disconnected, postponed } = this
    if (disconnected === undefined) return

    const isConnected = this.delivery.isBound(session) || [...this.reported.values()].some((sessions) => sessions.has(session))
    const wasConnected = !disconnected.has(session)
    const wasPostponed = postponed.delete(session)
    if (!wasPostponed && isConnected === wasConnected) return
    if (!isConnected && !this.sessions.isConnectionWatched(session)) return
    if (!this.leader.isServing()) {
      postponed.add(session)
      return
    }

    if (isConnected) disconnected.delete(session)
    else disconnected.add(session)

    const record = encodeSessionRecord({ kind: isConnected ? 'reconnect' : 'disconnect', session })
    this.log.add('session', record, 1, (index) => {
      if (index === undefined && this.disconnected === disconnected) postponed.add(session)
    })
  }
}
