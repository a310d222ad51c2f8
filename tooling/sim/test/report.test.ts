import { drawOptions } from '../src/simulator/index.ts'
import { describe, expect, it } from 'vitest'
import { coveragePoints } from '../src/coverage-points.ts'
import { formatComparisons, isAsItMustBe } from '../src/determinism/report.ts'
import type { Outcome } from '../src/pool/job.ts'
import { formatMutants, shortcomings } from '../src/mutation/report.ts'
import { mutants } from '../mutants/index.ts'
import { clusterHoursPerCpuMinute, formatTotals } from '../src/seeds/report.ts'
import { Tally } from '../src/seeds/tally.ts'
import { totals } from './totals.ts'

const options = drawOptions(7, 'default')

const failed: Outcome = {
  job: { options },
  failure: { invariant: 'exactly-once', text: 'exactly-once at 72.132 ms: applied twice\nat 2951', at: 72.132 },
}

describe('formatTotals', () => {
  it('shows speed, operations, leader changes, faults and coverage', () => {
    const lines = formatTotals(totals(), 'default')

    const [speed, operations, leaderChanges] = lines
    expect(speed).toBe(
      '2,000 seeds of profile default: 50.00 cluster-hours in 25.00 CPU-minutes, 2.00 cluster-hours per CPU-minute',
    )
    expect(operations).toBe(
      'operations: 900,000 (90.0 %) acknowledged, 50,000 (5.0 %) failed, 50,000 (5.0 %) unknown; '
        + '5.0 acknowledged per virtual second',
    )
    expect(leaderChanges).toBe('leader changes: median 8, least 1, most 90; events: 1,234,567')

    expect(lines.slice(4, 7)).toEqual([
      'faults  happened  enabled in seeds',
      'loss     123,456               900',
      'kill       2,000             1,001',
    ])
    expect(lines).toContain(`coverage points: ${coveragePoints.length} of ${coveragePoints.length} hit`)
    expect(lines.at(-1)).toBe('no violation')
  })

  it('lists the branches that were not reached', () => {
    const [first, second, ...reached] = coveragePoints
    const coverage = new Map(reached.map((point) => [point, 1]))

    const lines = formatTotals(totals({ coverage }), 'default')

    expect(lines).toContain(`  not hit: ${first!}`)
    expect(lines).toContain(`  not hit: ${second!}`)
  })

  it('shows a line for each failed seed, with the command that repeats it', () => {
    const endless: Outcome = {
      job: { options: drawOptions(9, 'speed'), mutant: 'quorum-too-small' },
      failure: { invariant: 'no-end', text: 'did not end within 120 s' },
    }

    const lines = formatTotals(totals({ failures: [failed, endless] }), 'default')

    expect(lines.slice(-3)).toEqual([
      'failed: 2',
      '  pnpm sim --seed 7 --profile default   exactly-once at 72.132 ms: applied twice',
      '  pnpm sim --seed 9 --profile speed --mutant quorum-too-small   no-end: did not end within 120 s',
    ])
  })

  it('shows speed 0 when no time was spent', () => {
    expect(clusterHoursPerCpuMinute({ millis: 1, cpuMicros: 0 })).toBe(0)
  })
})

describe('Tally', () => {
  const summary = {
    hashes: ['1-a'],
    events: 10,
    millis: 90_000,
    cpuMicros: 4_000,
    acknowledged: 5,
    failed: 1,
    unknown: 2,
    leaderChanges: 4,
    faults: { kill: 3 },
    coverage: ['a.b'],
  }

  it('adds up runs, and counts a class of faults only in runs that had it', () => {
    const tally = new Tally()

    tally.add({ job: { options: { ...options, faults: ['kill', 'loss'] } }, summary })
    tally.add({ job: { options: { ...options, faults: ['kill'] } }, summary: { ...summary, leaderChanges: 8, faults: {} } })

    expect(tally.totals()).toMatchObject({
      seeds: 2,
      millis: 180_000,
      events: 20,
      acknowledged: 10,
      failed: 2,
      unknown: 4,
      leaderChanges: { least: 4, median: 4, most: 8 },
      failures: [],
      faults: new Map([
        ['kill', { happened: 3, enabled: 2 }],
        ['loss', { happened: 0, enabled: 1 }],
      ]),
      coverage: new Map([['a.b', 2]]),
    })
  })

  it('counts the coverage of an extra run, but not its operations', () => {
    const tally = new Tally()

    tally.addExtra({ job: { options: drawOptions(1, 'expiry') }, summary })

    expect(tally.totals()).toMatchObject({
      seeds: 0,
      acknowledged: 0,
      extraRuns: new Map([['expiry', 1]]),
      coverage: new Map([['a.b', 1]]),
    })
  })

  it('keeps failed runs in the order of their seeds, also those without a summary', () => {
    const tally = new Tally()

    tally.add(failed)
    tally.add({ ...failed, job: { options: drawOptions(3, 'default') } })

    expect(tally.totals().failures.map(({ job }) => job.options.seed)).toEqual([3, 7])
    expect(tally.totals().seeds).toBe(2)
  })
})

describe('formatMutants', () => {
  const [one, other] = mutants
  const caught = { mutant: one!, seeds: 3, invariant: 'durable-vote', otherwise: new Map([['assertion', 2]]), millis: 1_500 }
  const escaped = { mutant: other!, seeds: 300, invariant: undefined, otherwise: new Map<string, number>(), millis: 90_000 }

  it('shows seeds, invariant and time of each mutant, and the shortcomings', () => {
    const result = { hunts: [caught, escaped], clean: [{ job: { options } }, failed], millis: 120_000 }

    expect(formatMutants(result)).toEqual([
      'mutant               seeds     caught by  seconds  other failures before',
      'vote-before-durable      3  durable-vote      1.5          assertion × 2',
      'second-vote-in-term    300        NOBODY     90.0',
      '',
      '1 of 2 caught; seeds until caught: median 3, most 300',
      '2 runs of the same seeds without a bug: 1 failed',
      '  seed 7: exactly-once at 72.132 ms: applied twice',
      '2.0 minutes in all',
    ])
    expect(shortcomings(result)).toEqual(['second-vote-in-term is not caught in 300 seeds', '1 runs without a bug failed'])
  })

  it('finds no shortcoming when all mutants are caught soon and no control run fails', () => {
    expect(shortcomings({ hunts: [caught], clean: [{ job: { options } }], millis: 1 })).toEqual([])
  })

  it('finds a shortcoming when the median mutant takes more than 50 seeds', () => {
    expect(shortcomings({ hunts: [{ ...caught, seeds: 51 }], clean: [], millis: 1 })).toEqual([expect.stringContaining('median')])
  })
})

describe('formatComparisons', () => {
  it.each([
    { seeds: 8, differing: [], mustDiffer: false, verdict: 'ok' },
    { seeds: 8, differing: [4, 5], mustDiffer: false, verdict: 'WRONG: 4, 5' },
    { seeds: 8, differing: [1], mustDiffer: true, verdict: 'WRONG: all must differ' },
    { seeds: 1, differing: [1], mustDiffer: true, verdict: 'ok' },
  ])('says $verdict if $differing of $seeds seeds differ, with mustDiffer $mustDiffer', ({ verdict, ...counts }) => {
    const comparison = { way: 'another process', ...counts }
    const neighbor = { way: 'Node.js 26', seeds: 8, differing: [], mustDiffer: false }

    const lines = formatComparisons([comparison, neighbor])

    const lastColumn = lines.map((line) => line.split(/ {2,}/).at(-1))
    expect(lastColumn).toEqual(['differ', verdict, 'ok'])
    expect(isAsItMustBe(comparison)).toBe(verdict === 'ok')
  })
})
