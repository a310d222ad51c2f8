import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { afterStep, passedIn, type Timelines } from '../src/timelines.ts'

it('a return to a timeline that was left counts no more than the time that has passed', async () => {
  const stepsBack = fc.array(fc.integer({ min: 1, max: 1e9 }), { minLength: 1, maxLength: 20 })
  const property = fc.property(stepsBack, fc.nat(), fc.nat(1e9), (steps, target, off) => {
    const timelines = steps.reduce<Timelines>((before, step) => afterStep(-step, before), [])
    const lead = steps.slice(target % steps.length).reduce((sum, step) => sum + step)

    expect(timelines.length).toBeLessThanOrEqual(8)
    if (steps.length <= 8) expect(passedIn(lead + off, timelines)).toBeLessThanOrEqual(off)
  })

  await fc.assert(property, { seed: 1 })
})

it('many small corrections do not push out a large one', () => {
  const steps = [-50_000_000, ...Array.from({ length: 100 }, () => -2_000)]
  const timelines = steps.reduce<Timelines>((before, step) => afterStep(step, before), [])

  expect(passedIn(50_200_000, timelines)).toBe(0)
})

it.each([
  { behind: 14, step: 1, passed: 0 },
  { behind: 14, step: 6, passed: 0 },
  { behind: 14, step: 15, passed: 1 },
  { behind: 8_760, step: 2_000, passed: 0 },
  { behind: 8_760, step: 60, passed: 60 },
])('after $behind hours back, $passed of $step hours forward have passed', ({ behind, step, passed }) => {
  const hour = 3_600_000

  expect(passedIn(step * hour, afterStep(-behind * hour, []))).toBe(passed * hour)
})
