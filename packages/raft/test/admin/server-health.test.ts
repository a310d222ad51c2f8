import { describe, expect, it } from 'vitest'
import { type HealthFacts, ServerHealth } from '../../src/admin/server-health.ts'

const now = 9_000

/**
 * The health at `now` of a server that was opened at 1,000 by its own clock, which is 1,000,000 by the wall clock.
 * @param before the times and facts of earlier reports.
 */
function healthOf(changes: Partial<HealthFacts>, before: readonly [number, Partial<HealthFacts>][] = []) {
  const clock = { now: 1_000 }
  const health = new ServerHealth({ monotonic: () => clock.now, wall: () => 999_000 + clock.now }, 500)
  health.handleLeaderChange(changes.leader)

  const evaluate = (at: number, facts: Partial<HealthFacts>) => {
    clock.now = at
    return health.evaluate({
      failure: undefined,
      isClosed: false,
      role: 'leader',
      leader: undefined,
      isServing: true,
      isConnected: true,
      freshAt: now,
      leaderHeardAt: now,
      pendingWriteMillis: 0,
      storageLevel: 'DISK',
      alarms: [],
      snapshotFailure: undefined,
      missingMembers: [],
      waitingFor: '',
      notReadyReason: '',
      change: '',
      revisions: [],
      ...facts,
    })
  }

  for (const [at, facts] of before) evaluate(at, facts)
  return evaluate(now, changes)
}

describe('ServerHealth', () => {
  it('tells a member that is catching up from one whose leader is silent', () => {
    const stale = { role: 'follower', leader: 2, freshAt: 2_000 } as const

    expect(healthOf(stale)).toMatchObject({
      isReady: false,
      problems: [{ code: 'COPYCAT_MEMBER_BEHIND', message: 'this member is catching up with the leader, member 2' }],
    })
    expect(healthOf({ ...stale, leaderHeardAt: 8_000 }).problems).toMatchObject([{ code: 'COPYCAT_LEADER_SILENT' }])
  })

  it('names members that are missing, since when and why, and can write all the same', () => {
    const missingMembers = [{ id: 3, reason: 'connection refused', reachedAt: 5_000, behind: 0 }]
    expect(healthOf({ leader: 1, missingMembers })).toEqual({
      isLive: true,
      isReady: true,
      canWrite: true,
      problems: [
        {
          code: 'COPYCAT_MEMBER_MISSING',
          message: 'member 3 cannot be reached: connection refused',
          since: 1_004_000,
          memberId: 3,
        },
      ],
    })
  })

  it('names followers that lack many entries, not those that lack what is in flight', () => {
    const behind = (entries: number) => [{ id: 2, reason: undefined, reachedAt: 0, behind: entries }]

    expect(healthOf({ leader: 1, missingMembers: behind(900) }).problems).toEqual([])
    expect(healthOf({ leader: 1, missingMembers: behind(90_000) }).problems).toMatchObject([
      { code: 'COPYCAT_MEMBER_BEHIND', message: 'member 2 has yet to confirm that it has stored the last 90000 entries' },
    ])
  })

  it('names quotas that are used up, and cannot write while growth is refused for one of them', () => {
    const budget = { code: 'COPYCAT_QUOTA', message: 'the disk of member 1 is nearly full', since: 5_000, refusesWrites: false }
    const problems = [{ code: 'COPYCAT_QUOTA', message: budget.message, since: 1_004_000 }]

    expect(healthOf({ leader: 1, alarms: [budget] })).toMatchObject({ canWrite: true, problems })
    const refusing = { ...budget, refusesWrites: true }
    expect(healthOf({ leader: 1, alarms: [refusing] })).toMatchObject({ isReady: true, canWrite: false, problems })
  })

  it('dates an alarm from the first of the consecutive reports that have its key', () => {
    const having = (...keys: string[]) => ({
      leader: 1,
      alarms: keys.map((key) => ({ code: 'COPYCAT_QUOTA', key, message: key })),
    })

    const { problems } = healthOf(having('disk', 'memory'), [
      [3_000, having('disk', 'memory')],
      [5_000, having('disk')],
    ])

    expect(problems.map(({ since }) => since)).toEqual([1_002_000, 1_008_000])
  })

  it('is not ready as long as the cluster cannot count on it, but can write', () => {
    expect(healthOf({ leader: 1, notReadyReason: 'it has not caught up' })).toMatchObject({
      isReady: false,
      canWrite: true,
      problems: [{ code: 'COPYCAT_STARTING', message: 'this server is not ready yet: it has not caught up' }],
    })
  })

  it('names the change of members that is in progress', () => {
    expect(healthOf({ leader: 1, change: 'member 4 is becoming a voter' })).toMatchObject({
      isReady: true,
      problems: [
        {
          code: 'COPYCAT_MEMBERSHIP_CHANGING',
          message: 'a membership change is in progress: member 4 is becoming a voter',
          since: 1_008_000,
        },
      ],
    })
  })

  it('reports a certificate from 14 days before it expires, and stays ready for the connections that it has', () => {
    const notice = 14 * 86_400_000

    expect(healthOf({ leader: 1, certificateEnd: 1_009_000 + notice }).problems).toEqual([])
    expect(healthOf({ leader: 1, certificateEnd: 1_007_000 + notice }).problems[0]!.message).toContain('expires at')
    expect(healthOf({ leader: 1, certificateEnd: 1_007_000 })).toMatchObject({
      isReady: true,
      problems: [{ code: 'COPYCAT_CERTIFICATE', since: 1_007_000 }],
    })
  })

  it('says why no snapshot can be taken', () => {
    const snapshotFailure = { error: new Error('Board.socket holds a Socket'), since: 5_000 }
    expect(healthOf({ leader: 1, snapshotFailure })).toMatchObject({
      canWrite: true,
      problems: [
        { code: 'COPYCAT_NO_SNAPSHOT', message: expect.stringContaining('Board.socket holds a Socket'), since: 1_004_000 },
      ],
    })
  })

  it('says what an opening server waits for, and since when it opens', () => {
    const waitingFor = 'member 1 is waiting for member 2 to bootstrap the cluster'

    expect(healthOf({ role: undefined, waitingFor })).toMatchObject({
      isLive: true,
      isReady: false,
      problems: [{ code: 'COPYCAT_STARTING', message: expect.stringContaining(waitingFor), since: 1_000_000 }],
    })
    expect(healthOf({ waitingFor }).problems).toMatchObject([{ code: 'COPYCAT_NO_LEADER', since: 1_000_000 }])
  })
})
