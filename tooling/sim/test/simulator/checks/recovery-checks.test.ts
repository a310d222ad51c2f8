import { describe, expect, it } from 'vitest'
import { correctCluster, first, second, violationAfter } from './correct-cluster.ts'
import { appendEntries, commands, type WatchedCluster } from './watched-cluster.ts'

describe('the checks of recovery', () => {
  const restarted =
    (terms: readonly number[]) =>
    (cluster: WatchedCluster): void => {
      const two = cluster.server(2)
      two.stops()
      two.starts(terms)
    }

  it('report an entry that no server wrote, and one that differs from the durable one', () => {
    expect(violationAfter(restarted([1, 1, 1, 7]))).toBe('crash-recovery')
    expect(violationAfter(restarted([1, 1, 2]))).toBe('crash-recovery')
  })

  it('report a log that no server ever had, although each of its entries existed', () => {
    const violation = violationAfter((cluster) => {
      const three = cluster.server(3).writes([commands(1, 2, 'x')])
      three.stops()
      three.starts([2, 1, 1])
    })

    expect(violation).toBe('log-matching')
  })

  it('report missing durable entries', () => {
    expect(violationAfter(restarted([1, 1]))).toBe('log-durability')
    expect(violationAfter(restarted([]))).toBe('log-durability')
  })

  it('report corruption that a server does not notice when it opens its disk', () => {
    const violation = violationAfter((cluster) => {
      cluster.corrupt.add(2)
      restarted([1])(cluster)
    })

    expect(violation).toBe('log-durability')
  })

  it('accept a server with an empty or an older disk', () => {
    const wiped = violationAfter((cluster) => {
      cluster.server(2).faultCounts.wipedDisk += 1
      restarted([1])(cluster)
    })
    expect(wiped).toBeUndefined()

    const olderDisk = violationAfter((cluster) => {
      cluster.checks.hasLostWrites(2)
      restarted([1])(cluster)
    })
    expect(olderDisk).toBeUndefined()
  })

  it('accept any state of unsynced writes after a power cut', () => {
    for (const terms of [
      [1, 1, 1],
      [1, 1, 1, 1],
    ]) {
      const cluster = correctCluster()
      const two = cluster.server(2)
      two.writes([commands(4, 1, 'd')]).is({})

      two.stops()
      two.hooks.onReset?.()
      two.starts(terms)
      expect(cluster.texts).toEqual([])
      expect(cluster.checks.view(2).durable.index).toBe(terms.length)
    }
  })
})

describe('mayLoseWrites', () => {
  it('is true if a majority without the member holds its entries and cannot need its vote', () => {
    const cluster = correctCluster()
    expect(cluster.checks.mayLoseWrites(2)).toBe(false)

    cluster
      .server(3)
      .receives(1, appendEntries({ blocks: [first, second], commitIndex: 3 }))
      .stores(first, second)
      .is({ currentTerm: 1 })
    expect(cluster.checks.mayLoseWrites(2)).toBe(false)

    cluster.server(3).votes({ term: 1, candidate: 1 })
    expect(cluster.checks.mayLoseWrites(2)).toBe(true)
  })

  it('is false for a corrupt member that may hold more than the others', () => {
    const cluster = correctCluster()
    cluster
      .server(3)
      .receives(1, appendEntries({ blocks: [first, second], commitIndex: 3 }))
      .stores(first, second)
      .is({ currentTerm: 1 })
      .votes({ term: 1, candidate: 1 })

    cluster.corrupt.add(2)
    expect(cluster.checks.mayLoseWrites(2)).toBe(true)

    cluster.server(2).writes([commands(4, 1, 'acknowledged, perhaps')])
    expect(cluster.checks.mayLoseWrites(2)).toBe(false)
  })
})
