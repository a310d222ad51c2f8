import { InvariantError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { correctCluster, first, second, violationAfter } from './correct-cluster.ts'
import { acknowledgement, appendEntries, commands } from './watched-cluster.ts'

// Each test begins with `correctCluster`: member 1 leads term 1, and has committed the entries 1 to 3, in the blocks `first` and
// `second`, with member 2. Member 3 has no entries. `is` changes the state of a server, and lets the checks look at it.

const termsOfCommitted = [1, 1, 1]

/** The next block of the leader. */
const third = commands(4, 1, 'd')

const grantedVote = (term: number) => ({ type: 'RequestVoteResponse', term, granted: true }) as const

describe('the checks, on a correct cluster', () => {
  it('report nothing while entries are committed and applied', () => {
    const cluster = correctCluster()

    cluster.checks.acknowledged(3, 'a command')

    expect(cluster.texts).toEqual([])
    expect(cluster.checks.elections.termsLed).toBe(1)
    expect(cluster.checks.committed.log.lastIndex).toBe(3)
    expect(cluster.checks.application.hashAt(3)).toBe(12)
  })

  it('report nothing when a follower removes uncommitted entries for a new leader', () => {
    const cluster = correctCluster()
    const one = cluster.server(1)
    const two = cluster.server(2)
    const three = cluster.server(3)
    const lost = commands(4, 1, 'lost')

    // Member 1 stores an entry that nobody else gets, and member 2 is elected.
    one.stores(lost).is({})
    two.votes({ term: 2, candidate: 2 }).sends(3, { type: 'RequestVoteRequest', term: 2, lastLogIndex: 3, lastLogTerm: 1 })
    three.votes({ term: 2, candidate: 2 }).sends(2, grantedVote(2))
    two.is({ role: 'leader' })

    const other = commands(4, 2, 'other')
    two.stores(other).is({})

    // Member 1 replaces its entry with that of the new leader.
    const request = appendEntries({ term: 2, prevLogIndex: 3, prevLogTerm: 1, blocks: [other], commitIndex: 3 })
    two.sends(1, request)
    one
      .votes({ term: 2, candidate: 2 })
      .is({ role: 'follower' })
      .receives(2, request)
      .writes([other], 4)
      .syncs([other])
      .is({})
      .sends(2, acknowledgement(2, 4))

    two.core.matches.set(1, 4)
    two.receives(1, acknowledgement(2, 4)).is({ commitIndex: 4 }).applies(other, 13)

    expect(cluster.texts).toEqual([])
  })

  it('report nothing when a server restarts with its durable entries', () => {
    const cluster = correctCluster()
    const two = cluster.server(2)

    two.stops()
    two.starts(termsOfCommitted)
    two.is({})

    expect(cluster.texts).toEqual([])
  })
})

describe('the checks of elections', () => {
  it('report a second leader of a term', () => {
    expect(violationAfter((cluster) => cluster.server(3).is({ currentTerm: 1, lastIndex: 0, role: 'leader' }))).toBe(
      'election-safety',
    )
    expect(violationAfter((cluster) => cluster.server(3).sends(2, appendEntries({ term: 1 })))).toBe('election-safety')
  })

  it('report a leader without the votes of a majority in its term', () => {
    const violation = violationAfter((cluster) => {
      const two = cluster
        .server(2)
        .votes({ term: 2, candidate: 2 })
        .sends(3, { type: 'RequestVoteRequest', term: 2, lastLogIndex: 3, lastLogTerm: 1 })
      two.is({ role: 'leader' })
    })

    expect(violation).toBe('election-safety')
  })

  it('report a leader that needs the vote of a wiped member', () => {
    const violation = violationAfter((cluster) => {
      const three = cluster.server(3)
      three.core.incarnation = 'wiped'
      three.votes({ term: 2, candidate: 2 }).sends(2, grantedVote(2))
      cluster.server(2).votes({ term: 2, candidate: 2 }).is({ role: 'leader' })
    })

    expect(violation).toBe('election-safety')
  })

  it('report a second vote in a term', () => {
    const violation = violationAfter((cluster) => {
      const two = cluster.server(2).votes({ term: 2, candidate: 1 }).sends(1, grantedVote(2))
      two.votes({ term: 2, candidate: 3 }).sends(3, grantedVote(2))
    })

    expect(violation).toBe('one-vote-per-term')
  })

  it('report a vote that is not on the disk', () => {
    const withoutVote = violationAfter((cluster) => cluster.server(3).sends(1, grantedVote(2)))
    expect(withoutVote).toBe('durable-vote')

    const otherCandidate = violationAfter((cluster) =>
      cluster.server(3).votes({ term: 2, candidate: 1 }).sends(2, grantedVote(2)),
    )
    expect(otherCandidate).toBe('durable-vote')

    const olderTerm = violationAfter((cluster) =>
      cluster
        .server(3)
        .votes({ term: 1, candidate: 3 })
        .sends(1, { type: 'RequestVoteRequest', term: 2, lastLogIndex: 0, lastLogTerm: 0 }),
    )
    expect(olderTerm).toBe('durable-vote')
  })

  it('report a server that starts without the vote on its disk', () => {
    const violation = violationAfter((cluster) => {
      const two = cluster.server(2)
      two.stops()
      two.core.votedFor = undefined
      two.starts(termsOfCommitted)
    })

    expect(violation).toBe('durable-vote')
  })

  it('report a term that is lower than that of the last entry', () => {
    expect(violationAfter((cluster) => cluster.server(3).is({ currentTerm: 1, lastTerm: 2 }))).toBe('monotonic-term')
  })

  it('report a term that decreases, also across a restart', () => {
    expect(violationAfter((cluster) => cluster.server(2).is({ currentTerm: 0 }))).toBe('monotonic-term')

    const afterRestart = violationAfter((cluster) => {
      const two = cluster.server(2)
      two.stops()
      two.core.currentTerm = 0
      two.starts(termsOfCommitted)
    })
    expect(afterRestart).toBe('monotonic-term')
  })

  it('report a leader that misses a committed entry', () => {
    const violation = violationAfter((cluster) => {
      cluster.server(2).votes({ term: 2, candidate: 3 }).sends(3, grantedVote(2))
      cluster.server(3).votes({ term: 2, candidate: 3 }).is({ role: 'leader' })
    })

    expect(violation).toBe('leader-completeness')
  })

  it('require only entries that were committed in earlier terms', () => {
    const cluster = correctCluster()
    const one = cluster.server(1)
    const two = cluster.server(2)
    const three = cluster.server(3)

    // Member 3 gets the votes for term 2 and is paused, while member 1 leads term 3 and commits there.
    three
      .votes({ term: 2, candidate: 3 })
      .receives(1, appendEntries({ blocks: [first, second], commitIndex: 3 }))
      .stores(first, second)
    two.votes({ term: 2, candidate: 3 }).sends(3, grantedVote(2))
    cluster.elect(3).replicate(commands(4, 3, 'of term 3'))
    expect(one.core.commitIndex).toBe(4)

    three.is({ role: 'leader' })
    expect(cluster.texts).toEqual([])

    // A leader of a later term needs it.
    three.votes({ term: 4, candidate: 3 })
    two.votes({ term: 4, candidate: 3 }).sends(3, grantedVote(4))
    three.is({ role: 'leader' })
    expect(cluster.broken).toEqual(['leader-completeness'])
  })

  it.each([
    { verdict: 'accept', silence: 500, expected: undefined },
    { verdict: 'report', silence: 900, expected: 'check-quorum' },
  ])('$verdict a leader that has had no contact with a majority for $silence ms', ({ silence, expected }) => {
    const violation = violationAfter((cluster) => {
      cluster.now += silence
      cluster.server(1).is({})
    })

    expect(violation).toBe(expected)
  })

  it('accept a long silence if the leader itself was paused', () => {
    const afterPause = violationAfter((cluster) => {
      cluster.now += 900
      cluster.server(1).process.resumedAt = cluster.now
      cluster.server(1).is({})
    })

    expect(afterPause).toBeUndefined()
  })
})

describe('the checks of replication', () => {
  it('report two different entries with one index and term, and equal entries after different ones', () => {
    expect(violationAfter((cluster) => cluster.server(3).writes([commands(1, 1, 'other')]))).toBe('log-matching')
    expect(violationAfter((cluster) => cluster.server(3).writes([commands(1, 2, 'x'), commands(2, 1, 'b', 'c')]))).toBe(
      'log-matching',
    )
    expect(violationAfter((cluster) => cluster.server(3).writes([first]).writes([second]))).toBeUndefined()
  })

  it('report a leader that removes entries', () => {
    expect(violationAfter((cluster) => cluster.server(1).stores(third).is({}).writes([], third.firstIndex))).toBe(
      'leader-append-only',
    )
  })

  it('report a write that leaves a gap', () => {
    expect(violationAfter((cluster) => cluster.server(3).writes([second]))).toBe('leader-append-only')
  })

  it('report a leader that commits an entry without a majority', () => {
    expect(violationAfter((cluster) => cluster.server(1).stores(third).is({ commitIndex: 4 }))).toBe('commit-by-majority')
  })

  it('report a leader that commits an entry of an earlier term', () => {
    const earlierTerm = violationAfter((cluster) => {
      for (const id of [1, 2]) cluster.server(id).stores(third).is({})
      cluster.elect(2)
      cluster.server(1).is({ commitIndex: 4 })
    })

    expect(earlierTerm).toBe('commit-by-majority')
  })

  it('report a commit index that decreases', () => {
    expect(violationAfter((cluster) => cluster.server(2).is({ commitIndex: 2, lastApplied: 2 }))).toBe('stable-commits')
  })

  it('report a commit index that covers other entries than the committed ones', () => {
    const otherEntries = violationAfter((cluster) => {
      const three = cluster.server(3).receives(1, appendEntries({ blocks: [commands(1, 2, 'x')], commitIndex: 1 }))
      three.stores(commands(1, 2, 'x')).is({ currentTerm: 2, commitIndex: 1 })
    })

    expect(otherEntries).toBe('stable-commits')
  })

  it('report a follower that commits more than its requests have proven', () => {
    const unproven = violationAfter((cluster) =>
      cluster
        .server(3)
        .receives(1, appendEntries({ blocks: [first], commitIndex: 3 }))
        .stores(first, second)
        .is({ currentTerm: 1, commitIndex: 3 }),
    )
    expect(unproven).toBe('follower-commit')

    const proven = violationAfter((cluster) => {
      const three = cluster.server(3).receives(1, appendEntries({ blocks: [first, second], commitIndex: 3 }))
      three.stores(first, second).is({ currentTerm: 1, commitIndex: 3 })
    })
    expect(proven).toBeUndefined()
  })

  it('report indexes that contradict each other', () => {
    expect(violationAfter((cluster) => cluster.server(1).is({ lastApplied: 4 }))).toBe('index-order')
    expect(violationAfter((cluster) => cluster.server(1).is({ commitIndex: 4 }))).toBe('index-order')
  })

  it('report a server that acknowledges an entry or a term that is not durable', () => {
    expect(violationAfter((cluster) => cluster.server(2).writes([third]).is({}).sends(1, acknowledgement(1, 4)))).toBe(
      'durable-acknowledgement',
    )
    expect(violationAfter((cluster) => cluster.server(2).stores(third).is({}).sends(1, acknowledgement(2, 4)))).toBe(
      'durable-acknowledgement',
    )
  })

  it('accept a refusal in a term that is not durable', () => {
    const refusal = violationAfter((cluster) =>
      cluster
        .server(2)
        .stores(third)
        .is({})
        .sends(1, { ...acknowledgement(2, 4), success: false }),
    )

    expect(refusal).toBeUndefined()
  })

  it('report an answer to a client about an entry that only the leader has stored', () => {
    const toClient = violationAfter((cluster) => {
      cluster.server(1).stores(third).is({})
      cluster.checks.acknowledged(4, 'a command')
    })

    expect(toClient).toBe('durable-acknowledgement')
  })

  it('report a leader that counts an entry which is not durable at the follower', () => {
    const atHealthy = violationAfter((cluster) => {
      cluster.server(1).core.matches.set(3, 1)
      cluster.server(1).receives(2, acknowledgement(1, 3)).is({})
    })

    expect(atHealthy).toBe('accurate-match-index')
  })

  it('accept a leader that counts an entry which a corrupt follower has lost', () => {
    const atCorrupt = violationAfter((cluster) => {
      cluster.corrupt.add(3)
      cluster.server(1).core.matches.set(3, 1)
      cluster.server(1).receives(3, acknowledgement(1, 1)).is({})
    })

    expect(atCorrupt).toBeUndefined()
  })

  it('report a leader that counts an acknowledgement of an older term', () => {
    const violation = violationAfter((cluster) => {
      cluster.elect(2)
      cluster.server(1).receives(2, acknowledgement(1, 3))
      cluster.server(1).core.matches.set(2, 3)
      cluster.server(1).is({})
    })

    expect(violation).toBe('accurate-match-index')
  })

  it('accept a late answer to a deposed leader about entries that the follower has removed since', () => {
    const removedSince = violationAfter((cluster) => {
      cluster.server(1).stores(third).is({})
      cluster.server(3).is({ currentTerm: 2 })
      cluster.server(1).core.matches.set(3, 4)
      cluster.server(1).receives(3, acknowledgement(1, 4)).is({})
    })

    expect(removedSince).toBeUndefined()
  })

  it('report a late answer to a deposed leader about entries that the follower has not synced', () => {
    const notSynced = violationAfter((cluster) => {
      cluster.server(1).stores(third).is({})
      cluster.server(3).writes([first]).writes([second]).writes([third])
      cluster.server(3).is({ currentTerm: 2 })
      cluster.server(1).core.matches.set(3, 4)
      cluster.server(1).receives(3, acknowledgement(1, 4)).is({})
    })

    expect(notSynced).toBe('accurate-match-index')
  })

  it('report the removal of a committed entry', () => {
    expect(violationAfter((cluster) => cluster.server(2).writes([], 3))).toBe('safe-truncation')
  })

  it('report the replacement of an entry by the same one', () => {
    const replacement = violationAfter((cluster) => {
      cluster.server(2).stores(third).is({}).writes([third], third.firstIndex)
    })

    expect(replacement).toBe('safe-truncation')
  })
})

describe('the checks of state machines', () => {
  it('report different states after the same entry', () => {
    const otherHash = 99

    const otherState = violationAfter((cluster) =>
      cluster
        .server(3)
        .receives(1, appendEntries({ blocks: [first], commitIndex: 1 }))
        .stores(first)
        .is({ currentTerm: 1, commitIndex: 1 })
        .applies(first, otherHash),
    )

    expect(otherState).toBe('state-machine-safety')
  })

  it('report entries that are applied out of order', () => {
    expect(violationAfter((cluster) => cluster.server(2).applies(second, 12))).toBe('state-machine-safety')
  })

  it('report an applied entry that was never committed', () => {
    const neverCommitted = violationAfter((cluster) =>
      cluster
        .server(3)
        .receives(1, appendEntries({ blocks: [first], commitIndex: 1 }))
        .stores(first)
        .is({ currentTerm: 1, commitIndex: 1 })
        .applies(commands(1, 1, 'invented'), 11),
    )

    expect(neverCommitted).toBe('state-machine-safety')
  })

  it('report a server that stops because of a broken invariant', () => {
    const brokenInvariant = violationAfter((cluster) =>
      cluster.checks.told({ type: 'failed', member: 2, error: new InvariantError('this cannot be') }),
    )

    expect(brokenInvariant).toBe('assertion')
  })

  it('accept a server that stops for another reason', () => {
    const fullDisk = violationAfter((cluster) =>
      cluster.checks.told({ type: 'failed', member: 2, error: new Error('the disk is full') }),
    )

    expect(fullDisk).toBeUndefined()
  })
})
