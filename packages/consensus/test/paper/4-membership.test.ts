import type { Server } from '@copycat/raft-types'
import { describe, expect, it } from 'vitest'
import { Cluster } from '../cluster.ts'
import { configurationOf } from '../configuration-of.ts'
import { append, Fixture, sends, servingLeader } from '../fixture.ts'

const withLearner = { voters: [1, 2, 3], learners: [4] }

describe('§4 Cluster membership', () => {
  it('§4.2.1: a learner gets the log but does not count for commits', () => {
    const fixture = new Fixture(withLearner)
    const effects = fixture.becomeLeader()
    expect(effects.filter((effect) => effect.type === 'replicate').map((effect) => effect.to)).toEqual(['s2', 's3', 's4'])

    fixture.persisted(2)
    fixture.receive(4, fixture.success(1))
    expect(fixture.core.commitIndex).toBe(0)

    fixture.receive(3, fixture.success(1))
    expect(fixture.core.commitIndex).toBe(1)
  })

  it('§4.2.1: the vote of a learner does not count', () => {
    const fixture = new Fixture(withLearner)

    fixture.becomeCandidate()
    fixture.persisted(1)
    fixture.receive(4, { type: 'RequestVoteResponse', term: 1, granted: true })

    expect(fixture.core.role).toBe('candidate')
  })

  it('§4.2.1: a learner never campaigns', () => {
    const fixture = new Fixture({ voters: [2, 3], learners: [1] })
    expect(fixture.core.nextTick).toBe(Infinity)

    fixture.receive(2, append({ term: 1 }))
    expect(fixture.core.nextTick).toBe(Infinity)
  })

  it('§4.2.3: a server that hears a leader ignores a vote request, its term included', () => {
    const fixture = new Fixture()

    fixture.receive(2, append({ term: 1 }))
    fixture.now = 499
    fixture.receive(3, { type: 'RequestVoteRequest', term: 9, lastLogIndex: 9, lastLogTerm: 9 })

    expect(fixture.core).toMatchObject({ currentTerm: 1, leader: 2, votedFor: undefined })
  })

  it('§4.2.3: it votes again when the leader was silent for an election timeout', () => {
    const fixture = new Fixture()

    fixture.receive(2, append({ term: 1 }))
    fixture.now = 500
    fixture.receive(3, { type: 'RequestVoteRequest', term: 9, lastLogIndex: 9, lastLogTerm: 9 })

    expect(fixture.core).toMatchObject({ currentTerm: 9, votedFor: 's3' })
  })

  it('§4.2.3: a leader is not deposed by a vote request', () => {
    const fixture = servingLeader()

    fixture.receive(3, { type: 'RequestVoteRequest', term: 9, lastLogIndex: 9, lastLogTerm: 9 })

    expect(fixture.core).toMatchObject({ role: 'leader', currentTerm: 1 })
  })

  it('§4.1: answers of a server that the configuration does not list are ignored', () => {
    const fixture = new Fixture()

    fixture.becomeCandidate()
    fixture.persisted(1)

    expect(fixture.receive(9, { type: 'RequestVoteResponse', term: 1, granted: true })).toEqual([])
    expect(fixture.core.role).toBe('candidate')
  })

  it('§4.1: a server follows a leader that its configuration does not list', () => {
    const fixture = new Fixture()
    const answers = sends(fixture.receive(9, append({ term: 7, entryTerms: [7] })), 'AppendEntriesResponse')

    expect([...answers, ...fixture.persisted(1)]).toMatchObject([{ to: 's9', message: { success: true, matchIndex: 1 } }])
    expect(fixture.core).toMatchObject({ currentTerm: 7, lastIndex: 1 })
  })

  it('§4.1: a server votes for a candidate that its configuration does not list', () => {
    const fixture = new Fixture()
    fixture.receive(9, { type: 'RequestVoteRequest', term: 1, lastLogIndex: 0, lastLogTerm: 0 })

    expect(fixture.core.votedFor).toBe('s9')
  })

  it('§4.1: a configuration takes effect as soon as it is in the log', () => {
    const fixture = servingLeader()

    fixture.step({ type: 'configure', servers: configurationOf([1, 2, 3], [4]).servers })

    expect(fixture.core).toMatchObject({ commitIndex: 1, configuration: configurationOf([1, 2, 3], [4]) })
  })

  it('§4.1: a leader changes no members before an entry of its term is committed', () => {
    const fixture = new Fixture()
    fixture.becomeLeader()

    const goal = configurationOf([1, 2]).servers

    expect(fixture.core.refusalOf(goal)).toBe('too-early')
    expect(() => fixture.step({ type: 'configure', servers: goal })).toThrow('one change of the members at a time')
  })

  it('§4.2.2: a leader that has removed itself steps down when that is committed, and asks another one to campaign', () => {
    const cluster = new Cluster({ voters: [1, 2, 3] })
    cluster.elect(1)

    cluster.server(1).changeMembers([2, 3])
    cluster.settle()

    expect(cluster.server(1).core).toMatchObject({ role: 'follower', configuration: configurationOf([2, 3]) })
    expect([2, 3]).toContain(cluster.leader.id)
  })

  it('§4.3: a joint configuration needs majorities of the old and of the new voters', () => {
    // The voters change from 1, 2 and 3 to 1, 4 and 5.
    const servers = configurationOf([1, 2, 3, 4, 5]).servers.map((server): Server => {
      if (server.id === 1) return server
      return server.id > 3 ? { ...server, role: 'learner', targetRole: 'voter' } : { ...server, targetRole: 'removed' }
    })

    const configurations = [{ index: 0, configuration: { servers, settings: { leases: false }, isJoint: true } }]
    const roleAfterPreVotes = (from: number[]): string => {
      const fixture = new Fixture({ configurations })
      fixture.tick()
      for (const id of from) fixture.receive(id, { type: 'PreVoteResponse', term: 1, granted: true, round: 1 })
      return fixture.core.role
    }

    expect(roleAfterPreVotes([2, 3])).toBe('preCandidate')
    expect(roleAfterPreVotes([4, 5])).toBe('preCandidate')
    expect(roleAfterPreVotes([2, 4])).toBe('candidate')
  })
})
