import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { drawPlan, type PlannedFault } from '../src/simulator/index.ts'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import type { Job, Outcome } from '../src/pool/job.ts'
import { WorkerPool } from '../src/pool/worker-pool.ts'
import { mutantOptions } from '../src/mutation/mutant-options.ts'
import { readCase, writeCase } from '../src/shrink/case-file.ts'
import { formatShrunk } from '../src/shrink/report.ts'
import { type Case, shrink } from '../src/shrink/shrink-case.ts'

const options = mutantOptions(1, [])
const original: Case = { options, plan: drawPlan(options) }
const budget = { runs: 300, millis: 60_000 }

/** A run that breaks `stable-commits` when it has these faults, at the time of the last of them; whatever else it has. */
function breaksBy(needed: readonly PlannedFault[]): (job: Job) => Promise<Outcome> {
  const at = Math.max(...needed.map((fault) => fault.at))
  return async (job) => {
    const isBroken = needed.every((fault) => job.plan!.includes(fault)) && job.options.servers >= 3
    return isBroken
      ? { job, failure: { invariant: 'stable-commits', text: `stable-commits at ${at} ms: fell`, at } }
      : { job, failure: { invariant: 'eventual-leader', text: 'eventual-leader: nobody leads', at } }
  }
}

describe('shrink', () => {
  const needed = [original.plan[3]!, original.plan[Math.floor(original.plan.length / 2)]!]
  const run = breaksBy(needed)

  it('keeps the necessary faults, and as little else as possible', async () => {
    const { failure } = await run(original)

    const shrunk = await shrink(original, failure!, budget, run)

    expect(shrunk).toMatchObject({ failure, isUnfinished: false })
    expect(shrunk.case.plan).toEqual(needed)
    expect(shrunk.case.options).toMatchObject({
      seed: options.seed,
      servers: 3,
      clients: 1,
      loops: 1,
      faultMillis: failure!.at! + 1,
    })
    expect(new Set(shrunk.case.options.faults)).toEqual(new Set(needed.map(({ fault }) => fault)))
  })

  it('does not accept another failure as the same', async () => {
    const shrunk = await shrink(original, { invariant: 'linearizability', text: 'linearizability: stale', at: 5 }, budget, run)

    expect(shrunk.case).toEqual(original)
  })

  it('returns its best result when it has no runs left', async () => {
    const { failure } = await run(original)

    const shrunk = await shrink(original, failure!, { ...budget, runs: 4 }, run)

    expect(shrunk).toMatchObject({ runs: 4, isUnfinished: true })
    expect(shrunk.case.plan).toEqual(expect.arrayContaining(needed))
  })

  it('shows the options that differ and the faults that are left', async () => {
    const { failure } = await run(original)
    const shrunk = await shrink(original, failure!, budget, run)

    const lines = formatShrunk(original, shrunk)

    expect(lines[1]).toMatch(new RegExp(`^2 of ${original.plan.length} faults are left after \\d+ runs$`))
    expect(lines).toContainEqual(expect.stringMatching(/^loops +2 +1$/))
    expect(lines).not.toContainEqual(expect.stringMatching(/^electionTimeout/))

    const listedFaults = lines.slice(-needed.length).map((line) => line.split(' ')[0])
    expect(listedFaults).toEqual(needed.map(({ fault }) => fault))
  })

  it(
    'finds that a majority with one server too few fails with few faults or none',
    { tags: 'heavy', timeout: 60_000 },
    async () => {
      const broken = { ...original, mutant: 'quorum-too-small' }
      const pool = new WorkerPool({ workers: 1 })
      onTestFinished(() => pool.close())

      const { failure } = await pool.run(broken)
      expect(failure).toBeDefined()

      const shrunk = await shrink(broken, failure!, { runs: 25, millis: 30_000 }, (job) => pool.run(job))
      expect(shrunk.failure.invariant).toBe(failure!.invariant)
      expect(shrunk.case.plan.length).toBeLessThanOrEqual(3)

      const repeated = await pool.run(shrunk.case)
      expect(repeated.failure).toEqual(shrunk.failure)
    },
  )
})

describe('case files', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'copycat-case-'))
  const file = path.join(folder, 'case.json')

  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  it('contain a case, together with other data', () => {
    writeCase(file, { ...original, mutant: 'quorum-too-small' }, { failure: 'stable-commits' })

    expect(readCase(file)).toEqual({ ...original, mutant: 'quorum-too-small' })
  })

  it.each([
    { what: 'no plan', text: { options } },
    { what: 'no options', text: { plan: [] } },
    { what: 'an unknown fault', text: { options, plan: [{ fault: 'flood' }] } },
  ])('are refused with $what', ({ text }) => {
    writeCase(file, text as unknown as Case, {})

    expect(() => readCase(file)).toThrow(file)
  })
})
