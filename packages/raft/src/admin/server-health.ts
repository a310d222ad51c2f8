import type { Alarm } from '@copycat/client-service'
import type { Role } from '@copycat/consensus'
import type { Health, HealthProblem, RevisionStatus } from '@copycat/protocol'
import type { StorageLevel } from '@copycat/storage'
import { type Context, CopycatError, type MemberId, messageOf } from '@copycat/utils'
import type { MissingMember } from '../membership/missing-members.ts'
import type { SnapshotFailure } from '../snapshots/snapshotter.ts'

/** The facts from which {@link ServerHealth} makes its report. */
export interface HealthFacts {
  readonly failure: Error | undefined
  readonly isClosed: boolean
  /** Absent: the server does not know its cluster yet. */
  readonly role: Role | undefined
  readonly leader: MemberId | undefined
  /** A leader that serves requests: the first entry of its term is applied, and no transfer is in progress. */
  readonly isServing: boolean
  /** Whether this server has an open connection to the leader. */
  readonly isConnected: boolean
  /** The monotonic time at which this server's state was last known to be current. */
  readonly freshAt: number
  /** The monotonic time at which this server last heard from a leader. */
  readonly leaderHeardAt: number
  /** For how many milliseconds the oldest unfinished write has waited for the disk. */
  readonly pendingWriteMillis: number
  /** About how many milliseconds a sync takes, if the disk is persistently slow. */
  readonly slowSyncMillis?: number
  /** Describes what this server's storage is short of, such as disk space or file descriptors. */
  readonly diskShortage?: string | undefined
  readonly storageLevel: StorageLevel
  /** When the transport's certificate expires, in milliseconds since 1970. */
  readonly certificateEnd?: number | undefined
  /** The problems that the parts of the server report. */
  readonly alarms: readonly Alarm[]
  /** Why the last snapshot could not be taken, if it could not. */
  readonly snapshotFailure: SnapshotFailure | undefined
  /** Members that this server cannot reach and, if it leads, followers whose logs lag behind. */
  readonly missingMembers: readonly MissingMember[]
  /** What an opening server waits for, as text. Empty if unknown. */
  readonly waitingFor: string
  /** Why this server is not ready yet, as text. Empty if it is ready. */
  readonly notReadyReason: string
  /** The membership change in progress, as text. Empty if there is none. */
  readonly change: string
  /** Problems that are reported as they are, and affect neither `isReady` nor `canWrite`. */
  readonly warnings?: readonly HealthProblem[]
  readonly revisions: readonly RevisionStatus[]
}

/** Alarms about limits explain why calls fail, so a report lists them before most other problems. */
const limitCodes: ReadonlySet<string> = new Set(['COPYCAT_OVERLOADED', 'COPYCAT_QUOTA'])

/** A member that lags by up to this many entries is not reported: under load, every follower lags a little. */
const maxBehind = 10_000

/** Milliseconds before a certificate expires from which that is reported. */
const certificateNotice = 14 * 86_400_000

/** Reports a certificate that expires soon, or has expired. Both times are in milliseconds since 1970. */
export function certificateProblems(end: number | undefined, now: number): HealthProblem[] {
  if (end === undefined || now < end - certificateNotice) return []

  const code = 'COPYCAT_CERTIFICATE'
  const subject = "this server's certificate or its authority"
  const date = new Date(end).toISOString()
  if (now >= end) return [{ code, message: `${subject} expired at ${date}, so new connections fail. Renew it`, since: end }]

  const message = `${subject} expires at ${date}. Renew it before then, or new connections will fail`
  return [{ code, message, since: end - certificateNotice }]
}

/** Makes the health report of a server, and remembers when each problem began. */
export class ServerHealth {
  private readonly context: Pick<Context, 'monotonic' | 'wall'>
  private readonly electionTimeout: number
  private readonly openedAt: number
  /** The monotonic time since which no leader is known. Undefined while there is one. */
  private leaderlessSince: number | undefined
  private endedAt: number | undefined
  /** The monotonic time at which the current change of members was first seen. */
  private changingSince: number | undefined
  /** The monotonic time at which each alarm of the last report was first seen, by its key. */
  private firstSeen = new Map<string, number>()

  constructor(context: Pick<Context, 'monotonic' | 'wall'>, electionTimeout: number) {
    this.context = context
    this.electionTimeout = electionTimeout
    this.openedAt = context.monotonic()
    this.leaderlessSince = this.openedAt
  }

  /** Called when the known leader changes. `undefined` means that there is none. */
  handleLeaderChange(leader: MemberId | undefined): void {
    if (leader !== undefined) this.leaderlessSince = undefined
    else this.leaderlessSince ??= this.context.monotonic()
  }

  /** The server failed or was closed. */
  recordEnd(): void {
    this.endedAt ??= this.context.monotonic()
  }

  evaluate(facts: HealthFacts): Health {
    const end = this.fatalProblem(facts)
    if (end !== undefined) return { isLive: false, isReady: false, canWrite: false, problems: [end] }

    const blockers = this.blockers(facts)
    const canServe = blockers.length === 0

    const notes: HealthProblem[] = []
    const { notReadyReason, change } = facts
    if (canServe && notReadyReason !== '')
      notes.push(this.problem('COPYCAT_STARTING', `this server is not ready yet: ${notReadyReason}`, this.openedAt))

    if (change === '') this.changingSince = undefined
    else this.changingSince ??= this.context.monotonic()
    if (this.changingSince !== undefined)
      notes.push(this.problem('COPYCAT_MEMBERSHIP_CHANGING', `a membership change is in progress: ${change}`, this.changingSince))

    const alarms = this.trackAlarms(facts.alarms)
    notes.push(...alarms.filter(({ code }) => limitCodes.has(code)))
    const canWrite = canServe && !facts.alarms.some(({ refusesWrites }) => refusesWrites)

    for (const missing of facts.missingMembers) notes.push(...this.absence(missing))
    notes.push(...(facts.warnings ?? []))
    notes.push(...alarms.filter(({ code }) => !limitCodes.has(code)))

    const { snapshotFailure, certificateEnd } = facts
    notes.push(...certificateProblems(certificateEnd, this.context.wall()))
    if (snapshotFailure !== undefined) {
      const { error, since } = snapshotFailure
      const reason = messageOf(error)
      notes.push(this.problem('COPYCAT_NO_SNAPSHOT', `no snapshot can be taken, so the log keeps growing: ${reason}`, since))
    }
    if (facts.storageLevel !== 'DISK') {
      notes.push(
        this.problem(
          'COPYCAT_NOT_DURABLE',
          `storage level ${facts.storageLevel} does not sync: acknowledged writes will be lost if a majority of the members stop`,
          this.openedAt,
        ),
      )
    }

    const health = { isLive: true, isReady: canServe && notReadyReason === '', canWrite, problems: [...blockers, ...notes] }
    return facts.revisions.length === 0 ? health : { ...health, revisions: facts.revisions }
  }

  private trackAlarms(alarms: readonly Alarm[]): HealthProblem[] {
    const before = this.firstSeen
    this.firstSeen = new Map()

    return alarms.map(({ code, message, since, key = code }) => {
      if (since !== undefined) return this.problem(code, message, since)

      const seenAt = before.get(key) ?? this.context.monotonic()
      this.firstSeen.set(key, seenAt)
      return this.problem(code, message, seenAt)
    })
  }

  private fatalProblem({ failure, isClosed }: HealthFacts): HealthProblem | undefined {
    const time = this.endedAt ?? this.context.monotonic()
    if (failure !== undefined)
      return this.problem(CopycatError.is(failure) ? failure.code : 'COPYCAT_FAILED', failure.message, time)

    return isClosed ? this.problem('COPYCAT_CLOSED', 'the server was closed', time) : undefined
  }

  /** Reports a member that is unreachable or far behind. The cluster may still work, but it tolerates one failure less. */
  private absence({ id, reason, reachedAt, behind }: MissingMember): HealthProblem[] {
    if (reason !== undefined)
      return [{ ...this.problem('COPYCAT_MEMBER_MISSING', `member ${id} cannot be reached: ${reason}`, reachedAt), memberId: id }]
    if (behind <= maxBehind) return []

    const now = this.context.monotonic()
    return [
      this.problem('COPYCAT_MEMBER_BEHIND', `member ${id} has yet to confirm that it has stored the last ${behind} entries`, now),
    ]
  }

  private blockers(facts: HealthFacts): HealthProblem[] {
    const {
      role,
      leader,
      isServing,
      isConnected,
      freshAt,
      leaderHeardAt,
      pendingWriteMillis,
      waitingFor,
      diskShortage = "the disk is not responding, or other work is keeping Node's thread pool busy (see UV_THREADPOOL_SIZE)",
    } = facts
    const now = this.context.monotonic()
    const why = waitingFor === '' ? '' : `: ${waitingFor}`

    if (role === undefined)
      return [this.problem('COPYCAT_STARTING', `the server has not joined its cluster yet${why}`, this.openedAt)]
    if (leader === undefined) return [this.problem('COPYCAT_NO_LEADER', `no leader is known${why}`, this.leaderlessSince ?? now)]

    const found: HealthProblem[] = []
    if (role === 'leader' && !isServing)
      found.push(this.problem('COPYCAT_NOT_SERVING', 'this leader has just been elected, or is transferring leadership', now))

    if (role !== 'leader' && !isConnected)
      found.push(
        this.problem('COPYCAT_LEADER_UNREACHABLE', `there is no connection to the leader, member ${leader}${why}`, freshAt),
      )
    else if (role !== 'leader' && now - leaderHeardAt > this.electionTimeout)
      found.push(this.problem('COPYCAT_LEADER_SILENT', `the leader, member ${leader}, is silent`, leaderHeardAt))
    else if (role !== 'leader' && now - freshAt > this.electionTimeout)
      found.push(this.problem('COPYCAT_MEMBER_BEHIND', `this member is catching up with the leader, member ${leader}`, freshAt))

    // On a slow disk, it is normal for a write to wait for the sync before its own.
    if (pendingWriteMillis > this.electionTimeout + 3 * (facts.slowSyncMillis ?? 0))
      found.push(
        this.problem(
          'COPYCAT_DISK_STALLED',
          `a write has been waiting for ${Math.round(pendingWriteMillis)} ms: ${diskShortage}`,
          now - pendingWriteMillis,
        ),
      )

    return found
  }

  private problem(code: string, message: string, time: number): HealthProblem {
    const { context } = this
    // `time` is -Infinity if, say, a member was never reached. Such a problem dates from the start of the server.
    const began = Math.max(time, this.openedAt)
    return { code, message, since: Math.round(context.wall() - (context.monotonic() - began)) }
  }
}
