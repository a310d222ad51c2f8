import type { MemberReportResult } from '@copycat/client'
import type { ClusterMember, HealthProblem, MemberReport } from '@copycat/protocol'
import { TransportError } from '@copycat/transport'
import { describe, expect, it } from 'vitest'
import { statusText } from '../src/commands/status.ts'
import { diagnose } from '../src/diagnosis.ts'

const members: readonly ClusterMember[] = [1, 2, 3].map((id) => ({ id, host: `10.0.0.${id}`, port: 5001, type: 'voter' }))

const columns = 80

interface Changes extends Partial<MemberReport> {
  readonly problems?: readonly HealthProblem[]
  readonly canWrite?: boolean
  readonly isReady?: boolean
}

function report(
  memberId: number,
  { problems = [], canWrite = true, isReady = canWrite, ...changes }: Changes = {},
): MemberReportResult {
  const { host, port } = members[memberId - 1]!
  return {
    address: { host, port },
    report: {
      memberId,
      state: memberId === 1 ? 'leader' : 'follower',
      term: 5,
      leader: 1,
      members,
      firstIndex: 1,
      lastIndex: 120,
      commitIndex: 120,
      lastApplied: 120,
      snapshotIndex: 0,
      bytesOnDisk: 1.5 * 2 ** 20,
      clients: [],
      sessions: 4,
      limits: {} as MemberReport['limits'],
      health: { isLive: true, isReady, canWrite, problems },
      slowCommands: [],
      ...changes,
    },
  }
}

function silent(memberId: number): MemberReportResult {
  const { host, port } = members[memberId - 1]!
  return { address: { host, port }, error: new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', 'connection refused') }
}

/** The problems of a member that has no connection to these members. */
function missing(...ids: readonly number[]): HealthProblem[] {
  return ids.map((id) => ({
    code: 'COPYCAT_MEMBER_MISSING',
    message: `member ${id} cannot be reached: refused`,
    since: 0,
    memberId: id,
  }))
}

describe('diagnose', () => {
  it('shows a healthy cluster in a table of at most 80 columns', () => {
    const status = diagnose([report(1), report(2, { lastApplied: 100 }), report(3)])

    const text = statusText(status, 0, columns)

    expect(`\n${text}`).toBe(`
The cluster can accept writes. Member 1 is the leader in term 5.

MEMBER  ADDRESS        STATE     TERM  LAG     DISK  SESSIONS  HEALTH
     1  10.0.0.1:5001  leader       5    0  1.5 MiB         4  ready
     2  10.0.0.2:5001  follower     5   20  1.5 MiB         4  ready
     3  10.0.0.3:5001  follower     5    0  1.5 MiB         4  ready
`)
  })

  it('says when the members belong to two clusters', () => {
    const { problems } = diagnose([report(1, { clusterId: 'b' }), report(2, { clusterId: 'a' }), report(3, { clusterId: 'a' })])

    expect(problems).toMatchObject([
      { message: 'there are 2 clusters: b at 10.0.0.1:5001, a at 10.0.0.2:5001 and 10.0.0.3:5001' },
    ])
  })

  it('does not count the address of a removed member as a silent member', () => {
    const rest = { members: members.slice(0, 2) }
    const status = diagnose([report(1, rest), report(2, rest), silent(3)])

    expect(status.members.map(({ health }) => health)).toEqual(['ready', 'ready'])
    expect(status.problems).toMatchObject([{ message: '10.0.0.3:5001 is not responding, and no member has this address' }])
  })

  it('names the members that are missing for a majority, each once', () => {
    const since = 1_000_000
    const problems = [
      { code: 'COPYCAT_NO_LEADER', message: 'no leader is known', since },
      ...missing(1, 3),
      { code: 'COPYCAT_NOT_DURABLE', message: 'storage level MEMORY does not sync', since },
    ]
    const last = report(2, { state: 'candidate', term: 7, canWrite: false, problems })
    const { leader: _leader, ...withoutLeader } = last.report!

    const status = diagnose([silent(1), { ...last, report: withoutLeader }, silent(3)])

    expect(status).toMatchObject({ canWrite: false, term: 7 })
    expect(`\n${statusText(status, since + 3 * 60_000, columns)}`).toBe(`
The cluster cannot accept writes: it needs 2 of its 3 voters, but 1 of them can
be reached.

MEMBER  ADDRESS        STATE      TERM  LAG     DISK  SESSIONS  HEALTH
     1  10.0.0.1:5001                                           unreachable
     2  10.0.0.2:5001  candidate     7    0  1.5 MiB         4  unready
     3  10.0.0.3:5001                                           unreachable

- neither this command nor the cluster can reach member 1: connection refused
  Check that it is running, and that the other members can reach it.
- neither this command nor the cluster can reach member 3: connection refused
  Check that it is running, and that the other members can reach it.
- member 2 says: storage level MEMORY does not sync (for 3 min)
  Configure its storage with a directory and level DISK.
`)
  })

  it('reports what still works when the disks are full, and lists once what several members say', () => {
    const full = {
      canWrite: false,
      isReady: true,
      problems: [{ code: 'COPYCAT_QUOTA', message: 'the disk of member 2 is nearly full', since: 0 }, ...missing(3)],
    }

    const status = diagnose([report(1, full), report(2, full), silent(3)])

    expect(status).toMatchObject({
      canWrite: false,
      summary: 'The cluster is rejecting writes that need more space. Reads and deletes still work.',
      problems: [
        { message: 'neither this command nor the cluster can reach member 3: connection refused' },
        { message: 'members 1 and 2 say: the disk of member 2 is nearly full' },
      ],
    })
  })

  it('warns when no further member may fail', () => {
    const { summary } = diagnose([report(1, { problems: missing(3) }), report(2), silent(3)])

    expect(summary).toMatch('It cannot afford to lose a member.')
  })

  it.each([1, 2])('does not call members unreachable that only it cannot reach, through a port forward to member %d', (id) => {
    const status = diagnose([1, 2, 3].map((each) => (each === id ? report(each) : silent(each))))

    expect(status.summary).toBe('The cluster can accept writes. Member 1 is the leader in term 5.')
    expect(status.members.map(({ health }) => health).sort()).toEqual(['ready', 'unknown', 'unknown'])
    expect(status.problems[1]!.message).toBe('this command cannot reach member 3, but the cluster can: connection refused')
    expect(statusText(status, 0)).not.toMatch(/remove|unreachable/)
  })

  it("takes the leader's word over a follower's, and still says what the follower misses", () => {
    const status = diagnose([report(1), report(2, { problems: missing(3) }), silent(3)])

    expect(status.members[2]!.health).toBe('unknown')
    expect(status.problems[1]!.message).toBe('member 2 says: member 3 cannot be reached: refused')
  })

  it('believes the newest term, not a leader that has been replaced', () => {
    const status = diagnose([report(1), report(2, { term: 6, state: 'leader', leader: 2 }), report(3, { term: 6, leader: 2 })])

    expect(status).toMatchObject({ canWrite: true, leader: 2, term: 6 })
  })

  it('says that the cluster cannot write while the newest term has no leader', () => {
    const between = diagnose([report(1), report(2, { term: 6, canWrite: false }), report(3, { term: 6, canWrite: false })])

    expect(between.canWrite).toBe(false)
  })

  it('lists a member once that was asked at two addresses', () => {
    const address = { host: 'localhost', port: 5001 }
    const status = diagnose([{ ...report(1), address }, report(1), report(2), report(3)])

    expect(status.members.map(({ memberId, address: where }) => [memberId, where])).toEqual(
      members.map(({ id, host }) => [id, `${host}:5001`]),
    )
  })

  it('does not miss a member that answers only at another address than its own', () => {
    const address = { host: 'localhost', port: 5001 }

    const fromOutside = diagnose([{ ...report(1), address }, silent(1), report(2), report(3)])

    expect(fromOutside.members).toHaveLength(3)
    expect(fromOutside.problems).toEqual([])
  })

  it('says that nothing answers, and how to start a cluster', () => {
    expect(diagnose([silent(1)])).toMatchObject({
      canWrite: false,
      summary: 'Nothing is responding at 10.0.0.1:5001.',
      members: [{ address: '10.0.0.1:5001', health: 'unreachable' }],
      problems: [{ message: 'connection refused', advice: expect.stringContaining('`copycat server`') }],
    })
  })

  it('does not suggest to start a cluster when one refuses the secret', () => {
    const error = new TransportError('COPYCAT_TRANSPORT_AUTHENTICATION', 'wrong secret')

    expect(diagnose([silent(1), { ...silent(2), error }]).summary).toMatch(/^No member that knows the cluster/)
  })
})
