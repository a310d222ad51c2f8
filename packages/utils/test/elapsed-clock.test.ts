import { expect, it } from 'vitest'
import { SystemContext } from '../src/index.ts'
import { elapsedClockOf } from '../src/internal.ts'

it('logged time follows the monotonic clock, unless the context has one that includes skipped periods', () => {
  const system = new SystemContext()
  const skipping = { monotonic: () => 5, '~elapsed': { monotonic: () => 3_605, timer: system.timer.bind(system) } }

  expect(elapsedClockOf(system)).toBe(system)
  expect(elapsedClockOf(skipping).monotonic()).toBe(3_605)
})
