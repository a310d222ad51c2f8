import type { MemberReportResult } from '@copycat/client'
import { type ClusterMember, formatAddress, type MemberReport, type SlowCommand } from '@copycat/protocol'
import type { LogIndex, MemberId, Term } from '@copycat/utils'

/** Maximum number of slow commands in a {@link ClusterView}. */
const maxSlow = 20

/** A member as the page shows it. Fields that come from its own report are absent when it does not answer. */
export interface MemberView {
  readonly id: MemberId
  readonly address: string
  readonly type: ClusterMember['type']
  /** `leader`, `follower`, `candidate` and so on. Absent: it does not answer. */
  readonly state?: string
  readonly term?: Term
  readonly isReady?: boolean
  /** Committed entries that it has not applied. */
  readonly lag?: number
  readonly bytesOnDisk?: number
}

/** A problem, and the members that report it. */
export interface ProblemView {
  /** The members that report the problem. Empty if the console detected it itself. */
  readonly members: readonly MemberId[]
  readonly code: string
  readonly message: string
  /** Milliseconds since 1970. */
  readonly since: number
}

/** The combined reports of all members, as plain data. */
export interface ClusterView {
  /** Milliseconds since 1970. */
  readonly at: number
  /** The member that leads. Absent: none of those that answer does. */
  readonly leader?: MemberId
  readonly term: Term
  /** Whether a command that is submitted now would be committed, as far as the leader knows. */
  readonly canWrite: boolean
  readonly commitIndex: LogIndex
  /** Number of sessions. */
  readonly sessions: number
  readonly members: readonly MemberView[]
  readonly problems: readonly ProblemView[]
  /** The newest one first. */
  readonly slow: readonly SlowView[]
}

/** A slow command, on the member that took longest for it. */
export interface SlowView extends SlowCommand {
  readonly member: MemberId
}

/**
 * Puts the answers of all members together.
 * @param at milliseconds since 1970.
 * @param previous the view before. When no member answers, it supplies the member list and the start of the outage.
 */
export function clusterView(asked: readonly MemberReportResult[], at: number, previous?: ClusterView): ClusterView {
  // Sort the most up-to-date report first.
  const reports = asked
    .flatMap(({ report }) => (report === undefined ? [] : [report]))
    .sort((one, other) => (other.term === one.term ? other.commitIndex - one.commitIndex : other.term - one.term))
  const [best] = reports
  if (best === undefined) return silentView(asked, at, previous)

  const leader = reports.find(({ state, term }) => state === 'leader' && term === best.term)
  const commitIndex = Math.max(...reports.map((report) => report.commitIndex))
  const members = best.members.map(({ id, host, port, type }): MemberView => {
    const report = reports.find(({ memberId }) => memberId === id)
    return {
      id,
      address: formatAddress({ host, port }),
      type,
      ...(report === undefined ? {} : reportedView(report, commitIndex)),
    }
  })

  return {
    at,
    ...(leader === undefined ? {} : { leader: leader.memberId }),
    term: best.term,
    canWrite: leader?.health.canWrite === true,
    commitIndex,
    sessions: best.sessions,
    members,
    problems: mergeProblems(leader === undefined ? reports : [leader, ...reports], members, at, previous),
    slow: mergeSlowCommands(reports),
  }
}

function reportedView(
  { state, term, health, lastApplied, bytesOnDisk }: MemberReport,
  commitIndex: LogIndex,
): Partial<MemberView> {
  return { state, term, isReady: health.isReady, lag: commitIndex - lastApplied, bytesOnDisk }
}

/** The cluster while no member answers. */
function silentView(asked: readonly MemberReportResult[], at: number, previous: ClusterView | undefined): ClusterView {
  const reasons = asked.map(({ address, error }) => `${formatAddress(address)}: ${error?.message ?? 'no answer'}`)
  return {
    at,
    term: previous?.term ?? 0,
    canWrite: false,
    commitIndex: previous?.commitIndex ?? 0,
    sessions: previous?.sessions ?? 0,
    members: (previous?.members ?? []).map(({ id, address, type }) => ({ id, address, type })),
    problems: [ownProblem('COPYCAT_NO_RESPONSE', `no member is responding (${reasons.join('; ')})`, at, previous)],
    slow: previous?.slow ?? [],
  }
}

/** Deduplicates slow commands: all members apply the same commands, so most report the same ones. */
function mergeSlowCommands(reports: readonly MemberReport[]): SlowView[] {
  const byIndex = new Map<LogIndex, SlowView>()
  for (const { memberId, slowCommands } of reports) {
    for (const command of slowCommands)
      if (command.millis > (byIndex.get(command.index)?.millis ?? 0)) byIndex.set(command.index, { ...command, member: memberId })
  }
  return [...byIndex.values()].sort((one, other) => other.index - one.index).slice(0, maxSlow)
}

/** Merges what several members report in the same words. */
function mergeProblems(
  reports: readonly MemberReport[],
  members: readonly MemberView[],
  at: number,
  previous: ClusterView | undefined,
): ProblemView[] {
  const found = new Map<string, ProblemView>()
  for (const { memberId, health } of reports) {
    for (const { code, message, since } of health.problems) {
      const key = `${code} ${message}`
      const known = found.get(key)
      found.set(key, {
        members: [...new Set([...(known?.members ?? []), memberId])].sort((one, other) => one - other),
        code,
        message,
        since: Math.min(since, known?.since ?? since),
      })
    }
  }
  const problems = [...found.values()]

  // The other members report a missing member too, but only after a delay.
  const silent = members.filter(({ state }) => state === undefined).map(({ id }) => id)
  if (silent.length === 0 || problems.some(({ code }) => code === 'COPYCAT_MEMBER_MISSING')) return problems

  const message =
    silent.length === 1 ? `member ${silent[0]} is not responding` : `members ${silent.join(', ')} are not responding`
  return [ownProblem('COPYCAT_NO_RESPONSE', message, at, previous), ...problems]
}

/** A problem that the console detected itself. It keeps the `since` of the same problem in the previous view. */
function ownProblem(code: string, message: string, at: number, previous: ClusterView | undefined): ProblemView {
  const known = previous?.problems.find((problem) => problem.code === code && problem.members.length === 0)
  return { members: [], code, message, since: known?.since ?? at }
}
