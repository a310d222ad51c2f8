import { expect, it } from 'vitest'
import { maxWarmUpFigures, warmUp } from '../src/warm-up.ts'

it.each([
  { name: 'is steady from the start', rate: () => 100, isQuick: false, seconds: 8 },
  { name: 'doubles within 15 s', rate: (second: number) => 15 + Math.min(second, 15), isQuick: false, seconds: 20 },
  { name: 'halves within 10 s', rate: (second: number) => 20 - Math.min(second, 10), isQuick: false, seconds: 15 },
  { name: 'never settles', rate: (second: number) => 2 ** second, isQuick: false, seconds: 30 },
  { name: 'need not be steady', rate: (second: number) => second, isQuick: true, seconds: 1 },
])('a workload whose rate $name is warmed up for $seconds s', async ({ rate, isQuick, seconds }) => {
  let second = 0
  await warmUp(async () => rate(++second), isQuick ? 1 : maxWarmUpFigures)

  expect(second).toBe(seconds)
})
