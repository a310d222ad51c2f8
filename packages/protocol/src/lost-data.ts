import type { MemberId } from '@copycat/utils'
import type { MemberReport } from './admin-methods.ts'
import { isSameAddress } from './member.ts'

/** An address that was asked for its report. */
interface Asked {
  readonly address: Pick<MemberReport['members'][number], 'host' | 'port'>
  readonly report?: MemberReport
}

/**
 * The members without data, if there are so many that starting all other members would not make a majority. Otherwise none. A new
 * cluster looks the same until its first election.
 * @param newest the reports, the most up-to-date one first.
 */
export function lostVoters(asked: readonly Asked[], newest: readonly MemberReport[]): MemberId[] {
  // A member that is starting or has failed reports neither its real log nor who votes.
  const running = newest.filter(({ state, health }) => health.isLive && state !== 'starting')
  const empty = running.filter(({ state, term, lastIndex }) => state === 'follower' && term === 0 && lastIndex === 0)
  const emptyIds = [...new Set(empty.map(({ memberId }) => memberId))].sort((a, b) => a - b)
  if (emptyIds.length < 2) return []

  // This list may be older than the cluster's, so any other address may belong to a voter that has the data.
  const { members } = running[0]!
  const knownIds = new Set([...members.map(({ id }) => id), ...emptyIds])
  const unknown = asked.filter(({ address, report }) =>
    report === undefined ? !members.some((member) => isSameAddress(member, address)) : !knownIds.has(report.memberId),
  )

  const voters = members.filter(({ type }) => type === 'voter')
  const emptyVoters = voters.filter(({ id }) => emptyIds.includes(id))
  return 2 * emptyVoters.length < voters.length + unknown.length ? [] : emptyIds
}

/** Whether a member is known to have no data. One that is starting or has failed reports an empty log whatever its disk holds. */
export function isEmptyMember(report: MemberReport): boolean {
  const { state, lastIndex, health } = report
  if (state === 'follower') return lastIndex === 0
  return state === 'starting' && health.problems.some(({ message }) => message.includes('has no data'))
}

/** The members that run but can't help to elect a leader, because they have lost their data. A new cluster has none. */
export function membersWithoutVote(reports: readonly MemberReport[]): MemberId[] {
  const hasHadData = reports.some(({ term, lastIndex }) => term > 0 || lastIndex > 0)
  if (!hasHadData || reports.some(({ state }) => state === 'leader')) return []

  return [...new Set(reports.filter(isEmptyMember).map(({ memberId }) => memberId))].sort((a, b) => a - b)
}
