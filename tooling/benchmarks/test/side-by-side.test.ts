import { describe, expect, it } from 'vitest'
import { ratioLine, workLine } from '../src/side-by-side.ts'

describe('ratioLine', () => {
  it('compares the windows of each pair, so that a machine that becomes slower changes no ratio', () => {
    const pair = ({ pace, ratio }: { pace: number; ratio: number }) =>
      [
        { rate: pace, serverCpu: 1 / pace, clientCpu: 4 / pace },
        { rate: ratio * pace, serverCpu: 2 / pace, clientCpu: 2 / pace },
      ] as const
    expect(
      ratioLine('write-1-leader', [
        pair({ pace: 4_000, ratio: 1.2 }),
        pair({ pace: 1_000, ratio: 1.1 }),
        pair({ pace: 100, ratio: 0.9 }),
      ]),
    ).toBe(
      'write-1-leader: 1.10 times the other build (0.90 to 1.20 in 3 pairs of windows), '
        + '1,100 to 1,000 ops/s; CPU of an operation 2.00 times in the servers, 0.50 in the clients',
    )
  })
})

describe('workLine', () => {
  it('names this build first, like the line of the rates', () => {
    const theirs = { entries: 1, messages: 6, syncs: 3, allocatedBytes: 40_000 }
    expect(workLine(theirs, { entries: 1.002, messages: 4, syncs: 0.047, allocatedBytes: 1_234.4 })).toBe(
      '  per operation: 1.002 to 1.000 log entries, 4.000 to 6.000 messages, 0.047 to 3.000 syncs, '
        + '1,234 to 40,000 allocated bytes',
    )
  })
})
