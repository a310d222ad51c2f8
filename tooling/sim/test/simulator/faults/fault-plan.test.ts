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

function withFaults(options: RunOptions, faults: RunOptions['faults']): RunOptions {
  return { ...options, faults }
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
      for (const out of options.faults) {
        const rest = drawPlan(
          withFaults(
            options,
            options.faults.filter((fault) => fault !== out),
          ),
        )
        expect(rest).toEqual(whole.filter(({ fault }) => fault !== out))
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
        expect(planned.duration).toBeGreaterThanOrEqual(20)
        expect(planned.duration).toBeLessThanOrEqual(5_000)
        expect([planned.strength, planned.target].every((value) => value >= 0 && value < 1_000)).toBe(true)
      }
    }
  })

  it('is empty without faults', () => {
    expect(drawPlan(withFaults(drawOptions(1, 'default'), []))).toEqual([])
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
    const drawn = seeds.map((seed) => drawOptions(seed, 'default'))
    for (const fault of faultClasses) {
      const possible = drawn.filter(({ depth }) =>
        depth === 'message' ? !streamFaultClasses.has(fault) : !messageFaultClasses.has(fault),
      )
      const having = possible.filter(({ faults }) => faults.includes(fault)).length / possible.length
      if (streamFaultClasses.has(fault)) expect(having).toBe(1)
      else if (lastingFaultClasses.has(fault)) expect(Math.abs(having - 0.3), `${fault}: ${having}`).toBeLessThan(0.15)
      else expect(Math.abs(having - 0.5), `${fault}: ${having}`).toBeLessThan(0.15)
      expect(drawn.filter((options) => !possible.includes(options)).every(({ faults }) => !faults.includes(fault))).toBe(true)
    }
  })

  it('draws no staged faults but a few unreadable logs, and a plan has all of them on request', () => {
    const drawn = seeds.map((seed) => drawOptions(seed, 'default').faults)
    for (const staged of stagedFaultClasses) {
      const having = drawn.filter((faults) => faults.includes(staged)).length / drawn.length
      if (staged === 'unreadableLog') expect(Math.abs(having - 1 / 16)).toBeLessThan(0.04)
      else expect(having).toBe(0)
    }

    const plan = drawPlan({ ...drawOptions(1, 'default'), faults: stagedFaultClasses, rates: {} })
    expect(new Set(plan.map(({ fault }) => fault))).toEqual(new Set(stagedFaultClasses))
  })

  it('lets an operator end sessions in most runs that test sessions, without changing their other options', () => {
    for (const profile of ['sessions', 'events'] as const) {
      const drawn = seeds.map((seed) => drawOptions(seed, profile))
      const having = drawn.filter(({ faults }) => faults.includes('endSession')).length / drawn.length
      expect(Math.abs(having - 0.75), `${profile}: ${having}`).toBeLessThan(0.15)
    }
    for (const profile of ['default', 'speed', 'lite', 'stream', 'resources', 'long'] as const) {
      for (const seed of seeds) expect(drawOptions(seed, profile).faults).not.toContain('endSession')
    }
  })

  it('gives events to about a quarter of the other runs, and to none that measure speed', () => {
    for (const profile of profileNames) {
      const having = seeds.filter((seed) => drawOptions(seed, profile).hasEvents).length / seeds.length
      if (profile === 'events' || profile === 'speed') expect(having).toBe(profile === 'events' ? 1 : 0)
      else expect(Math.abs(having - 0.25), `${profile}: ${having}`).toBeLessThan(0.1)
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

  it('keeps heartbeats well below the election timeout, and has a rate for every class', () => {
    for (const seed of seeds) {
      const { heartbeatInterval, electionTimeout, faults, rates, servers, healing } = drawOptions(seed, 'default')
      expect(heartbeatInterval * 3).toBeLessThanOrEqual(electionTimeout)
      for (const fault of faults) expect(rates[fault]).toBeGreaterThan(0)
      if (servers < 3) expect(healing).toBe('all')
    }
  })
})
