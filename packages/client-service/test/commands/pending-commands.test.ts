import { SessionExpiredError } from '@copycat/protocol'
import { expect, it } from 'vitest'
import { PendingCommands } from '../../src/commands/pending-commands.ts'
import { fake } from '../fake.ts'

it('answers frames in order, and does not grow under a load that never lets it run empty', () => {
  const ended = new SessionExpiredError('ended')
  const pending = new PendingCommands(fake({ get: () => undefined, endOf: () => ended }))
  const answered: number[] = []

  for (let index = 0; index <= 3_000; index++) {
    pending.add(fake({ session: 1, lastIndex: index, respond: () => void answered.push(index), onSettled() {} }))
    pending.answerThrough(index - 1)
  }

  expect(answered).toEqual(Array.from({ length: 3_000 }, (_, index) => index))
  expect(pending.size).toBe(1)
  expect(pending['frames'].length).toBeLessThan(2_000)
})
