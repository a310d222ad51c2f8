import type { MemberId } from '@copycat/utils'

/** A problem that keeps a replica or client from working, or that its operator should know about. */
export interface HealthProblem {
  /** A stable code for programs to check: `COPYCAT_NO_LEADER`, `COPYCAT_NOT_DURABLE` and so on. */
  readonly code: string
  /** A description for people. Its wording may change between releases. */
  readonly message: string
  /** When the problem began, in milliseconds since 1970 by the local wall clock. */
  readonly since: number
  /** For `COPYCAT_MEMBER_MISSING`, the member that cannot be reached. */
  readonly memberId?: MemberId
}

/**
 * The code revisions of one resource type that are in use, or the versions of a type from `defineResource`.
 * @inline
 */
export interface RevisionStatus {
  /**
   * The resource type, such as `order`. Copycat's own code is `copycat`, and the state machine of a `RaftServer` is
   * `state-machine`.
   */
  readonly type: string
  /** The code revision to which the cluster has upgraded, or the newest version of a definition. */
  readonly active: number
  /** The oldest code revision that this member's log or resources still use. Only the code of older revisions may be deleted. */
  readonly oldest: number
  /** An explanation for people of what these code revisions mean for rollbacks and for deleting old code. */
  readonly message: string
}

/** The health of a replica or client. */
export interface Health {
  /** False once the replica or client has failed or was closed. It does not recover: open a new replica or client. */
  readonly isLive: boolean
  /**
   * Whether the replica or client can serve requests and take part in a quorum: it is open, in contact with the leader, has
   * caught up, and may vote if it is a voter. Wait for it before you restart the next member.
   */
  readonly isReady: boolean
  /** Whether a command that is submitted now would be committed, as far as that can be known without submitting one. */
  readonly canWrite: boolean
  /** Everything that an operator should know. Some problems do not prevent writing. Empty when all is well. */
  readonly problems: readonly HealthProblem[]
  /**
   * The resource types that are beyond code revision or version 1, or that a recent update has added. Absent when there are
   * none, and for clients.
   */
  readonly revisions?: readonly RevisionStatus[]
}
