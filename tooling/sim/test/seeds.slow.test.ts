import { drawOptions } from '../src/simulator/index.ts'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { Outcome } from '../src/pool/job.ts'
import { WorkerPool } from '../src/pool/worker-pool.ts'
import { readRegressions } from '../src/regressions.ts'
import { failureLine } from '../src/seeds/failure-line.ts'

const seedsOfThisTest = 60

/** Lines that repeat the runs that failed. */
function linesOf(outcomes: readonly Outcome[]): string[] {
  return outcomes.flatMap(({ job, failure }) => (failure === undefined ? [] : [failureLine(job, failure)]))
}

describe('simulated clusters', () => {
  it('break no invariant in seeds of the default profile, nor in seeds that failed before', { timeout: 900_000 }, async () => {
    const regressions = readRegressions()
    const options = [
      ...regressions.map(({ seed, profile }) => drawOptions(seed, profile)),
      ...Array.from({ length: seedsOfThisTest }, (_, at) => drawOptions(at + 1, 'default')),
    ]
    const pool = new WorkerPool({ workers: 2 })

    try {
      const outcomes = await Promise.all(options.map((drawn) => pool.run({ options: drawn })))

      expect(linesOf(outcomes)).toEqual([])
      expect(outcomes.filter(({ summary }) => (summary?.acknowledged ?? 0) > 0).length).toBe(seedsOfThisTest + regressions.length)
    } finally {
      pool.close()
    }
  })

  it('are caught if a worker stays lost, although its client gets time after a pause', { timeout: 300_000 }, async () => {
    const pool = new WorkerPool({ workers: 1 })
    onTestFinished(() => pool.close())

    // In most seeds, another invariant catches this mutant first.
    const texts: string[] = []
    const isCaught = (): boolean => texts.some((text) => text.includes('the queue does not know the worker'))
    for (let seed = 9; seed < 50 && !isCaught(); seed++) {
      const { failure } = await pool.run({ options: drawOptions(seed, 'jobs'), mutant: 'worker-not-claimed' })
      texts.push(failure?.text ?? 'no violation')
    }

    expect(isCaught(), texts.join('\n')).toBe(true)
  })

  it('are restored from backups several times, and break no invariant', { timeout: 300_000 }, async () => {
    const pool = new WorkerPool({ workers: 1 })
    try {
      const outcomes = await Promise.all([12, 15].map((seed) => pool.run({ options: drawOptions(seed, 'upgrade') })))
      expect(linesOf(outcomes)).toEqual([])
      for (const { summary } of outcomes) expect(summary?.faults['restore']).toBeGreaterThan(1)
    } finally {
      pool.close()
    }
  })
})

describe('the list of seeds that failed before', () => {
  it('names each once, and says why', () => {
    const regressions = readRegressions()

    expect(new Set(regressions.map(({ seed, profile }) => `${seed} ${profile}`)).size).toBe(regressions.length)
    for (const { seed, why } of regressions) {
      expect(Number.isSafeInteger(seed)).toBe(true)
      expect(why.length).toBeGreaterThan(20)
    }
  })
})
