import { ScheduledCommand } from '@copycat/protocol'
import { expect, it } from 'vitest'
import { Other, puppet } from '../machine-fixture.ts'

class Retry extends ScheduledCommand<void> {
  static readonly operation = 'retry'
  attempts = 0
}

it.each([
  { kind: 'single', delay: 100, attempts: [1] },
  { kind: 'repeating', delay: { delay: 100, interval: 100 }, attempts: [1, 2] },
])('the handler of a $kind timer can change its command while snapshots are being written', ({ delay, attempts }) => {
  const counted: number[] = []
  const run = puppet((executor) => {
    executor.register(Other, () => void executor.schedule(delay, new Retry()))
    executor.register(Retry, ({ operation }) => {
      operation.attempts += 1
      counted.push(operation.attempts)
    })
  })

  run.submit(new Other())
  const expected = [...run.executor.snapshot()]
  const unfinished = [run.executor.snapshot(), run.executor.snapshot()]

  run.advance(250)

  expect(counted).toEqual(attempts)
  expect(unfinished.map((chunks) => [...chunks])).toEqual([expected, expected])
})
