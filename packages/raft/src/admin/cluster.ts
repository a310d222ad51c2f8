import { ClusterAdmin, type ClusterMember, type MembershipOptions, type SessionStatus } from '@copycat/protocol'
import type { AdminCall } from '@copycat/protocol/wire'
import { checkInteger, type Listener, type MemberId, type SessionId, type Term } from '@copycat/utils'
import type { ClusterLimits } from '@copycat/raft-types'
import type { MemberChange } from '../membership/member-listeners.ts'
import type { BackupStatus } from '../recovery/backup-status.ts'

/** What a {@link Cluster} reads of its server. */
export interface ClusterPorts {
  readonly memberId: MemberId
  members(): readonly ClusterMember[]
  term(): Term
  leader(): MemberId | undefined
  leaseReadsEnabled(): boolean
  limits(): ClusterLimits
  onMemberChange(callback: (change: MemberChange) => void): Listener
}

/** The cluster as one of its servers sees it, and what an operator may do with it there. */
export class Cluster extends ClusterAdmin {
  private readonly ports: ClusterPorts
  private readonly dispatch: (call: AdminCall) => Promise<unknown>

  /** @param dispatch delivers a call to the server, which may run in another thread. */
  constructor(ports: ClusterPorts, dispatch: (call: AdminCall) => Promise<unknown>) {
    super()
    this.dispatch = dispatch
    this.ports = ports
  }

  /** Every member with its address, as far as this server knows. */
  get members(): readonly ClusterMember[] {
    return this.ports.members()
  }

  get term(): Term {
    return this.ports.term()
  }

  /** The leader of the current term, as far as this server knows. */
  get leader(): MemberId | undefined {
    return this.ports.leader()
  }

  /** Whether lease reads are enabled, according to the newest configuration that this server knows to be committed. */
  get leaseReadsEnabled(): boolean {
    return this.ports.leaseReadsEnabled()
  }

  /**
   * Switches leader leases on or off for the whole cluster. Call it on the leader. While they are on, the leader answers
   * `LINEARIZABLE_LEASE` queries without asking the other servers. That is safe as long as no clock runs more than 10 % too fast
   * or too slow. A leader whose connections have closed is then replaced only after an election timeout. Resolves when
   * the switch is committed and applied here.
   * @throws (rejects) {NotLeaderError}; {IndeterminateError} when leadership was lost meanwhile.
   */
  setLeaseReads(isOn: boolean): Promise<void> {
    return this.call('setLeaseReads', [isOn])
  }

  /** The cluster's limits, according to the entries that this server has applied. */
  get limits(): ClusterLimits {
    return this.ports.limits()
  }

  /**
   * The status of the session with this id, or undefined if there is none.
   * @throws as {@link sessions}.
   */
  async session(id: SessionId): Promise<SessionStatus | undefined> {
    checkInteger('id', id, 1)
    const [found] = await this.sessions({ after: id - 1, limit: 1 })
    return found?.id === id ? found : undefined
  }

  /** Calls `callback` for each committed membership change, and when a member becomes reachable or unreachable from here. */
  onMemberChange(callback: (change: MemberChange) => void): Listener {
    return this.ports.onMemberChange(callback)
  }

  /**
   * Removes this server from its cluster. It stops serving; close it afterwards.
   * @throws as {@link join}.
   */
  leave(options?: MembershipOptions): Promise<void> {
    return this.remove(this.ports.memberId, options)
  }

  /**
   * Writes the state of the whole cluster to a file on the machine of this member, while the cluster keeps serving. The file has
   * everything that was acknowledged before the call. Works on any server. A new cluster begins with it by the option `restore`.
   * A copy of a member's data directory is not a backup.
   * @param file a file of this name is replaced when the new one is complete.
   * @throws (rejects) {ConfigurationError}; {NotLeaderError} when there is no leader, or it does not answer; `StorageFailedError`
   * when the file cannot be written.
   */
  backup(file: string): Promise<BackupStatus> {
    return this.call('backup', [file])
  }

  protected call<Result>(method: keyof Cluster, args: readonly unknown[]): Promise<Result> {
    return this.dispatch({ method, args }) as Promise<Result>
  }
}
