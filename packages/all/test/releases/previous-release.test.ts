import { expect, it } from 'vitest'
import { findPreviousRelease } from './previous-release.ts'

it.each([
  { when: 'before 0.7.0', version: '0.6.0', recorded: ['0.6.0'], hasChangesets: true, previous: '0.6.0' },
  { when: 'while 0.7.0 is prepared', version: '0.7.0', recorded: ['0.6.0'], hasChangesets: false, previous: '0.6.0' },
  { when: 'once 0.7.0 is recorded', version: '0.7.0', recorded: ['0.6.0', '0.7.0'], hasChangesets: false, previous: '0.6.0' },
  { when: 'after a further change', version: '0.7.0', recorded: ['0.6.0', '0.7.0'], hasChangesets: true, previous: '0.7.0' },
  { when: 'after a patch release', version: '0.6.1', recorded: ['0.6.0', '0.6.1'], hasChangesets: true, previous: '0.6.1' },
])('the upgrade test starts from $previous $when', ({ previous, ...checkout }) => {
  expect(findPreviousRelease(checkout)).toBe(previous)
})
