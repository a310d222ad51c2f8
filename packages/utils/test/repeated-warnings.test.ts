import { expect, it } from 'vitest'
import { loggerOf } from '../src/logger.ts'

it('counts warnings that differ only in numbers, and writes them again after a quiet time', () => {
  let now = 0
  const lines: string[] = []
  const logger = loggerOf({ warn: (line) => lines.push(line) }, '', { monotonic: () => now })

  for (let port = 1; port <= 7_000; port++) logger.warn(`port ${port}`)
  logger.warn('another kind')
  now += 60_000
  logger.warn('port 7001')
  now += 300_000
  logger.warn('port 1')

  const counted = (count: number): string =>
    `port ${count} (${count} warnings like this so far; further ones will only be counted)`

  expect(lines).toEqual([
    'port 1',
    'port 2',
    'port 3',
    'port 4',
    ...[5, 100, 1_000].map(counted),
    'another kind',
    counted(7_001),
    'port 1',
  ])
})
