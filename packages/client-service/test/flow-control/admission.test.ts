import { Session } from '@copycat/replicated-state'
import { describe, expect, it } from 'vitest'
import { Admission } from '../../src/flow-control/admission.ts'

/** Sessions from 100 on belong to one client. Each of the others has its own. */
const sessionOf = (id: number): Session =>
  new Session(id, 'key', 1_000, { account: String(Math.min(id, 100)), name: '', address: '', startedAt: 0 })

/** Admission at a time that the test sets. */
class Fixture {
  now = 0
  readonly lines: string[] = []
  readonly admission: Admission

  constructor({ maxPendingCommands, maxWaitingBytes }: { maxPendingCommands: number; maxWaitingBytes: number }) {
    const warn = (line: string): void => void this.lines.push(line)
    this.admission = new Admission(
      { monotonic: () => this.now },
      { warn },
      { commands: maxPendingCommands, bytes: maxWaitingBytes },
    )
  }

  /** Whether a frame was taken in. */
  offer(session: number, commands: number, bytes: number): boolean {
    try {
      this.admission.check(sessionOf(session), commands, bytes)
    } catch (error) {
      expect(error).toMatchObject({ code: 'COPYCAT_OVERLOADED', outcome: 'not-applied' })
      return false
    }

    this.admission.take(sessionOf(session), commands, bytes)
    return true
  }
}

describe('Admission', () => {
  it('admits commands up to the limit, and more as soon as some are applied', () => {
    const fixture = new Fixture({ maxPendingCommands: 40, maxWaitingBytes: 1_000 })
    for (let session = 1; session <= 4; session++) expect(fixture.offer(session, 10, 1)).toBe(true)
    expect(fixture.offer(5, 1, 1)).toBe(false)

    fixture.admission.release(sessionOf(1), 10, 1)
    expect(fixture.offer(5, 10, 1)).toBe(true)
    expect(fixture.offer(1, 1, 1)).toBe(false)
  })

  it('admits bytes up to the limit', () => {
    const fixture = new Fixture({ maxPendingCommands: 1_000, maxWaitingBytes: 40 })
    for (let session = 1; session <= 4; session++) expect(fixture.offer(session, 1, 10)).toBe(true)
    expect(fixture.offer(5, 1, 1)).toBe(false)

    fixture.admission.release(sessionOf(3), 1, 10)
    expect(fixture.offer(5, 1, 10)).toBe(true)
  })

  it('lets one session take up a quarter, however large its first frame is', () => {
    const fixture = new Fixture({ maxPendingCommands: 40, maxWaitingBytes: 1_000 })
    expect(fixture.offer(1, 10, 1)).toBe(true)
    expect(fixture.offer(1, 1, 1)).toBe(false)

    fixture.admission.release(sessionOf(1), 10, 1)
    expect(fixture.offer(1, 500, 9_000)).toBe(true)
    expect(fixture.offer(2, 1, 1)).toBe(false)
  })

  it('lets one client take up half, however many sessions it has', () => {
    const fixture = new Fixture({ maxPendingCommands: 40, maxWaitingBytes: 1_000 })
    expect([100, 101, 102, 1].map((session) => fixture.offer(session, 10, 1))).toEqual([true, true, false, true])
  })

  it('reports an overload until a second after the last rejection, and logs at most every ten seconds', () => {
    const fixture = new Fixture({ maxPendingCommands: 1, maxWaitingBytes: 1_000 })
    expect(fixture.admission.refusingSince).toBeUndefined()

    fixture.offer(1, 1, 1)
    for (fixture.now = 100; fixture.now < 5_000; fixture.now += 500) expect(fixture.offer(2, 1, 1)).toBe(false)
    expect(fixture.admission.refusingSince).toBe(100)
    expect(fixture.lines).toHaveLength(1)

    fixture.now = 6_000
    expect(fixture.admission.refusingSince).toBeUndefined()

    fixture.now = 20_000
    fixture.offer(2, 1, 1)
    expect(fixture.admission.refusingSince).toBe(20_000)
    expect(fixture.lines).toHaveLength(2)
  })

  it('resets its counts when a term begins', () => {
    const fixture = new Fixture({ maxPendingCommands: 1, maxWaitingBytes: 1_000 })

    fixture.offer(1, 1, 1)
    fixture.admission.clear()

    expect(fixture.offer(2, 1, 1)).toBe(true)
  })
})
