// @module-tag lengthy
import { describe, expect, it } from 'vitest'
import { Cluster, type Server } from '../cluster.ts'

const entries = 8

/** Three servers with 8 committed entries, of which server 3 has the first `held`, and is cut off. Server 1 leads. */
function clusterWithLaggard(held: number): Cluster {
  const cluster = new Cluster({ voters: [1, 2, 3], maxAppendBytes: 2 })
  const leader = cluster.elect(1)
  while (leader.core.lastIndex < held) leader.propose()

  cluster.run(200)
  cluster.isolate(3)
  while (leader.core.lastIndex < entries) leader.propose()
  cluster.run(200)
  return cluster
}

function expectAllCaughtUp(cluster: Cluster, leader: Server): void {
  for (const server of cluster.servers.values()) {
    expect(server.applied).toEqual(leader.applied)
    expect(server.disk.log).toEqual(leader.log)
    expect(server.core.lastApplied).toBe(leader.core.lastIndex)
  }
}

describe('snapshots: a follower behind the log of its leader catches up', () => {
  const horizons = Array.from({ length: entries }, (_, position) => position + 1)

  it.each(horizons)('wherever the log was compacted, with %i entries', (held) => {
    for (const horizon of horizons) {
      const cluster = clusterWithLaggard(held)
      const leader = cluster.server(1)
      leader.takeSnapshot()
      leader.compact(horizon)
      cluster.heal()

      leader.propose()
      cluster.run(5_000)
      expect(cluster.leader).toBe(leader)
      expectAllCaughtUp(cluster, leader)
      // Only an entry that is gone makes a snapshot necessary.
      expect(cluster.server(3).installs).toBe(held < horizon ? 1 : 0)
    }
  })

  // With all entries, server 3 could lead itself.
  it.each(horizons.slice(0, -1))('under a new leader, wherever that has compacted its log, with %i entries', (held) => {
    for (const horizon of horizons) {
      const cluster = clusterWithLaggard(held)
      const successor = cluster.server(2)
      successor.takeSnapshot()

      successor.compact(horizon)
      cluster.heal()
      cluster.isolate(1)
      cluster.run(5_000)
      expect(cluster.leaders).toContain(successor)

      cluster.heal()
      cluster.run(5_000)
      expectAllCaughtUp(cluster, successor)
    }
  })

  it('with a tail of its own that was never committed', () => {
    const cluster = clusterWithLaggard(3)
    const old = cluster.server(1)

    cluster.heal()
    cluster.isolate(1)
    old.propose(5)
    cluster.run(3_000)

    const leader = cluster.leaders.find(({ id }) => id !== 1)!
    leader.propose(2)
    cluster.run(200)

    leader.takeSnapshot()
    leader.compact()
    cluster.heal()
    cluster.run(5_000)

    expectAllCaughtUp(cluster, leader)
    expect(old.installs).toBe(1)
  })

  it('after a restart in the middle of the snapshot, and goes on where it was', () => {
    const cluster = clusterWithLaggard(2)
    const leader = cluster.server(1)
    const follower = cluster.server(3)

    // A snapshot of the first 11 entries has 4 chunks.
    leader.propose(3)
    cluster.run(200)

    const offsets: number[] = []
    cluster.onPost = (_, message) => {
      if (message.type !== 'InstallSnapshotRequest') return
      offsets.push(message.offset)
      if (offsets.length === 3) follower.crash()
    }

    leader.takeSnapshot()
    leader.compact()
    cluster.heal()
    cluster.run(500)
    expect(offsets).toEqual([0, 1, 2])

    follower.restart()
    leader.step({ type: 'connected', server: 's3' })
    cluster.run(5_000)
    expect(offsets).toEqual([0, 1, 2, 2, 3])
    expectAllCaughtUp(cluster, leader)
  })

  it('after a crash between the snapshot and the new log', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], isDiskInstant: false })
    const settle = (slices: number): void => {
      for (let slice = 0; slice < slices; slice++) {
        for (const server of cluster.servers.values()) if (server.isUp) server.flush()
        cluster.run(10)
      }
    }
    settle(200)

    const leader = cluster.leader
    const follower = [...cluster.servers.values()].find((server) => server !== leader)!
    cluster.isolate(follower.id)
    leader.propose(6)
    settle(20)

    leader.takeSnapshot()
    leader.compact()
    cluster.heal()

    while (follower.installs === 0) {
      settle(1)
      follower.store()
    }
    expect(follower.writes.length).toBeGreaterThan(0)

    follower.crash()
    follower.restart()
    expect(follower.core).toMatchObject({ lastIndex: leader.core.lastIndex, lastApplied: leader.core.lastIndex })

    settle(500)
    expectAllCaughtUp(cluster, cluster.leader)
  })

  it('although its confirmation of the snapshot is lost', () => {
    const cluster = clusterWithLaggard(2)
    const leader = cluster.server(1)
    const follower = cluster.server(3)

    leader.takeSnapshot()
    leader.compact()
    cluster.heal()
    while (follower.installs === 0) cluster.queue.splice(0).forEach((envelope) => cluster.deliver(envelope))
    expect(cluster.take(({ message }) => message.type === 'InstallSnapshotResponse')).toHaveLength(1)

    cluster.run(5_000)
    expectAllCaughtUp(cluster, leader)
    expect(follower.installs).toBe(1)
  })

  it('while the leader takes one snapshot after the other', () => {
    const cluster = clusterWithLaggard(2)
    const leader = cluster.server(1)

    cluster.heal()
    for (let round = 0; round < 20; round++) {
      leader.propose()
      cluster.queue.splice(0).forEach((envelope) => cluster.deliver(envelope))
      leader.takeSnapshot()
      leader.compact(Math.min(leader.core.lastApplied, leader.core.neededFrom - 1))
    }

    cluster.run(5_000)

    expectAllCaughtUp(cluster, leader)
    expect(cluster.server(3).installs).toBe(1)
  })
})
