import { describe, expect, it } from 'vitest'
import { configurationOf } from '../configuration-of.ts'
import { append, chunk, Fixture, sends } from '../fixture.ts'

const bootstrap = { index: 0, configuration: configurationOf([1, 2, 3]) }
const position = { index: 9, term: 2 }

describe('§5 Log compaction', () => {
  it('§5.1: the term of the last discarded entry stays known for the consistency check', () => {
    const fixture = new Fixture({ start: position })

    const effects = fixture.receive(2, append({ term: 2, prevLogIndex: 9, prevLogTerm: 2, entryTerms: [2] }))

    expect(sends(effects, 'AppendEntriesResponse')).toMatchObject([{ message: { success: true, matchIndex: 10 } }])
    expect(() => fixture.receive(2, append({ term: 3, prevLogIndex: 9, prevLogTerm: 3 }))).toThrow(
      'committed entries are the same everywhere',
    )
  })

  it('§5.1: the leader sends its snapshot when it has discarded the next entry for a follower', () => {
    const fixture = new Fixture({ start: position })
    fixture.becomeLeader()

    fixture.step({ type: 'sent', to: 's2', through: 10, bytes: 1 })

    const effects = fixture.receive(2, fixture.refusal({ rejectedIndex: 9, hintIndex: 8, hintTerm: 2 }))

    expect(effects).toEqual([{ type: 'sendSnapshot', to: 's2', term: 3, lastIndex: 0, offset: 0, round: 0 }])
  })

  it('§5.1: each chunk is a sign of life of the leader', () => {
    const fixture = new Fixture()
    for (const now of [600, 1_200, 1_800]) {
      fixture.now = now
      fixture.receive(2, chunk({ term: 1, lastIndex: 9, lastTerm: 1, offset: 0 }))
      expect(fixture.core.nextTick).toBe(now + 750)
    }
  })

  it('§5.1: a snapshot with new information takes the place of the whole log', () => {
    const fixture = new Fixture({ terms: [1, 1, 1] })

    fixture.receive(2, chunk({ term: 2, lastIndex: 9, lastTerm: 2, offset: 2 }))
    const effects = fixture.step({ type: 'snapshotInstalled', position, configuration: bootstrap })

    expect(effects).toEqual([{ type: 'persist', id: 2, epoch: 1, resetTo: position, blocks: [] }])
    expect(fixture.core).toMatchObject({ lastIndex: 9, lastTerm: 2, lastApplied: 9 })
  })

  it('§5.1: entries after a snapshot that covers a prefix of the log are kept', () => {
    const fixture = new Fixture({ terms: [1, 1, 2, 2] })

    const effects = fixture.receive(2, chunk({ term: 2, lastIndex: 3, lastTerm: 2, offset: 0 }))

    expect(effects[0]).toMatchObject({ type: 'send', message: { offset: 3 } })
    expect(fixture.core).toMatchObject({ commitIndex: 3, lastIndex: 4 })
  })

  it('§5.1: a snapshot brings the configuration that was current at its last entry', () => {
    const fixture = new Fixture()

    fixture.receive(2, chunk({ term: 2, lastIndex: 9, lastTerm: 2, offset: 2 }))
    const configuration = configurationOf([1, 2, 3], [4])
    fixture.step({ type: 'snapshotInstalled', position, configuration: { index: 5, configuration } })

    expect(fixture.core.configuration).toBe(configuration)
  })
})
