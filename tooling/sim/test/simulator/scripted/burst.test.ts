// @module-tag heavy
import { describe, expect, it } from 'vitest'
import { simulateBurst } from './burst.ts'

describe('10,000 messages that are published in one turn of the event loop', () => {
  it.each([1, 2])('cost the leader nothing (seed %i)', async (seed) => {
    const { result, received } = await simulateBurst(seed)

    expect(result.violation).toBeUndefined()
    expect(received).toBe(10_000)
    expect(result.leaderChanges).toBe(1)
  })
})
