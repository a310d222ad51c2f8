import { describe, expect, it } from 'vitest'
import {
  faultClasses,
  lastingFaultClasses,
  messageFaultClasses,
  stagedFaultClasses,
  streamFaultClasses,
} from '../../../src/simulator/faults/fault-classes.ts'
import { drawPlan } from '../../../src/simulator/faults/fault-plan.ts'
import { profileNames, type RunOptions } from '../../../src/simulator/faults/run-options.ts'
import { drawOptions } from '../../../src/simulator/profiles/swarm.ts'

const seeds = Array.from({ length: 200 }, (_, at) => at)

const runsOf = (profile: (typeof profileNames)[number]): RunOptions[] => seeds.map((seed) => drawOptions(seed, profile))

const shareWith = (fault: RunOptions['faults'][number], runs: readonly RunOptions[]): number =>
  runs.filter(({ faults }) => faults.includes(fault)).length / runs.length

function expectNear(label: string, share: number, { about, within }: { about: number; within: number }): void {
  expect(Math.abs(share - about), `${label}: ${share}`).toBeLessThan(within)
}

describe('drawPlan', () => {
  it('draws the same plan from the same options', () => {
    for (const seed of seeds) expect(drawPlan(drawOptions(seed, 'default'))).toEqual(drawPlan(drawOptions(seed, 'default')))
    expect(drawPlan(drawOptions(1, 'default'))).not.toEqual(drawPlan(drawOptions(2, 'default')))
  })

  it('does not change other faults when a class is removed', () => {
    for (const seed of seeds.slice(0, 30)) {
      const options = drawOptions(seed, 'default')
      const whole = drawPlan(options)

      for (const removed of options.faults) {
        const faults = options.faults.filter((fault) => fault !== removed)
        expect(drawPlan({ ...options, faults })).toEqual(whole.filter(({ fault }) => fault !== removed))
      }
    }
  })

  it('has each class at least once, in order, within the phase with faults', () => {
    for (const seed of seeds.slice(0, 40)) {
      const options = drawOptions(seed, 'default')
      const plan = drawPlan(options)
      expect(new Set(plan.map(({ fault }) => fault))).toEqual(new Set(options.faults))

      for (const [at, planned] of plan.entries()) {
        expect(planned.at).toBeGreaterThanOrEqual(plan[at - 1]?.at ?? options.faultFreeMillis)
        expect(planned.at).toBeLessThan(options.faultMillis)
      }
    }
  })

  it('gives each fault a duration of 20 ms to 5 s, and a strength and a target below 1,000', () => {
    const planned = seeds.slice(0, 40).flatMap((seed) => drawPlan(drawOptions(seed, 'default')))

    for (const { duration, strength, target } of planned) {
      expect(duration).toBeGreaterThanOrEqual(20)
      expect(duration).toBeLessThanOrEqual(5_000)
      expect(Math.min(strength, target)).toBeGreaterThanOrEqual(0)
      expect(Math.max(strength, target)).toBeLessThan(1_000)
    }
  })

  it('has all staged faults on request', () => {
    const plan = drawPlan({ ...drawOptions(1, 'default'), faults: stagedFaultClasses, rates: {} })

    expect(new Set(plan.map(({ fault }) => fault))).toEqual(new Set(stagedFaultClasses))
  })

  it('is empty without faults', () => {
    expect(drawPlan({ ...drawOptions(1, 'default'), faults: [] })).toEqual([])
  })
})

describe('drawOptions', () => {
  it('draws equal options from the same seed and profile, and different ones from others', () => {
    for (const profile of profileNames) {
      expect(drawOptions(5, profile)).toEqual(drawOptions(5, profile))
      expect(drawOptions(5, profile)).not.toEqual(drawOptions(6, profile))
    }
  })

  it('gives every class to about half of the runs that can have it, and permanent corruption to fewer', () => {
    const runs = runsOf('default')

    for (const fault of faultClasses) {
      const canHaveIt = ({ depth }: RunOptions): boolean =>
        depth === 'message' ? !streamFaultClasses.has(fault) : !messageFaultClasses.has(fault)
      const share = shareWith(fault, runs.filter(canHaveIt))
      const ofOtherRuns = runs.filter((run) => !canHaveIt(run)).flatMap(({ faults }) => faults)

      if (streamFaultClasses.has(fault)) expect(share).toBe(1)
      else if (lastingFaultClasses.has(fault)) expectNear(fault, share, { about: 0.3, within: 0.15 })
      else expectNear(fault, share, { about: 0.5, within: 0.15 })
      expect(ofOtherRuns).not.toContain(fault)
    }
  })

  it('draws no staged faults but updates of the library and a few unreadable logs', () => {
    const runs = runsOf('default')

    const drawn = stagedFaultClasses.filter((fault) => shareWith(fault, runs) > 0)

    expect(drawn).toEqual(['unreadableLog', 'libraryUpdate'])
    expectNear('unreadableLog', shareWith('unreadableLog', runs), { about: 1 / 16, within: 0.04 })
  })

  it.each(['default', 'resources', 'jobs'] as const)('has runs of %s at each revision, and some that switch', (profile) => {
    const kinds = runsOf(profile).map(({ library, faults }) => (faults.includes('libraryUpdate') ? 'switch' : library))

    for (const [kind, about] of Object.entries({ 1: 1 / 12, 2: 1 / 12, 3: 1 / 12, 4: 3 / 8, switch: 3 / 8 }))
      expectNear(kind, kinds.filter((one) => String(one) === kind).length / kinds.length, { about, within: about / 2 })
  })

  it.each(['sessions', 'events'] as const)('lets an operator end sessions in most runs of %s', (profile) => {
    expectNear(profile, shareWith('endSession', runsOf(profile)), { about: 0.75, within: 0.15 })
  })

  it.each(['default', 'speed', 'lite', 'stream', 'resources', 'long'] as const)('ends no sessions in runs of %s', (profile) => {
    expect(shareWith('endSession', runsOf(profile))).toBe(0)
  })

  it('gives events to all runs that test them, to none that measure speed, and to about a quarter of the others', () => {
    for (const profile of profileNames) {
      const share = runsOf(profile).filter(({ hasEvents }) => hasEvents).length / seeds.length

      if (profile === 'events') expect(share).toBe(1)
      else if (profile === 'speed') expect(share).toBe(0)
      else expectNear(profile, share, { about: 0.25, within: 0.1 })
    }
  })

  it('has more than one fault of each class per run in the short phase of an overload', () => {
    const planned = seeds.flatMap((seed) => drawPlan(drawOptions(seed, 'overload')))

    for (const fault of faultClasses) {
      const count = planned.filter((one) => one.fault === fault).length
      if (lastingFaultClasses.has(fault)) expect(count).toBe(0)
      // Each of these happens many times in a run with byte streams.
      else if (fault !== 'corruptChunk' && fault !== 'stuckWindow') expect(count / seeds.length, fault).toBeGreaterThan(1.2)
    }
  })

  it('keeps heartbeats well below the election timeout', () => {
    for (const { heartbeatInterval, electionTimeout } of runsOf('default')) {
      expect(heartbeatInterval * 3).toBeLessThanOrEqual(electionTimeout)
    }
  })

  it('has a rate for every class that it draws', () => {
    for (const { faults, rates } of runsOf('default')) {
      for (const fault of faults) expect(rates[fault]).toBeGreaterThan(0)
    }
  })

  it('heals all servers if there are fewer than three', () => {
    const small = runsOf('default').filter(({ servers }) => servers < 3)

    for (const { healing } of small) expect(healing).toBe('all')
  })
})
