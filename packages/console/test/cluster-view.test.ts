import type { MemberReportResult } from '@copycat/client'
import type { HealthProblem, MemberReport } from '@copycat/protocol'
import { describe, expect, it } from 'vitest'
import { type ClusterView, clusterView } from '../src/cluster-view.ts'

const members = [1, 2, 3].map((id) => ({ id, host: `host-${id}`, port: 5001, type: 'voter' as const }))

/** The time of a view, where it does not matter. */
const now = 1

/** The report of a follower in term 4 that has applied 100 entries. */
function answer(
  memberId: number,
  changes: Partial<MemberReport> = {},
  problems: readonly HealthProblem[] = [],
): MemberReportResult {
  const report: MemberReport = {
    memberId,
    state: 'follower',
    term: 4,
    members,
    firstIndex: 1,
    lastIndex: 100,
    commitIndex: 100,
    lastApplied: 100,
    snapshotIndex: 0,
    bytesOnDisk: 1,
    clients: [],
    sessions: 7,
    limits: {} as MemberReport['limits'],
    health: { isLive: true, isReady: true, canWrite: true, problems },
    slowCommands: [],
    ...changes,
  }
  return { address: members[memberId - 1]!, report }
}

const silence = (memberId: number): MemberReportResult => ({ address: members[memberId - 1]!, error: new Error('refused') })

const missing = (memberId: number): HealthProblem => ({
  code: 'COPYCAT_MEMBER_MISSING',
  message: `member ${memberId} cannot be reached: refused`,
  since: 900,
  memberId,
})

const codes = ({ problems }: ClusterView): string[] => problems.map(({ code }) => code)

describe('the view of a cluster', () => {
  it('shows who leads and how far the others are behind', () => {
    const view = clusterView(
      [answer(1, { lastApplied: 70 }), answer(2, { state: 'leader' }), answer(3, { commitIndex: 90 })],
      now,
    )

    expect(view).toMatchObject({ leader: 2, term: 4, canWrite: true, commitIndex: 100, sessions: 7, problems: [] })
    expect(view.members).toMatchObject([
      { id: 1, state: 'follower', lag: 30 },
      { id: 2, state: 'leader', lag: 0 },
      { id: 3, state: 'follower', lag: 0 },
    ])
  })

  it('tells a lost majority from an election, also if the console reaches only one member', () => {
    const withoutLeader = (...problems: HealthProblem[]): ClusterView => {
      const health = { isLive: true, isReady: false, canWrite: false, problems }
      return clusterView([answer(1, { health }), silence(2), silence(3)], now)
    }

    expect(withoutLeader(missing(2))).not.toHaveProperty('lostMajority')
    expect(withoutLeader(missing(2), missing(3))).toMatchObject({ lostMajority: { online: 1, voters: 3 } })
  })

  it('does not count a silent member as online before the cluster has had time to miss it', () => {
    const asked = [answer(1, { state: 'leader' }), silence(2), answer(3)]
    const first = clusterView(asked, 0)

    expect(first.members.map(({ isOnline }) => isOnline)).toEqual([true, undefined, true])
    expect(clusterView(asked, 5_000, first).members[1]).toHaveProperty('isOnline', true)
  })

  it('tells lost volumes from a new cluster that has yet to hold its first election', () => {
    const health = { isLive: true, isReady: false, canWrite: false, problems: [] }
    const empty = (id: number): MemberReportResult => answer(id, { health, term: 0, lastIndex: 0 })
    const allEmpty = [1, 2, 3].map(empty)
    const first = clusterView(allEmpty, 0)

    expect(clusterView([answer(1, { health }), empty(2), empty(3)], 0).lostData).toMatchObject({
      members: [2, 3],
      isCertain: true,
    })
    expect(first.lostData).toHaveProperty('isCertain', false)
    expect(clusterView(allEmpty, 5_000, first).lostData).toHaveProperty('isCertain', true)
  })

  it('does not believe a leader of an older term', () => {
    const view = clusterView([answer(1, { state: 'leader', term: 3 }), answer(2), answer(3)], now)

    expect(view).not.toHaveProperty('leader')
    expect(view).toMatchObject({ term: 4, canWrite: false })
  })

  it('reports at once that a member is silent, and leaves that to the members as soon as they know why', () => {
    const before = clusterView([answer(1, { state: 'leader' }), answer(2), answer(3)], 0)
    const first = clusterView([answer(1, { state: 'leader' }), silence(2), answer(3)], 1_000, before)
    expect(first.members[1]).toEqual({ id: 2, address: 'host-2:5001', type: 'voter', hasStopped: true })
    expect(first.problems).toEqual([
      { members: [], code: 'COPYCAT_NO_RESPONSE', message: 'member 2 is not responding', since: 1_000 },
    ])

    const second = clusterView([answer(1, { state: 'leader' }), silence(2), answer(3)], 2_000, first)
    expect(second.problems).toEqual(first.problems)

    const third = clusterView([answer(1, { state: 'leader' }, [missing(2)]), silence(2), answer(3)], 3_000, second)
    expect(codes(third)).toEqual(['COPYCAT_MEMBER_MISSING'])
  })

  it('believes a follower if the others are out of reach, as through a port forward', () => {
    const asked = [answer(1, { leader: 2 }), silence(2), silence(3)]
    const view = clusterView(asked, 5_000, clusterView(asked, 0))

    expect(view).toMatchObject({ leader: 2, canWrite: true, members: [{ id: 1 }, { isReached: true }, { isReached: true }] })
    expect(view.problems).toMatchObject([{ message: expect.stringContaining('cannot reach members 2, 3, but the cluster can') }])
  })

  it('reports no outage if it loses its own connection to the leader', () => {
    const before = clusterView([answer(1, { leader: 2 }), answer(2, { state: 'leader' }), answer(3, { leader: 2 })], now)

    const view = clusterView([answer(1, { leader: 2 }), silence(2), answer(3, { leader: 2 })], now, before)

    expect(view).toMatchObject({ leader: 2, canWrite: true, problems: [{ message: 'member 2 is not responding' }] })
  })

  it('names no leader if the followers have lost their connection to it', () => {
    const view = clusterView([answer(1, { leader: 2 }, [missing(2)]), silence(2), answer(3, { leader: 2 }, [missing(2)])], now)

    expect(view).not.toHaveProperty('leader')
    expect(view.members[1]).not.toHaveProperty('isReached')
    expect(view.canWrite).toBe(false)
  })

  it("shows the leader's memory, or else that of another member", () => {
    const memory = (usedBytes: number) => ({ usedBytes, quotaBytes: 9, smallestMember: 1, isOverQuota: false, resources: [] })
    const follower = answer(1, { memory: memory(1) })

    expect(clusterView([follower, answer(2, { state: 'leader', memory: memory(2) })], now).memory).toEqual(memory(2))
    expect(clusterView([answer(3), follower], now).memory).toEqual(memory(1))
  })

  it('joins what several members report in the same words, those of the leader first', () => {
    const shared = { code: 'SHARED', message: 'shared', since: 50 }
    const own = { code: 'OWN', message: 'own', since: 50 }
    const follower = answer(1, {}, [{ ...shared, since: 40 }])
    const leader = answer(2, { state: 'leader' }, [own, shared])

    const view = clusterView([follower, leader], 60)

    // The first problem is that member 3 has not answered.
    expect(view.problems.slice(1)).toEqual([
      { members: [2], ...own },
      { members: [1, 2], ...shared, since: 40 },
    ])
  })

  it('keeps the members in view when none of them answers', () => {
    const before = clusterView([answer(1), answer(2, { state: 'leader' }), answer(3)], 1_000)

    const view = clusterView([silence(1), silence(2), silence(3)], 2_000, before)

    expect(view).toMatchObject({ term: 4, isAnswering: false, canWrite: false, commitIndex: 100 })
    expect(view.members.map(({ id, state }) => [id, state])).toEqual([1, 2, 3].map((id) => [id, undefined]))
    expect(view.problems).toMatchObject([{ code: 'COPYCAT_NO_RESPONSE', since: 2_000 }])
  })

  it('shows a slow command once, on the member that took longest', () => {
    const slow = ({ index, millis }: { index: number; millis: number }) => ({
      at: index,
      index,
      commands: 1,
      session: 1,
      operation: 'put',
      millis,
    })
    const one = answer(1, { slowCommands: [slow({ index: 9, millis: 30 })] })
    const two = answer(2, { slowCommands: [slow({ index: 9, millis: 50 }), slow({ index: 3, millis: 25 })] })

    const view = clusterView([one, two], now)

    expect(view.slow).toMatchObject([
      { index: 9, member: 2, millis: 50 },
      { index: 3, member: 2, millis: 25 },
    ])
  })
})

describe('members without a leader', () => {
  const health = (message: string) => ({ isLive: true, isReady: false, canWrite: false, problems: [{ ...missing(3), message }] })
  const nothing = { term: 0, lastIndex: 0, commitIndex: 0, lastApplied: 0 }
  const starting = (id: number, reason: string) => answer(id, { ...nothing, state: 'starting', health: health(reason) })
  const waiting = (id: number) => starting(id, 'it has no data: either its volume is missing, or `copycat init` has not been run')

  it('wait for `copycat init` only if none of them is still loading its data', () => {
    const loading = (id: number) => starting(id, 'it is reading its log and has reached entry 70')

    expect(clusterView([waiting(1), waiting(2), waiting(3)], now)).toHaveProperty('awaitsInit')
    expect(clusterView([loading(1), loading(2), waiting(3)], now)).not.toHaveProperty('awaitsInit')
  })

  it('have lost their majority if one is empty and one is down', () => {
    const intact = answer(1, { health: health('') })
    const empty = answer(2, { ...nothing, health: health('') })

    expect(clusterView([intact, empty, silence(3)], now).lostMajority).toEqual({ online: 1, voters: 3, empty: [2] })
    expect(clusterView([intact, empty, answer(3, { health: health('') })], now)).not.toHaveProperty('lostMajority')
  })
})

it("lists a quota problem once, with the leader's figures, but each resource by itself", () => {
  const problems = (size: string, entries: string): HealthProblem[] =>
    [
      `'/a1' is over quota: it has grown to ${size}`,
      `'/a2' is over quota: it has grown to ${size}`,
      `the cluster has memory for ${entries} more entries of 100 bytes: the state uses ${size} of 1.0 GiB`,
    ].map((message) => ({ code: 'COPYCAT_QUOTA', message, since: 0 }))
  const ofLeader = problems('1.0 MiB', '12,000')

  const view = clusterView([answer(1, {}, problems('1023 KiB', '990')), answer(2, { state: 'leader' }, ofLeader), answer(3)], now)

  expect(view.problems).toEqual(ofLeader.map((problem) => ({ ...problem, members: [1, 2] })))
})
