import type { InstallSnapshotRequest, InstallSnapshotResponse } from '@copycat/consensus'
import type { LogPosition } from '@copycat/raft-types'
import { describe, expect, it } from 'vitest'
import { correctCluster, violationAfter } from './correct-cluster.ts'
import { commands, type ScriptedServer, type WatchedCluster } from './watched-cluster.ts'

const size = 104
const last: LogPosition = { index: 3, term: 1 }
const correctHash = 12
const wrongHash = 99

function request({ index, term }: LogPosition): InstallSnapshotRequest {
  return { type: 'InstallSnapshotRequest', term: 1, lastIndex: index, lastTerm: term, size, offset: 0, round: 0 }
}

const installed: InstallSnapshotResponse = { type: 'InstallSnapshotResponse', term: 1, lastIndex: 3, offset: size, round: 0 }

/** Member 3 has missed everything; the leader sends it a snapshot. */
function follower(cluster: WatchedCluster): ScriptedServer {
  return cluster.server(3).votes({ term: 1, candidate: 1 }).is({}).receives(1, request(last))
}

describe('the checks of snapshots', () => {
  it('report nothing when a follower installs one and goes on, also after a restart', () => {
    const cluster = correctCluster()
    const three = follower(cluster).keeps(last).installs(last, correctHash).resets(last).is({}).sends(1, installed)
    const next = commands(4, 1, 'd')

    cluster.server(1).sends(3, request(last)).core.matches.set(3, 3)
    cluster.server(1).receives(3, installed).is({})
    three.stores(next).is({})
    expect(cluster.checks.view(3).durable.index).toBe(4)

    three.stops()
    three.starts([1, 1, 1, 1], last)
    three.is({})
    expect(cluster.texts).toEqual([])
  })

  it('report a snapshot that no leader has sent', () => {
    expect(
      violationAfter((cluster) => cluster.server(3).votes({ term: 1, candidate: 1 }).keeps(last).installs(last, correctHash)),
    ).toBe('follower-commit')
  })

  it('report an answer to a snapshot that is not durable', () => {
    expect(violationAfter((cluster) => follower(cluster).installs(last, correctHash).resets(last).sends(1, installed))).toBe(
      'durable-acknowledgement',
    )
  })

  it('report a log with committed entries that is dropped for an older snapshot', () => {
    expect(violationAfter((cluster) => cluster.server(2).resets({ index: 2, term: 1 }))).toBe('safe-truncation')
  })

  it('report a server that follows another configuration than its log has', () => {
    const violation = violationAfter((cluster) => {
      const { servers } = cluster.server(2).core.configuration
      cluster.server(2).is({ configuration: { servers, settings: { leases: true } } })
    })

    expect(violation).toBe('latest-configuration')
  })

  it('report a snapshot with another state than the log leads to', () => {
    expect(violationAfter((cluster) => follower(cluster).keeps(last).installs(last, wrongHash))).toBe('snapshot-matches-log')

    const afterRestart = violationAfter((cluster) => {
      const two = cluster.server(2).keeps(last)
      two.stops()
      two.machine.hash = wrongHash
      two.starts([1, 1, 1], last)
    })
    expect(afterRestart).toBe('snapshot-matches-log')
  })

  it('report a snapshot of entries that are not committed, and one that takes a server back', () => {
    const other = { index: 3, term: 7 }
    expect(violationAfter((cluster) => cluster.server(3).receives(1, request(other)).installs(other, correctHash))).toBe(
      'safe-compaction',
    )

    const older = { index: 1, term: 1 }
    expect(violationAfter((cluster) => cluster.server(2).receives(1, request(older)).installs(older, 11))).toBe('safe-compaction')
  })

  it('report entries that go without a durable snapshot in their place', () => {
    const compacted =
      (snapshot: LogPosition | undefined) =>
      (cluster: WatchedCluster): void => {
        const two = cluster.server(2)
        if (snapshot !== undefined) two.keeps(snapshot)
        two.logStart = { index: 2, term: 1 }
        two.is({})
      }

    expect(violationAfter(compacted(undefined))).toBe('safe-compaction')
    expect(violationAfter(compacted({ index: 1, term: 1 }))).toBe('safe-compaction')
    expect(violationAfter(compacted(last))).toBeUndefined()
  })
})
