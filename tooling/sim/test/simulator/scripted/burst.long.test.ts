import { expect, it } from 'vitest'
import { simulateBurst } from './burst.ts'

it('10,000 messages that are published in one turn of the event loop cost no leader its term, in 200 runs', async () => {
  let leaderChanges = 0

  for (let seed = 1; seed <= 200; seed++) {
    const { result, received } = await simulateBurst(seed)
    expect(result.violation, `seed ${seed}`).toBeUndefined()
    expect(received, `seed ${seed}`).toBe(10_000)

    // The first leader is no change.
    leaderChanges += result.leaderChanges - 1
  }

  expect(leaderChanges).toBe(0)
}, 3_600_000)
