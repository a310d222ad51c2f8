import { expect, it } from 'vitest'
import { backoffDelay } from '../../src/flow/index.ts'

it('grows by its factor up to the longest delay, also after very many failures', () => {
  expect([0, 1, 2, 3, 5_000].map((failures) => backoffDelay(failures, 100, 500))).toEqual([100, 200, 400, 500, 500])
  expect(backoffDelay(2, 100, 500, 1.5)).toBe(225)
})
