import { expect, it } from 'vitest'
import { equalLimit } from '../../src/quotas/spare-memory.ts'

it.each([
  { sizes: [900, 10, 500], total: 410, limit: 200 },
  { sizes: [900, 10, 500], total: 1_110, limit: 600 },
  { sizes: [900, 10, 500], total: 0, limit: 0 },
  { sizes: [900, 10, 500], total: 1_410, limit: Infinity },
])('the largest resources give up their spare memory first (room for $total bytes)', ({ sizes, total, limit }) => {
  expect(equalLimit(sizes, total)).toBe(limit)
})
