import { describe, expect, it } from 'vitest'
import { ElectionTimer } from '../src/election-timer.ts'

describe('ElectionTimer', () => {
  function waitAfterVote(timer: ElectionTimer): number {
    timer.startAfterVote(0)
    return timer.due
  }

  it('waits longer after each fruitless election, up to a limit, and only until there is a leader', () => {
    const timer = new ElectionTimer(100, () => 0.5)
    expect([1, 2, 3, 4, 5].map(() => waitAfterVote(timer))).toEqual([150, 250, 450, 850, 850])

    timer.resetBackoff()
    timer.restart(0)
    expect(timer.due).toBe(150)
    expect(waitAfterVote(timer)).toBe(150)
  })

  it.each([
    [0, 150],
    [200, 750],
    [60_000, 60_900],
  ])('after a vote that took %d ms to store, is due at %d', (millis, due) => {
    const timer = new ElectionTimer(100, () => 0.5)

    timer.startAfterVote(0)
    timer.extendForWrite(millis, millis)

    expect(timer.due).toBe(due)
  })
})
