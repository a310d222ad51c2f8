import { type ClientLimits, CopycatError, type MemberId, type SessionId, withoutTemporal } from '@copycat/utils'
import type { ClusterLimits } from '@copycat/raft-types'
import type { Member } from './member.ts'
import type {
  LargestResourcesOptions,
  MemberReport,
  MembershipOptions,
  NewMemberOptions,
  ReadableSnapshot,
  RemovalOptions,
  ResourceListOptions,
  ResourceStatus,
  ResourceUserListOptions,
  ResourceUserStatus,
  RevisionUpgrade,
  SessionListOptions,
  SessionStatus,
} from './admin-methods.ts'

/**
 * What an operator can do with a cluster. The `Cluster` of a server and the `AdminClient` both have these methods, and differ in
 * how a call reaches a server. A `Cluster` asks its own server. An `AdminClient` asks one member after another, so it finds the
 * leader by itself, and rejects with a `TimeoutError` where a `Cluster` rejects with a `NotLeaderError`. Below, "this server" is
 * the one that is asked.
 */
export abstract class ClusterAdmin {
  /**
   * Transfers leadership to the member `to`, or to the voter with the longest log. Only the leader can do this. Client requests
   * wait for it, usually for one round trip and at most for an election timeout. Resolves with the new leader. An `AdminClient`
   * also resolves if `to` is already the leader.
   * @throws (rejects) {ConfigurationError} when `to` is not another voter; {NotLeaderError}; {LeadershipTransferError} when the
   * other member did not take over in time, and this server remains the leader; {IndeterminateError} when this server has stepped
   * down, and no new leader was known for 30 seconds; {ClosedError}.
   */
  transferLeadership(to?: MemberId): Promise<MemberId> {
    return this.call('transferLeadership', [to])
  }

  /**
   * Changes some of the limits for the whole cluster. Only the leader can do this. Members' options have no effect on an existing
   * cluster. Resolves when the change is committed and applied here.
   * @throws (rejects) {ConfigurationError}; {NotLeaderError}; {IndeterminateError} when leadership was lost in the meantime.
   */
  setLimits(limits: { readonly [Name in keyof ClusterLimits]?: number | undefined }): Promise<void> {
    return this.call('setLimits', [limits])
  }

  /**
   * Changes some limits of one client. `null` removes a limit, so that the client has its default quota again.
   * @param client its authenticated name, or else `@` and its host. It need not be connected.
   * @throws (rejects) as {@link setLimits}.
   */
  setClientLimits(client: string, limits: { readonly [Name in keyof ClientLimits]?: number | null | undefined }): Promise<void> {
    return this.call('setClientLimits', [client, limits])
  }

  /**
   * Upgrades to the new code revisions that all members have, without waiting for `upgradeAfter`. You cannot roll back
   * afterwards. Only the leader can do it. Resolves with these revisions when the upgrade is committed, and with none if nothing
   * was waiting.
   * @throws (rejects) `COPYCAT_VERSION`, which names the members that have an older release or are not connected;
   *   {NotLeaderError}; {IndeterminateError} when leadership was lost in the meantime.
   */
  upgrade(): Promise<RevisionUpgrade[]> {
    return this.call('upgrade', [])
  }

  /**
   * Lists sessions in ascending order of their ids, as the leader knows them. Works on any server. For the next page, pass the
   * last id of this one as `after`.
   * @throws (rejects) {ConfigurationError}; {NotLeaderError} when there is no leader, or it does not answer.
   */
  sessions(options?: SessionListOptions): Promise<SessionStatus[]> {
    return this.call('sessions', [options])
  }

  /**
   * Ends a session. Works on any server. Everything that belongs to the session is removed, as if it had expired. Its client
   * learns that an operator ended it. Resolves with false when there was no such session.
   * @throws (rejects) {ConfigurationError}; {NotLeaderError}, with an outcome that is `unknown` when the leader was asked and did
   * not answer; {IndeterminateError} when leadership was lost in the meantime.
   */
  endSession(id: SessionId): Promise<boolean> {
    return this.call('endSession', [id])
  }

  /** Lists resources in ascending order of their paths, as the leader or another member knows them. */
  resources(options?: ResourceListOptions): Promise<ResourceStatus[]> {
    return this.call('resources', [options])
  }

  /**
   * Lists resources by the memory that they used at the last measurement, the largest first.
   * @throws (rejects) {ProtocolError} if the member's release lacks this method.
   */
  largestResources(options?: LargestResourcesOptions): Promise<ResourceStatus[]> {
    return this.call('largestResources', [options])
  }

  /**
   * Lists who uses a resource. For a lock, a semaphore or an election, these are all holders, each key's followed by its waiters,
   * and keys with waiters come first. For other resources, they are the `users` of its status.
   * @throws (rejects) {ProtocolError} if the member's release lacks this method.
   */
  resourceUsers(path: string, options?: ResourceUserListOptions): Promise<ResourceUserStatus[]> {
    return this.call('resourceUsers', [path, options])
  }

  /**
   * Resolves when a majority has confirmed the leader, as it must before a linearizable read is answered. Its duration measures
   * the latency of the cluster.
   */
  confirmLeader(): Promise<void> {
    return this.call('confirmLeader', [])
  }

  /**
   * Adds a server to the cluster. The server must be running, opened with `join: true`. It also asks to join on its own, so this
   * call only serves to wait for that. A new voter first gets the whole state, and then its vote. If the cluster has only one
   * voter, the server stays a learner until a third member has caught up. Works on any server, as all membership changes do. Each
   * of them resolves when the change is committed, and does no harm if it is repeated.
   * @param member where the others reach the server.
   * @throws (rejects) {ConfigurationError}; {TimeoutError} with what the change is waiting for: a majority, a member that does
   * not answer, or another change; {ClosedError}.
   */
  join(member: Member, options?: NewMemberOptions): Promise<void> {
    return this.change('join', [member], options)
  }

  /**
   * Gives a learner a vote, even if that makes two voters.
   * @throws as {@link join}.
   */
  promote(id: MemberId, options?: MembershipOptions): Promise<void> {
    return this.change('promote', [id], options)
  }

  /**
   * Turns a voter into a learner.
   * @throws as {@link join}.
   */
  demote(id: MemberId, options?: MembershipOptions): Promise<void> {
    return this.change('demote', [id], options)
  }

  /**
   * Removes a member, whether or not it is running. A running one stops with `COPYCAT_REMOVED`. To come back, it needs
   * `join: true` at its next start; an initial member also needs an empty data directory.
   *
   * If it is the only voter, a connected learner that is waiting for its promotion takes over, once it has caught up. A member
   * that was configured as a learner never does.
   *
   * In a cluster of two voters, neither has a quorum alone. If one is lost, call this on the other with `force: true`. That one
   * has everything that was acknowledged, and continues as the only voter; then a new server can join. With `force`, **you
   * promise that the lost voter is gone permanently**, or at least that nobody makes the same call on it. Otherwise both accept
   * writes that the other never sees. If the lost voter merely comes back, no harm is done. It cannot lead without the remaining
   * voter's vote, for which a new member with the same id cannot stand in. As soon as it reaches the remaining voter, it stops
   * with `COPYCAT_REMOVED`. The call also works while this server is still opening, and waits until it has been without a leader
   * for an election timeout.
   * @throws as {@link join}. With `force`, {ConfigurationError} also when this server is not the other one of two voters, when it
   * has lost entries that it acknowledged, and while the member to remove is connected.
   */
  remove(id: MemberId, options?: RemovalOptions): Promise<void> {
    return this.change('remove', [id], options)
  }

  /**
   * Replaces a member with a new server, in one step, so that the cluster never has fewer votes. The server must be running,
   * opened with `join: true`.
   * @throws as {@link join}.
   */
  replace(id: MemberId, by: Member, options?: MembershipOptions): Promise<void> {
    return this.change('replace', [id, by], options)
  }

  /**
   * Delivers a call to a server, which checks the arguments and runs the method. Arguments and results must survive JSON.
   * @param options how long the server may work on the call, if the caller has said so.
   */
  protected abstract call<Result>(
    method: keyof ClusterAdmin,
    args: readonly unknown[],
    options?: MembershipOptions,
  ): Promise<Result>

  /** Calls a method that changes the members. Its options travel as JSON, which has no durations. */
  private async change(
    method: keyof ClusterAdmin,
    args: readonly unknown[],
    given: MembershipOptions | undefined,
  ): Promise<void> {
    const options = typeof given?.timeout === 'object' ? withoutTemporal(given) : given
    return this.call(method, [...args, options], options)
  }
}

/** The result of an admin call, or undefined if the member's release lacks the method, as it may during an upgrade. */
export async function ifSupported<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call
  } catch (error) {
    if (CopycatError.is(error, 'COPYCAT_PROTOCOL')) return undefined
    throw error
  }
}

/**
 * What an operator can ask of a server over the network, by name: the methods of {@link ClusterAdmin}, plus those
 * that `AdminClient` builds on.
 */
export type AdminMethods = {
  [Name in keyof ClusterAdmin]: (...args: Parameters<ClusterAdmin[Name]>) => Awaited<ReturnType<ClusterAdmin[Name]>>
} & {
  /** The status of the server that is asked. */
  report(): MemberReport
  /** Returns a snapshot that contains every write acknowledged before the call, and takes a new one if necessary. */
  snapshot(): ReadableSnapshot
  /**
   * Assigns a member id to an empty machine, which must be listening at `address`. Only the leader can do this.
   * @returns the id, and the current members.
   */
  assignId(address: Omit<Member, 'id'>): { readonly id: MemberId; readonly members: readonly Member[] }
  /** Asks whether the server could become an initial member of a new cluster. It changes nothing. */
  initStatus(): InitStatus
  /**
   * Lets an empty server bootstrap a cluster, which it does once all others in its list may do so too. The permission ends with
   * its process. It is only for the incarnation and the backup that `initStatus` has named, and otherwise has no effect.
   */
  init(incarnation: string, backup: string): void
}

/** What `copycat init` needs to know of a server. */
export type InitStatus =
  /** The server is still opening its directory. */
  | { readonly kind: 'starting' }
  | {
      readonly kind: 'empty'
      readonly memberId: MemberId
      readonly incarnation: string
      /** The members in its options. */
      readonly members: readonly Member[]
      /** The id of the backup in its option `restore`, or empty. */
      readonly backup: string
    }
  | {
      readonly kind: 'member'
      readonly memberId: MemberId
      readonly clusterId: string
      /** The incarnations with which the cluster was bootstrapped. */
      readonly founders: readonly string[]
      readonly hasLeader: boolean
    }
