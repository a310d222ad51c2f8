import type { Alarm, RequestHandler, ServiceRequest } from '@copycat/client-service'
import type { RoleEffect } from '@copycat/consensus'
import type { Configuration, Incarnation } from '@copycat/raft-types'

/** The kinds of requests that clients, other members and operators send to a leader. */
export type LeaderRequest = ServiceRequest | 'membership'

/**
 * Handles a one-way message from another member.
 * @throws {ProtocolError} if it is malformed.
 */
export type NotificationHandler = (from: Incarnation, bytes: Uint8Array) => void

/**
 * A subsystem of a member, such as snapshots or upgrades. It implements only the hooks that it needs. `server/create-features.ts`
 * lists all features, and `RaftNode` calls them in the order of that list.
 *
 * There is no method for applied entries. That is the hot path and its order matters, so `RaftNode.onApplied` calls each feature
 * explicitly.
 */
export interface Feature {
  /** Handlers for the requests that this feature serves while the member leads. Each request belongs to only one feature. */
  readonly requests?: Readonly<Partial<Record<LeaderRequest, RequestHandler>>>
  /** Handlers for one-way messages from other members, by `ServerMessageType`. Each type belongs to only one feature. */
  readonly notifications?: Readonly<Record<number, NotificationHandler>>
  /** Called once, after the member has recovered its log. */
  start?(): void
  /** The member closes. Features stop in reverse order, and after {@link leadershipEnded}. */
  stop?(): void
  /** This member leads, and has applied the first entry of its term. Requests of clients are served after this call. */
  leadershipStarted?(): void
  /** Whether requests must go on waiting after {@link leadershipStarted}, until an entry that it has logged is applied. */
  delaysServing?(): boolean
  /** This member no longer leads, or closes. Called once for each {@link leadershipStarted}. */
  leadershipEnded?(): void
  /** The role, the term or the leader has changed. */
  roleChanged?(effect: RoleEffect): void
  /** Called when the latest configuration in the log changes, committed or not, and once for the initial configuration. */
  configurationChanged?(configuration: Configuration): void
  /** A stream to another member has opened, for the first time or again. */
  peerConnected?(server: Incarnation): void
  /** The last connection with another member has closed. */
  peerDisconnected?(server: Incarnation): void
  /** Called when the consensus core has processed all queued inputs. That happens very often, so this hook must be cheap. */
  settled?(): void
  /** Called once a second on every member, whether it leads or not. */
  everySecond?(): void
  /** What is wrong now, for the health report. */
  problems?(): readonly Alarm[]
}
