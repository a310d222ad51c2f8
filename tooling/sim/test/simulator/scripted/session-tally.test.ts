import { describe, expect, it } from 'vitest'
import { SessionTally } from '../../../src/simulator/scripted/session-tally.ts'

/** Three commands of session 5: one is acknowledged, one is denied, and one has an unknown outcome. */
function tally(): SessionTally {
  const made = new SessionTally()
  made.command(5).acknowledged += 1
  made.command(5).denied += 1
  made.command(5)
  return made
}

describe('SessionTally', () => {
  it('accepts a command of unknown outcome with or without its effect', () => {
    expect(tally().compare(new Map([[5, 1]]))).toBeUndefined()
    expect(
      tally().compare(
        new Map([
          [5, 2],
          [6, 9],
        ]),
      ),
    ).toBeUndefined()
  })

  it('reports an acknowledged command without an effect, and more effects than commands', () => {
    expect(tally().compare(new Map())).toMatchObject({ invariant: 'exactly-once', text: expect.stringContaining('only 0 did') })
    expect(tally().compare(new Map([[5, 4]]))).toMatchObject({ invariant: 'exactly-once' })
  })

  it('reports a denied command that took effect', () => {
    expect(tally().compare(new Map([[5, 3]]))).toMatchObject({
      invariant: 'truthful-errors',
      text: expect.stringContaining('1 of these were reported as not applied'),
    })
  })
})
