import { expect, it } from 'vitest'
import { checkedRetention } from '../src/retention.ts'

it.each([
  [0.1, 1],
  [1_000.5, 1_001],
  [1.1 * 3_600_000, 3_960_001],
])('a ttl of %d is rounded up to %d', (ttl, rounded) => {
  expect(checkedRetention({}, { ttl })).toEqual({ ttl: rounded, isEphemeral: false })
  expect(checkedRetention({ ttl }, { persistence: 'EPHEMERAL' })).toEqual({ ttl: rounded, isEphemeral: true })
})

it.each([0, -0.5, Number.NaN, 2 ** 51 + 0.5])('a ttl of %d is refused', (ttl) => {
  expect(() => checkedRetention({}, { ttl })).toThrow('option ttl must be')
})
