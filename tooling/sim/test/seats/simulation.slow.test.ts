import { expect, it } from 'vitest'
import { simulateSeats } from './simulation.ts'

it('the seats keep their promises under faults, on servers that start from snapshots', { timeout: 300_000 }, async () => {
  expect(await simulateSeats(3)).toBeGreaterThan(0)
})
