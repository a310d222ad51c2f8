import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { AdminClient, type MemberReportResult } from '@copycat/client'
import type { ClusterMember, MemberReport } from '@copycat/protocol'
import { TransportError } from '@copycat/transport'
import { TimeoutError } from '@copycat/utils'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { type ClusterStatus, diagnose } from '../src/diagnosis.ts'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'

const noLeader = { code: 'COPYCAT_NO_LEADER', message: 'no leader is known', since: 0 }
const leaderless = { isLive: true, isReady: false, canWrite: false, problems: [noLeader] }
const starting = { ...leaderless, problems: [{ code: 'COPYCAT_STARTING', message: 'not joined yet', since: 0 }] }

/** What a member reports in each situation, apart from the defaults of {@link reportsOf}. */
const situations = {
  intact: { clusterId: 'a', state: 'preCandidate', term: 5, lastIndex: 120 },
  leading: { clusterId: 'a', state: 'leader', term: 5, lastIndex: 120, health: { ...leaderless, canWrite: true, problems: [] } },
  /** It has lost or quarantined its files, but knows its cluster. */
  empty: { clusterId: 'a', state: 'follower' },
  /** It has no data, and has found no cluster. */
  waiting: { state: 'starting', health: starting },
  loading: { state: 'starting', term: 5, health: starting },
  failed: { state: 'failed', health: { ...leaderless, isLive: false, problems: [] } },
  /** A member of a new cluster that is asking for votes. */
  campaigning: { clusterId: 'a', state: 'preCandidate' },
  /** A member of a new cluster that has voted. */
  voted: { clusterId: 'a', state: 'follower', term: 1 },
  foreign: { clusterId: 'b', state: 'preCandidate', term: 5, lastIndex: 120 },
} satisfies Record<string, Partial<MemberReport>>

type Situation = keyof typeof situations | 'stopped'

interface Shape {
  /** How many of the members, from the first, are voters. The default is all. */
  readonly voters?: number
  /** With how many members the cluster started. A member without a log knows only those. */
  readonly initial?: number
}

/** The answers of members 1, 2 and so on, which are in these situations. */
function reportsOf(
  cluster: readonly Situation[],
  { voters = cluster.length, initial = voters }: Shape = {},
): MemberReportResult[] {
  const current = cluster.map((_, index): ClusterMember => {
    const id = index + 1
    return { id, host: `10.0.0.${id}`, port: 5001, type: id <= voters ? 'voter' : 'learner' }
  })

  const membersKnownBy = ({ state, lastIndex = 0 }: Partial<MemberReport>): ClusterMember[] => {
    if (state === 'starting' || state === 'failed') return current.map((member) => ({ ...member, type: 'voter' }))
    return lastIndex === 0 ? current.slice(0, initial) : current
  }

  return current.map(({ id, host, port }) => {
    const address = { host, port }
    const situation = cluster[id - 1]!
    if (situation === 'stopped') return { address, error: new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', 'refused') }

    const defaults = { term: 0, lastIndex: 0, commitIndex: 0, lastApplied: 0, bytesOnDisk: 0, sessions: 0, health: leaderless }
    const own: Partial<MemberReport> = situations[situation]
    return { address, report: { ...defaults, memberId: id, members: membersKnownBy(own), ...own } as MemberReport }
  })
}

describe('voters without data', () => {
  it.each<[string, Situation[], Shape, string]>([
    ['two of three', ['intact', 'empty', 'empty'], {}, '2 and 3'],
    ['all three', ['empty', 'empty', 'empty'], {}, '1, 2 and 3'],
    ['two of three, while the third is stopped', ['stopped', 'empty', 'empty'], {}, '2 and 3'],
    ['two of three, while the third has failed', ['failed', 'empty', 'empty'], {}, '2 and 3'],
    ['two of four', ['intact', 'intact', 'empty', 'empty'], {}, '3 and 4'],
    ['three of five', ['intact', 'stopped', 'empty', 'empty', 'empty'], {}, '3, 4 and 5'],
    ['two of three, beside two intact learners', ['intact', 'empty', 'empty', 'intact', 'intact'], { voters: 3 }, '2 and 3'],
    ['two that were added to a single member', ['intact', 'empty', 'empty'], { initial: 1 }, '2 and 3'],
    ['all three of a cluster that started with one', ['empty', 'empty', 'empty'], { initial: 1 }, '1, 2 and 3'],
  ])('are named if they are %s', (_name, cluster, shape, ids) => {
    const { problems } = diagnose(reportsOf(cluster, shape))

    expect(problems[0]).toMatchObject({
      message: expect.stringContaining(`members ${ids} have no data`),
      advice: expect.stringContaining('"Lost majority"'),
    })
    expect(JSON.stringify(problems)).not.toContain('reach each other')
  })

  it.each<[string, Situation[], Shape]>([
    ['one disk of three is lost', ['leading', 'intact', 'empty'], {}],
    ['one disk of three is lost during an election', ['intact', 'intact', 'empty'], {}],
    ['one disk of two is lost', ['intact', 'empty'], {}],
    ['one of three is empty and one is stopped', ['intact', 'empty', 'stopped'], {}],
    ['one of three is empty and one is loading', ['intact', 'empty', 'loading'], {}],
    ['one of three is empty and one has failed', ['intact', 'empty', 'failed'], {}],
    ['two of five are empty and one is stopped', ['intact', 'intact', 'stopped', 'empty', 'empty'], {}],
    ['a voter and two learners are empty', ['intact', 'stopped', 'empty', 'empty', 'empty'], { voters: 3 }],
    ['the loading voters take learners for voters', ['loading', 'loading', 'empty', 'empty', 'empty'], { voters: 3 }],
    ['the empty members do not know that the cluster grew', ['empty', 'empty', 'stopped', 'stopped', 'stopped'], { initial: 3 }],
    ['the members that were added later are loading', ['empty', 'empty', 'loading', 'loading', 'loading'], { initial: 3 }],
    ['a new cluster is waiting for its third member', ['waiting', 'waiting', 'stopped'], {}],
    ['no member has found a cluster', ['waiting', 'waiting', 'waiting'], {}],
    ['a new cluster cannot finish its first election', ['campaigning', 'campaigning', 'empty'], {}],
    ['a new cluster has just voted', ['voted', 'voted', 'empty'], {}],
    ['the addresses belong to two clusters', ['foreign', 'empty', 'empty'], {}],
    ['a leader can still write', ['leading', 'empty', 'empty'], {}],
  ])('are no reason for a recovery if %s', (_name, cluster, shape) => {
    const status = diagnose(reportsOf(cluster, shape))

    expect(JSON.stringify(status)).not.toMatch(/Lost majority|no data/)
  })
})

describe('a majority that is lost to one empty and one missing voter', () => {
  it.each<Situation>(['stopped', 'failed'])('is named with its remedy if that one has %s', (third) => {
    const asked = reportsOf(['intact', 'empty', third])
    const missing = { code: 'COPYCAT_MEMBER_MISSING', message: 'member 3 cannot be reached', since: 0, memberId: 3 }
    for (const { report } of asked.slice(0, 2))
      Object.assign(report!, { health: { ...leaderless, problems: [noLeader, missing] } })

    const { summary, problems } = diagnose(asked)

    expect(summary).toMatch(/lost its majority.* needs 2 of its 3 voters, but has 1/)
    expect(problems[0]).toMatchObject({
      message: 'member 3 is down, and member 2 is empty and cannot vote',
      advice: expect.stringContaining('Restart member 3'),
    })
  })

  it.each<Situation>(['intact', 'loading'])('is not claimed if the third is %s', (third) => {
    expect(diagnose(reportsOf(['intact', 'empty', third])).summary).not.toContain('majority')
  })
})

/** Skips the pause of `copycat status`, but not the timers that have options. @returns the milliseconds of each skipped pause. */
function skipPauses(): number[] {
  const pauses: number[] = []
  const sleep = timers.setTimeout

  const spy = vi.spyOn(timers, 'setTimeout').mockImplementation(async (millis, value, options) => {
    if (options !== undefined) return sleep(millis, value, options)

    pauses.push(millis!)
    return value
  })
  syncBuiltinESMExports()

  onTestFinished(() => {
    spy.mockRestore()
    syncBuiltinESMExports()
  })
  return pauses
}

describe('copycat status', () => {
  /** Runs the command against members that answer with one list of situations after the other. */
  async function statusOf(answers: readonly Situation[][], env: Record<string, string> = {}) {
    const reports = vi.spyOn(AdminClient.prototype, 'reports')
    onTestFinished(() => reports.mockRestore())
    for (const answer of answers) reports.mockResolvedValueOnce(reportsOf(answer))
    const pauses = skipPauses()

    const terminal = new FakeTerminal({ COPYCAT_MEMBERS: '127.0.0.1:5001', ...env })
    const exitCode = await runCli(['status', '--json'], terminal)
    const { problems } = JSON.parse(terminal.output) as ClusterStatus
    return { exitCode, problems, pauses }
  }

  const allEmpty: Situation[] = ['empty', 'empty', 'empty']

  it('points to "Lost majority" if the members still have no data when it asks again', async () => {
    expect(await statusOf([allEmpty, allEmpty])).toMatchObject({
      exitCode: ExitCode.failed,
      problems: [{ code: 'COPYCAT_NO_LEADER', advice: expect.stringContaining('"Lost majority"') }],
    })
  })

  it('gives a new cluster two election timeouts and a second to begin its first election', async () => {
    const result = await statusOf([allEmpty, ['leading', 'voted', 'voted']], { COPYCAT_ELECTION_TIMEOUT: '3000' })

    expect(result).toMatchObject({ exitCode: ExitCode.done, pauses: [7_000] })
    expect(JSON.stringify(result.problems)).not.toContain('Lost majority')
  })

  it('does not pause in other outages', async () => {
    expect(await statusOf([['intact', 'empty', 'stopped']])).toMatchObject({ pauses: [] })
  })
})

describe('the commands that read what one member knows', () => {
  /** The members answer that there is nothing, as those of 0.12.0 do if they have no data. */
  async function runWithoutLeader(asked: MemberReportResult[], command: string) {
    vi.spyOn(AdminClient.prototype, 'reports').mockResolvedValue(asked)
    vi.spyOn(AdminClient.prototype, 'resources').mockResolvedValue([])
    vi.spyOn(AdminClient.prototype, 'confirmLeader').mockRejectedValue(new TimeoutError('no leader'))
    onTestFinished(() => void vi.restoreAllMocks())

    const terminal = new FakeTerminal({ COPYCAT_MEMBERS: '127.0.0.1:5001' })
    const exitCode = await runCli(command.split(' '), terminal)
    return { exitCode, output: terminal.output, errors: terminal.errors.replaceAll(/\s+/g, ' ') }
  }

  it.each(['resources list', 'resources show /mails', 'resources top', 'clients', 'limits'])(
    '`%s` says that the majority is lost, and prints no result',
    async (command) => {
      expect(await runWithoutLeader(reportsOf(['intact', 'empty', 'empty']), command)).toEqual({
        exitCode: ExitCode.failed,
        output: '',
        errors: expect.stringMatching(/The majority is lost: members 2 and 3 have no data.*"Lost majority"/),
      })
    },
  )

  it('`members list` says that the cluster cannot write', async () => {
    const { errors } = await runWithoutLeader(reportsOf(['intact', 'empty', 'empty']), 'members list')

    expect(errors).toMatch(/cannot .*write.*copycat status/i)
  })

  it('a command that gets no answer says first that the majority is lost', async () => {
    vi.spyOn(AdminClient.prototype, 'sessions').mockRejectedValue(new TimeoutError('no response'))

    const { errors } = await runWithoutLeader(reportsOf(['intact', 'empty', 'empty']), 'sessions list')

    expect(errors).toMatch(/^The majority is lost: members 2 and 3 have no data/)
  })

  it('warn and fail if a member has its data, but no leader', async () => {
    const [first, ...others] = reportsOf(['intact', 'stopped', 'stopped'])
    const asked = [{ ...first!, report: { ...first!.report!, lastApplied: 120 } }, ...others]

    expect(await runWithoutLeader(asked, 'resources list')).toEqual({
      exitCode: ExitCode.failed,
      output: expect.stringContaining('0 resources'),
      errors: expect.stringContaining('may be out of date or incomplete'),
    })
  })
})
