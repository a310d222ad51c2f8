import { expect, it } from 'vitest'
import { ascending, middle } from '../src/median.ts'

it('the median of an even number of values favours neither side', () => {
  expect(middle(ascending([10, 9, 1, 2]))).toBe(5.5)
  expect(middle(ascending([10, 9, 1]))).toBe(9)
})
