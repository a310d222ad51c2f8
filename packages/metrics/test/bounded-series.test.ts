import { expect, it } from 'vitest'
import { BoundedSeries } from '../src/bounded-series.ts'

const reading = (path: string, stat: string, value: number) => ({
  value,
  attributes: { 'copycat.resource.path': path, 'copycat.stat': stat },
})

it('reports the worst value of new queues under one name once too many series have existed', () => {
  const series = new BoundedSeries()
  for (let queue = 0; queue < 5_000; queue++) series.merge([reading(`/import-${queue}`, 'waiting', 1)])

  const merged = series.merge([
    reading('/import-0', 'waiting', 2),
    ...[7, 3].flatMap((value) => ['waiting', 'oldestWaitingSince'].map((stat) => reading(`/mails-${value}`, stat, value))),
  ])

  expect([...merged.values()]).toEqual([
    reading('/import-0', 'waiting', 2),
    reading('(other)', 'waiting', 7),
    reading('(other)', 'oldestWaitingSince', 3),
  ])
})
