import type { MemberReportResult } from '@copycat/client'
import { type ClusterMember, formatAddress, type HealthProblem, type MemberReport, type RevisionStatus } from '@copycat/protocol'
import { CopycatError } from '@copycat/utils'
import { identityOfProblem, isSameAddress, lostVoters, membersWithoutVote } from '@copycat/protocol/internal'
import { adviceFor, lostDataAdvice } from './advice.ts'

type Address = MemberReportResult['address']

/** The status of a member, or of an address that did not answer. */
export interface MemberStatus {
  /** Absent: it is not known which member, if any, belongs to the address. */
  readonly memberId?: number
  readonly address: string
  readonly type?: 'voter' | 'learner'
  /** `leader`, `follower` and so on. This and all following fields except `health` are absent if the member does not answer. */
  readonly state?: string
  readonly term?: number
  /** Committed entries of the log that it has not applied yet. */
  readonly lag?: number
  readonly bytesOnDisk?: number
  readonly sessions?: number
  /**
   * `unready`: it responds, but is not ready. `unknown`: this command cannot reach it, but the cluster can, as through a port
   * forward. `unreachable`: neither this command nor the members that answered can reach it.
   */
  readonly health: 'ready' | 'unready' | 'failed' | 'unknown' | 'unreachable'
}

/** Something that an operator should know. */
export interface ClusterProblem {
  readonly code: string
  readonly message: string
  readonly advice?: string
  /** Milliseconds since 1970. */
  readonly since?: number
}

/** The status of a cluster. */
export interface ClusterStatus {
  readonly canWrite: boolean
  /** One sentence that says whether the cluster can write, and if not, why. */
  readonly summary: string
  /** The value for `COPYCAT_CLUSTER_ID`. Absent if no member tells it, or if they belong to several clusters. */
  readonly clusterId?: string
  readonly leader?: number
  readonly term: number
  readonly members: readonly MemberStatus[]
  readonly problems: readonly ClusterProblem[]
  /**
   * Code revisions of the resource types that are new or past revision 1, from the member with the oldest data. Absent if none.
   */
  readonly revisions?: readonly RevisionStatus[]
}

/** Derives the status of the cluster from the members' reports, and from which members did not answer. */
export function diagnose(asked: readonly MemberReportResult[]): ClusterStatus {
  if (asked.every(({ error }) => CopycatError.is(error, 'COPYCAT_TRANSPORT_CONNECT_FAILED'))) return noCluster(asked)

  // A member may have been asked at two addresses.
  const reports = new Map(asked.flatMap(({ report }) => (report === undefined ? [] : [[report.memberId, report] as const])))
  const newest = [...reports.values()].sort((a, b) => (a.term === b.term ? b.commitIndex - a.commitIndex : b.term - a.term))
  const members = newest.find((report) => report.members.length > 0)?.members ?? []

  const unreached = asked
    .filter(({ report }) => report === undefined)
    .map(({ address, error }) => ({ address, error, member: memberAt(address, members) }))
    .filter(({ member }) => member === undefined || !reports.has(member.id))
  // Unreachable addresses that belong to no current member: `--members` may still list a member that was removed.
  const outdated = unreached.filter(({ member }) => member === undefined && members.length > 0)

  const leadership = leadershipOf(newest)
  const silent = unreached
    .filter((one) => !outdated.includes(one))
    .map((one) => ({ ...one, ...clusterViewOf(one.member, newest, leadership) }))
  const votes = votesOf(members, reports, silent)

  const commitIndex = Math.max(0, ...newest.map((report) => report.commitIndex))
  const told = newest.flatMap(({ health }) => health.revisions ?? []).sort((a, b) => b.oldest - a.oldest)
  const revisions = [...new Map(told.map((status) => [status.type, status])).values()]
  const [clusterId, otherId] = new Set(asked.flatMap(({ report }) => report?.clusterId ?? []))
  const lost = leadership.canWrite || otherId !== undefined ? [] : lostData(asked, newest)
  const blocked =
    leadership.canWrite || otherId !== undefined || lost.length > 0 ? undefined : blockedVote(members, newest, silent)

  const responding = asked.filter(({ report }) => report !== undefined && reports.get(report.memberId) === report)
  const statuses = [
    ...responding.map(({ address, report }) => answered(report!, address, members, commitIndex)),
    ...silent.map(({ address, member, isReached }) => unanswered(address, member, isReached)),
  ]
  statuses.sort((a, b) => (a.memberId ?? Infinity) - (b.memberId ?? Infinity))

  return {
    ...leadership,
    ...(clusterId !== undefined && otherId === undefined && { clusterId }),
    summary: (blocked?.summary ?? summaryOf(leadership, votes, newest)) + singleVoterNote(members),
    members: statuses,
    problems: [
      ...severalClusters(asked),
      ...lost,
      ...(blocked === undefined ? [] : [blocked.problem]),
      ...silent.map(silence),
      ...reportedProblems(newest, silent, lost.length > 0 || blocked !== undefined || votes.answering < votes.needed),
      ...outdated.map(noMember),
    ],
    ...(revisions.length === 0 ? {} : { revisions }),
  }
}

/** The status if no address accepts a connection. Usually no cluster is running, or the default address was used by mistake. */
function noCluster(asked: readonly MemberReportResult[]): ClusterStatus {
  const advice =
    'To start a cluster on this machine, run your application or `copycat server`. '
    + 'If it runs elsewhere, list its members with --members or COPYCAT_MEMBERS.'
  return {
    canWrite: false,
    term: 0,
    summary: `Nothing is responding at ${asked.map(({ address }) => formatAddress(address)).join(', ')}.`,
    members: asked.map(({ address }) => unanswered(address, undefined, false)),
    problems: asked.map(({ error }, index) => ({
      code: 'COPYCAT_TRANSPORT_CONNECT_FAILED',
      message: error!.message,
      ...(index === asked.length - 1 && { advice }),
    })),
  }
}

type Leadership = Pick<ClusterStatus, 'canWrite' | 'leader' | 'term'>

/** @param newest the reports, sorted by descending term. */
function leadershipOf(newest: readonly MemberReport[]): Leadership {
  const term = newest[0]?.term ?? 0
  const current = newest.filter((report) => report.term === term)
  const leading = current.find(({ state }) => state === 'leader')
  const leader = leading?.memberId ?? current.find((report) => report.leader !== undefined)?.leader
  const canWrite = leading?.health.canWrite ?? current.some(({ health }) => health.canWrite)
  return { canWrite, ...(leader === undefined ? {} : { leader }), term }
}

/** How many voters the cluster has, how many answer this command or the cluster, and how many it needs. */
interface Votes {
  readonly all: number
  readonly answering: number
  /** The number of voters that form a majority. */
  readonly needed: number
}

function votesOf(
  members: readonly ClusterMember[],
  reports: ReadonlyMap<number, MemberReport>,
  silent: readonly Silent[],
): Votes {
  const voters = members.filter(({ type }) => type === 'voter')
  const answering = voters.filter(
    ({ id }) => reports.has(id) || silent.some((one) => one.member?.id === id && one.isReached),
  ).length
  return { all: voters.length, answering, needed: Math.floor(voters.length / 2) + 1 }
}

function summaryOf(
  { canWrite, leader, term }: Leadership,
  { all, answering, needed }: Votes,
  reports: readonly MemberReport[],
): string {
  if (canWrite) {
    const margin = answering === needed ? ' It cannot afford to lose a member.' : ''
    return `The cluster can accept writes. Member ${leader} is the leader in term ${term}.${margin}`
  }

  if (all === 0) return 'No member that knows the cluster is responding, so it is unknown whether the cluster can accept writes.'
  if (answering < needed)
    return `The cluster cannot accept writes: it needs ${needed} of its ${all} voters, but ${answering} of them can be reached.`
  if (leader === undefined)
    return `The cluster cannot accept writes: it has no leader, although ${answering} voters are responding.`

  const { health } = reports.find(({ memberId }) => memberId === leader) ?? {}
  const codes = new Set(health?.problems.map(({ code }) => code))
  if (health?.isReady === true && codes.has('COPYCAT_QUOTA') && !codes.has('COPYCAT_OVERLOADED'))
    return 'The cluster is rejecting writes that need more space. Reads and deletes still work.'
  return `The cluster cannot accept writes right now, although member ${leader} is its leader.`
}

/** Several members look like redundancy, but a single voter acknowledges writes before any learner has them. */
function singleVoterNote(members: readonly ClusterMember[]): string {
  const [voter, other] = members.filter(({ type }) => type === 'voter')
  if (voter === undefined || other !== undefined || members.length === 1) return ''

  return (
    ` Member ${voter.id} is the only voter, since a second member doesn't vote until a third has caught up. Until then, losing `
    + 'its disk takes `copycat recover` on a learner, and can lose the last writes.'
  )
}

function answered(report: MemberReport, address: Address, members: readonly ClusterMember[], commitIndex: number): MemberStatus {
  const { memberId, state, term, bytesOnDisk, sessions, lastApplied, health } = report
  const member = members.find(({ id }) => id === memberId)
  return {
    memberId,
    address: formatAddress(member ?? address),
    ...(member === undefined ? {} : { type: member.type }),
    state,
    term,
    lag: Math.max(0, commitIndex - lastApplied),
    bytesOnDisk,
    sessions,
    health: healthLabel(health),
  }
}

function healthLabel({ isReady, isLive }: MemberReport['health']): MemberStatus['health'] {
  if (isReady) return 'ready'
  return isLive ? 'unready' : 'failed'
}

function unanswered(address: Address, member: ClusterMember | undefined, isReached: boolean | undefined): MemberStatus {
  return {
    ...(member === undefined ? {} : { memberId: member.id, type: member.type }),
    address: formatAddress(address),
    health: isReached === true ? 'unknown' : 'unreachable',
  }
}

/** An address at which nobody has answered, and the member that should be there. */
interface Silent {
  readonly address: Address
  readonly error: Error | undefined
  readonly member: ClusterMember | undefined
  /** Whether the cluster is connected to this member. Absent: no member that answered can tell. */
  readonly isReached?: boolean
}

/** Whether the cluster reaches a member that this command doesn't. The leader's word counts most, since it replicates. */
function clusterViewOf(
  member: ClusterMember | undefined,
  reports: readonly MemberReport[],
  { leader }: Leadership,
): Pick<Silent, 'isReached'> {
  const running = reports.filter(({ health, members }) => health.isLive && members.some(({ id }) => id === member?.id))
  const leading = running.filter(({ memberId }) => memberId === leader)
  const witnesses = leading.length > 0 ? leading : running
  if (witnesses.length === 0) return {}
  return { isReached: witnesses.some(({ health }) => !health.problems.some((problem) => isAboutMissing(problem, member))) }
}

function isAboutMissing({ code, memberId }: HealthProblem, member: ClusterMember | undefined): boolean {
  return code === 'COPYCAT_MEMBER_MISSING' && memberId === member?.id
}

/**
 * Detects a split brain. Members of different clusters may not know of each other, so only a client that asks all of them sees
 * it.
 */
function severalClusters(asked: readonly MemberReportResult[]): ClusterProblem[] {
  const clusters = new Map<string, string[]>()
  for (const { address, report: { clusterId } = {} } of asked)
    if (clusterId !== undefined) clusters.set(clusterId, [...(clusters.get(clusterId) ?? []), formatAddress(address)])
  if (clusters.size < 2) return []

  const places = Array.from(clusters, ([id, addresses]) => `${id} at ${addresses.join(' and ')}`)
  const advice =
    'First check that all these addresses are meant to be one cluster. If they are, stop your applications and take a backup '
    + 'of each cluster before you change anything, because each may hold writes that the other lacks.'
  return [{ code: 'COPYCAT_SPLIT_BRAIN', message: `there are ${clusters.size} clusters: ${places.join(', ')}`, advice }]
}

/** Names the members without data, if there are so many that starting all other members would not make a majority. */
function lostData(asked: readonly MemberReportResult[], newest: readonly MemberReport[]): ClusterProblem[] {
  const emptyIds = lostVoters(asked, newest)
  if (emptyIds.length === 0) return []

  const message = `${namesOf(emptyIds)} have no data, so too few voters are left to elect a leader`
  return [{ code: 'COPYCAT_NO_LEADER', message, advice: lostDataAdvice }]
}

/** Explains a majority that is lost because some voters are empty and others are down. Starting those brings it back. */
function blockedVote(
  members: readonly ClusterMember[],
  reports: readonly MemberReport[],
  silent: readonly Silent[],
): { readonly summary: string; readonly problem: ClusterProblem } | undefined {
  const isUp = (id: number): boolean =>
    reports.some(({ memberId, health }) => memberId === id && health.isLive)
    || silent.some(({ member, isReached }) => member?.id === id && isReached === true)

  const voters = members.filter(({ type }) => type === 'voter').map(({ id }) => id)
  const empty = membersWithoutVote(reports).filter((id) => voters.includes(id))
  const down = voters.filter((id) => !isUp(id))
  const left = voters.filter((id) => isUp(id) && !empty.includes(id)).length
  const needed = Math.floor(voters.length / 2) + 1
  if (empty.length === 0 || down.length === 0 || left >= needed) return undefined

  const subject = (ids: readonly number[]): string => `${namesOf(ids)} ${ids.length === 1 ? 'is' : 'are'}`
  const message = `${subject(down)} down, and ${subject(empty)} empty and cannot vote`
  const advice =
    `Restart ${namesOf(down)} with the same data. Keep every data directory and quarantine, and check the volume of `
    + `${namesOf(empty)}. If that data is gone for good, see \`copycat recover\` in the manual's runbook.`
  const summary = `The cluster has lost its majority and cannot accept writes: it needs ${needed} of its ${voters.length} voters`
  return { summary: `${summary}, but has ${left}.`, problem: { code: 'COPYCAT_NO_LEADER', message, advice } }
}

/** Such as `members 2 and 3`. */
function namesOf(ids: readonly number[]): string {
  return `${ids.length === 1 ? 'member' : 'members'} ${new Intl.ListFormat('en-GB').format(ids.map(String))}`
}

function silence({ address, error, member, isReached }: Silent): ClusterProblem {
  const code = CopycatError.is(error) ? error.code : 'COPYCAT_NO_RESPONSE'
  const who = member === undefined ? formatAddress(address) : `member ${member.id}`
  const reason = error?.message ?? 'reason unknown'

  if (isReached === undefined) return withAdvice({ code, message: `${who} is not responding: ${reason}` })
  if (!isReached) {
    const message = `neither this command nor the cluster can reach ${who}: ${reason}`
    return { ...withAdvice({ code: 'COPYCAT_MEMBER_MISSING', message }), code }
  }

  const advice = 'This is normal through a port forward. To see its health too, run the command on one of the members.'
  return { code, message: `this command cannot reach ${who}, but the cluster can: ${reason}`, advice }
}

function noMember({ address }: Silent): ClusterProblem {
  return {
    code: 'COPYCAT_CONFIGURATION',
    message: `${formatAddress(address)} is not responding, and no member has this address`,
    advice: 'If its member was removed, remove the address from --members or COPYCAT_MEMBERS.',
  }
}

/** The problems that members report, deduplicated, and without those already derived from missing answers. */
function reportedProblems(reports: readonly MemberReport[], silent: readonly Silent[], lacksMajority: boolean): ClusterProblem[] {
  const said = new Map<string, { readonly problem: HealthProblem; readonly by: number[] }>()
  for (const { memberId, health } of reports) {
    for (const problem of health.problems) {
      if (problem.code === 'COPYCAT_NO_LEADER' && lacksMajority) continue
      if (silent.some(({ member, isReached }) => isReached !== true && isAboutMissing(problem, member))) continue

      const known = said.get(identityOfProblem(problem))
      if (known === undefined) said.set(identityOfProblem(problem), { problem, by: [memberId] })
      else known.by.push(memberId)
    }
  }

  return [...said.values()].map(({ problem, by }) => {
    const who = `${namesOf(by.sort((a, b) => a - b))} ${by.length === 1 ? 'says' : 'say'}`
    const reported = { ...problem, message: `${who}: ${problem.message}` }
    // The usual advice for this code is about the secret of this command, but here one member rejects another.
    return problem.code === 'COPYCAT_TRANSPORT_AUTHENTICATION' ? reported : withAdvice(reported)
  })
}

function withAdvice(problem: Omit<ClusterProblem, 'advice'>): ClusterProblem {
  const advice = adviceFor(problem.code)
  return advice === undefined ? problem : { ...problem, advice }
}

function memberAt({ host, port }: Address, members: readonly ClusterMember[]): ClusterMember | undefined {
  return members.find((member) => isSameAddress(member, { host, port }))
}
