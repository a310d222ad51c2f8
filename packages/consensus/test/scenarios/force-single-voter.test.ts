import type { MemberId } from '@copycat/utils'
import type { Server as ListedServer } from '@copycat/raft-types'
import { describe, expect, it } from 'vitest'
import { Cluster, type ClusterOptions, type Server } from '../cluster.ts'
import { configurationOf, incarnationOf } from '../configuration-of.ts'
import { Fixture } from '../fixture.ts'

/** Two voters that have committed an entry, led by 2, which then crashes. */
function loseLeader(options: ClusterOptions): { cluster: Cluster; remainingVoter: Server; value: string } {
  const cluster = new Cluster(options)
  const lost = cluster.elect(2)

  lost.propose()
  cluster.settle()
  const { value } = lost.applied.at(-1)!
  lost.crash()
  cluster.run(2_000)

  expect(cluster.leaders).toEqual([])

  return { cluster, remainingVoter: cluster.server(1), value }
}

const continueWithout = (without: MemberId): { type: 'forceSingleVoter'; without: MemberId } => ({
  type: 'forceSingleVoter',
  without,
})

/** The new directory of member 2, which these tests know as server 12. */
const returned: ListedServer = { ...configurationOf([12]).servers[0]!, id: 2 }

const electionTimeout = 500

/** An input that changes nothing, and so only tells the core what time it is. */
const clockReading = { type: 'met', members: [] } as const

/** As {@link loseLeader}. Then the remaining voter continues alone, and takes in the new directory of the lost one. */
function replaceLostLeader(): ReturnType<typeof loseLeader> {
  const { cluster, remainingVoter, value } = loseLeader({ voters: [1, 2], joiners: [12] })

  remainingVoter.step(continueWithout(2))
  cluster.run(1_000)
  remainingVoter.step({ type: 'configure', servers: [...configurationOf([1]).servers, returned] })
  cluster.run(3_000)

  return { cluster, remainingVoter, value }
}

/** As {@link loseLeader}. Then the remaining voter is forced, but crashes and restarts after so many writes. */
function crashWhileForced(writes: number): ReturnType<typeof loseLeader> {
  // The cluster reads these options at every write.
  const options = { voters: [1, 2], isDiskInstant: true }
  const { cluster, remainingVoter, value } = loseLeader(options)

  options.isDiskInstant = false
  remainingVoter.step(continueWithout(2))
  remainingVoter.flush(writes)
  remainingVoter.crash()

  options.isDiskInstant = true
  remainingVoter.restart()
  return { cluster, remainingVoter, value }
}

function runUntilJoint(cluster: Cluster, leader: Server): void {
  for (let steps = 0; leader.core.configuration.isJoint !== true && steps < 500; steps++) {
    if (cluster.queue.length > 0) cluster.deliver(cluster.queue.shift()!)
    else {
      cluster.now = leader.core.nextTick
      leader.tick()
    }
  }
}

describe('the remaining one of two voters', () => {
  it('continues alone when an operator forces it, with everything that was committed', () => {
    const { cluster, remainingVoter, value } = loseLeader({ voters: [1, 2] })

    remainingVoter.step(continueWithout(2))
    expect(cluster.leader).toBe(remainingVoter)
    expect(remainingVoter.core.configuration).toEqual({ ...configurationOf([1]), removedIds: [2] })

    remainingVoter.propose()
    cluster.run(2_000)
    expect(remainingVoter.core.commitIndex).toBe(remainingVoter.core.lastIndex)
    expect(remainingVoter.applied.map((entry) => entry.value)).toContain(value)
  })

  it('does not continue while a leader may live', () => {
    const cluster = new Cluster({ voters: [1, 2] })
    const leader = cluster.elect(2)
    const follower = cluster.server(1)

    expect(leader.core.singleVoterRefusalOf(1)).toBe('leader-heard')
    expect(follower.core.singleVoterRefusalOf(2)).toBe('leader-heard')
    expect(follower.step(continueWithout(2))).toEqual([])

    leader.crash()
    cluster.now += electionTimeout - 1
    expect(follower.core.step(clockReading, cluster.now)).toEqual([])
    expect(follower.core.singleVoterRefusalOf(2)).toBe('leader-heard')

    cluster.now += 1
    follower.core.step(clockReading, cluster.now)
    expect(follower.core.singleVoterRefusalOf(2)).toBeUndefined()
  })

  it.each<[string, ClusterOptions, MemberId]>([
    ['one of three voters', { voters: [1, 2, 3] }, 2],
    ['a learner', { voters: [2, 3], learners: [1] }, 2],
    ['a voter that lacks only a learner', { voters: [1, 2], learners: [3] }, 3],
    ['a voter that lacks a stranger', { voters: [1, 2] }, 7],
  ])('is the only server that can be forced, not %s', (_, options, without) => {
    const { core } = new Cluster(options).server(1)

    expect(core.singleVoterRefusalOf(without)).toBe('not-of-two')
    expect(core.step(continueWithout(without), 0)).toEqual([])
  })

  it('does not continue when it has lost an entry that it acknowledged: only the lost one has everything', () => {
    const acknowledged = [{ server: 's1', index: 2, term: 1 }]
    const fixture = new Fixture({ voters: [1, 2], terms: [1], acknowledged, isRestart: true })
    fixture.now = 10_000

    fixture.step(clockReading)

    expect(fixture.core.singleVoterRefusalOf(2)).toBe('lost-writes')
  })

  it('takes the lost member in again when that comes back with an empty disk', () => {
    const { cluster, remainingVoter, value } = replaceLostLeader()

    remainingVoter.crash()
    remainingVoter.restart()
    cluster.run(3_000)

    expect(cluster.leader.core.configuration.servers.map(({ incarnation }) => incarnation)).toEqual([1, 12].map(incarnationOf))
    expect(cluster.server(12).applied.map((entry) => entry.value)).toContain(value)
  })

  it('stays the only leader if the other voter returns, and neither follows nor elects it', () => {
    const { cluster, remainingVoter } = replaceLostLeader()

    // By the configuration that it knows, the former member 2 needs the vote of 1. Its new self does not stand in for either.
    cluster.server(2).restart()
    cluster.run(3_000)
    expect(cluster.leaders.map(({ id }) => id)).not.toContain(2)

    remainingVoter.crash()
    cluster.run(5_000)
    expect(cluster.leaders).toEqual([])

    remainingVoter.restart()
    cluster.run(3_000)
    expect([1, 12]).toContain(cluster.leader.id)
  })

  describe.each([0, 1, 2, 3, 4])('that is forced, and crashes after %d writes,', (writes) => {
    it('loses nothing if the other voter returns', () => {
      const { cluster, value } = crashWhileForced(writes)

      cluster.server(2).restart()
      cluster.run(6_000)

      expect(cluster.leader.applied.map((entry) => entry.value)).toContain(value)
    })

    it('loses nothing if it is forced again', () => {
      const { cluster, remainingVoter, value } = crashWhileForced(writes)
      cluster.run(3_000)

      remainingVoter.step(continueWithout(2))
      cluster.run(3_000)

      expect(cluster.leader.applied.map((entry) => entry.value)).toContain(value)
    })
  })

  it('aborts a change that needs the lost one', () => {
    const cluster = new Cluster({ voters: [1, 2], joiners: [3] })
    const leader = cluster.elect(1)

    leader.changeMembers([1, 3])
    runUntilJoint(cluster, leader)
    expect(leader.core.configuration.isJoint).toBe(true)

    cluster.server(2).crash()
    cluster.run(2_000)
    expect(cluster.leaders).toEqual([])

    leader.step(continueWithout(2))
    expect(cluster.leader.core.configuration.servers).toMatchObject([
      { id: 1 },
      { id: 3, role: 'learner', isPromotionDeferred: true },
    ])

    leader.changeMembers([1, 3])
    cluster.run(2_000)
    expect(leader.core.configuration).toEqual({ ...configurationOf([1, 3]), removedIds: [2] })
  })
})
