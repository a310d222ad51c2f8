import { expect, it } from 'vitest'
import { simulateSeats } from './simulation.ts'

it('the seats keep their promises in 50 seeds with snapshots', { timeout: 3_600_000 }, async () => {
  expect(await simulateSeats(50)).toBeGreaterThan(50)
})
