import { describe, expect, it } from 'vitest'
import { servingLeader } from '../fixture.ts'

describe('§10.2 Performance', () => {
  it('§10.2.1: the leader sends entries while its own disk writes them', () => {
    const fixture = servingLeader()

    const effects = fixture.propose()

    expect(effects.map((effect) => effect.type)).toEqual(['persist', 'replicate', 'replicate'])
  })

  it("§10.2.1: an entry is committed without the leader's disk when a majority of followers has it", () => {
    const fixture = servingLeader()

    fixture.sendAll(fixture.propose())
    fixture.receive(2, fixture.success(2))
    expect(fixture.core.commitIndex).toBe(1)

    fixture.receive(3, fixture.success(2))
    expect(fixture.core).toMatchObject({ commitIndex: 2, durableIndex: 1 })
  })

  it('§10.2.2: the leader pipelines: it does not wait for an answer before it sends more', () => {
    const fixture = servingLeader()

    for (let block = 0; block < 4; block++) {
      const effects = fixture.propose()
      expect(effects.filter((effect) => effect.type === 'replicate').map((effect) => effect.fromIndex)).toEqual([
        2 + block,
        2 + block,
      ])
      fixture.sendAll(effects)
    }
  })

  it('§10.2.2: after a refusal the pipeline stops until the logs meet', () => {
    const fixture = servingLeader()

    for (let block = 0; block < 3; block++) fixture.sendAll(fixture.propose())
    expect(fixture.sendAll(fixture.receive(2, fixture.refusal({ rejectedIndex: 3, hintIndex: 1, hintTerm: 1 })))).toEqual([])

    const effects = fixture.propose()
    expect(effects.filter((effect) => effect.type === 'replicate').map((effect) => effect.to)).toEqual(['s3'])
  })
})
