import { describe, expect, it } from 'vitest'
import { append, Fixture, sends, servingLeader } from '../fixture.ts'

const report = { type: 'ReceivingReport', term: 1 } as const

/** Calls `act` before each tick of the next two seconds. */
function repeat(fixture: Fixture, act: () => void): void {
  for (let count = 0; count < 20; count++) {
    fixture.now += 100
    act()
    fixture.step({ type: 'tick' })
  }
}

describe('a follower that receives a long message', () => {
  function following(): Fixture {
    const fixture = new Fixture({ terms: [1] })
    fixture.receive(2, append({ term: 1, prevLogIndex: 1, prevLogTerm: 1 }))
    return fixture
  }

  it('keeps its leader and answers it, but gets no fresher', () => {
    const fixture = following()

    repeat(fixture, () => {
      const effects = fixture.step({ type: 'receiving', from: 's2' })
      expect(sends(effects, 'ReceivingReport')).toMatchObject([{ to: 's2', message: report }])
    })

    expect(fixture.core).toMatchObject({ role: 'follower', leader: 2, freshAt: 0 })
  })

  it('campaigns if it comes from another server', () => {
    const fixture = following()

    repeat(fixture, () => expect(fixture.step({ type: 'receiving', from: 's3' })).toEqual([]))

    expect(fixture.core.role).toBe('preCandidate')
  })
})

describe('a leader whose followers receive a long message', () => {
  it('stays, but confirms no read, extends no lease and gets no fresher', () => {
    const fixture = servingLeader()

    fixture.sendAll(fixture.step({ type: 'configure', settings: { leases: true } }))
    for (const from of [2, 3]) fixture.receive(from, fixture.success(2))
    fixture.step({ type: 'applied', index: 2 })
    fixture.tick()

    fixture.receive(2, fixture.success(2, { round: 1 }))
    const { leaseUntil, freshAt } = fixture.core
    expect(leaseUntil).toBeGreaterThan(fixture.now)

    fixture.step({ type: 'readRequest', request: 1 })
    repeat(fixture, () => expect(fixture.receive(2, report)).toEqual([]))

    expect(fixture.core).toMatchObject({ role: 'leader', leaseUntil, freshAt })
  })

  it('ignores reports of an earlier term', () => {
    const fixture = servingLeader({ terms: [1] })

    repeat(fixture, () => void fixture.receive(2, report))

    expect(fixture.core.role).not.toBe('leader')
  })
})
