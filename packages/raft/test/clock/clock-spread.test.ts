import { type Context, silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ClockSpread } from '../../src/clock/clock-spread.ts'
import { Cluster, memoryDisks } from '../cluster.ts'

const hour = 3_600_000
const away = undefined

/** For so many seconds, the clocks of members 1, 2 and so on are wrong by these milliseconds. */
type Phase = readonly [seconds: number, errors: readonly (number | undefined)[]]

/** The seconds at which a leader warns. */
function warningTimes(phases: readonly Phase[]): number[] {
  const times: number[] = []
  let second = 0
  const spread = new ClockSpread(150, () => void times.push(second))

  for (const [seconds, errors] of phases) {
    const clocks = new Map(errors.map((error, index) => [index + 1, error]))
    for (const end = second + seconds; second < end; second++) spread.check(clocks, 1_000 * second)
  }
  return times
}

const right: Phase = [100, [0, 0, 0]]
const wrong: Phase = [100, [0, 0, -hour]]
const withoutThird: Phase = [100, [0, 0, away]]

describe('ClockSpread', () => {
  it.each<[string, Phase[], number[]]>([
    ['warns once, after a minute', [wrong, wrong], [60]],
    ['warns of a spread of exactly a minute', [[100, [0, 30_000, -30_000]]], [60]],
    ['ignores a smaller spread', [[100, [0, 0, 59_999]]], []],
    ['ignores a shorter disagreement, even if it recurs', [[59, [0, 0, hour]], right, [59, [0, 0, hour]]], []],
    ['warns again after the clocks have agreed', [wrong, right, wrong], [60, 260]],
    ['does not warn again if the spread only dips below the limit', [wrong, [100, [0, 0, 59_000]], wrong], [60]],
    ['does not warn again if the wrong clock was only away', [wrong, withoutThird, wrong], [60]],
    ['warns of another clock while the first wrong one is away', [wrong, withoutThird, [100, [0, hour, away]]], [60, 260]],
    ['keeps counting while a reading is late', [[20, [0, 0, hour]], [10, [0, 0, away]], wrong], [60]],
    ['forgets the clock of a member that left before all were set', [right, [100, [hour, hour, away]]], []],
    [
      'forgets the clock of a voter that was removed',
      [
        [50, [0, 0, hour]],
        [100, [0, 0]],
      ],
      [],
    ],
    ['is silent if no clock is known', [[100, [away, away, away]]], []],
  ])('%s', (_, phases, expected) => {
    expect(warningTimes(phases)).toEqual(expected)
  })
})

describe('the leader', { tags: 'heavy' }, () => {
  /** Three members, of which the third has a clock that is an hour slow. */
  async function openCluster(heartbeatInterval: number) {
    const cluster = new Cluster(memoryDisks(3), undefined, {
      heartbeatInterval,
      electionTimeout: 4 * heartbeatInterval,
      openTimeout: 120_000,
    })
    onTestFinished(() => cluster.close())

    const warnings: string[] = []
    const logger = { ...silentLogger, warn: (line: string) => void warnings.push(line) }
    const real = cluster.time.context
    const slow = Object.assign(Object.create(real) as Context, { wall: () => real.wall() - hour })
    await Promise.all([1, 2, 3].map((id) => cluster.open(id, { logger, context: id === 3 ? slow : real })))

    return { cluster, clockWarnings: () => warnings.filter((line) => line.includes('apart')) }
  }

  it.each([150, 5_000])('names the members and their clocks, with a heartbeat every %i ms', async (heartbeatInterval) => {
    const { cluster, clockWarnings } = await openCluster(heartbeatInterval)

    await cluster.time.sleep(180_000)

    const expected = /clocks are 3600 s apart: member 1 has \S+Z, member 2 has \S+Z, member 3 has \S+Z\./
    expect(clockWarnings()).toEqual([expect.stringMatching(expected)])
  })

  it('warns again in a later term, because it has not seen the clocks in between', async () => {
    const { cluster, clockWarnings } = await openCluster(150)
    const first = await cluster.leader()
    const second = cluster.allServers.find((server) => server !== first)!
    await cluster.time.sleep(70_000)

    await first.cluster.transferLeadership(second.memberId)
    await cluster.time.sleep(5_000)
    await second.cluster.transferLeadership(first.memberId)
    await cluster.time.sleep(70_000)

    expect(clockWarnings()).toHaveLength(2)
  })
})
