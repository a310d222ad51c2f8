import type { Role } from '@copycat/consensus'
import type { Block } from '@copycat/raft-types'
import { describe, expect, it } from 'vitest'
import { violationAfter } from './correct-cluster.ts'
import { acknowledgement, sessionBlock, type WatchedCluster } from './watched-cluster.ts'

describe('the checks of sessions', () => {
  const registered = sessionBlock(4, 1, {
    kind: 'register',
    client: new Uint8Array(16),
    timeout: 1_000,
    replaces: 0,
    origin: { account: 'web', name: 'web-1', address: '10.0.0.7:1' },
  })
  const renewal = sessionBlock(5, 1, { kind: 'keepAlive', session: 4, acknowledgedSequence: 0, eventIndex: 0 })
  const expiry = ({ lastRenewal, index = 6 }: { lastRenewal: number; index?: number }): Block =>
    sessionBlock(index, 1, { kind: 'expire', session: 4, lastRenewal })

  it('report the end of a session that was renewed after the renewal which the expiry names (I40)', () => {
    const applyExpiry = (cluster: WatchedCluster, lastRenewal: number, { isOpen }: { isOpen: boolean }): void => {
      const one = cluster.server(1)
      for (const block of [registered, renewal, expiry({ lastRenewal })]) cluster.replicate(block)
      one.sessions.add(4)
      one.applies(registered, 13).applies(renewal, 14)
      if (!isOpen) one.sessions.delete(4)
      one.applies(expiry({ lastRenewal }), 15)
    }

    expect(violationAfter((cluster) => applyExpiry(cluster, 4, { isOpen: false }))).toBe('I40')
    expect(violationAfter((cluster) => applyExpiry(cluster, 4, { isOpen: true }))).toBeUndefined()
    expect(violationAfter((cluster) => applyExpiry(cluster, 5, { isOpen: false }))).toBeUndefined()
  })

  it('a client that registers again renews its session (I39, I40)', () => {
    const again = sessionBlock(5, 1, {
      kind: 'register',
      client: new Uint8Array(16),
      timeout: 1_000,
      replaces: 0,
      origin: { account: 'web', name: 'web-1', address: '10.0.0.7:1' },
    })

    const applyExpiry = (cluster: WatchedCluster, { isOpen }: { isOpen: boolean }): void => {
      const one = cluster.server(1)
      for (const block of [registered, again, expiry({ lastRenewal: 4 })]) cluster.replicate(block)
      one.sessions.add(4)
      one.applies(registered, 13).applies(again, 14)
      if (!isOpen) one.sessions.delete(4)
      one.applies(expiry({ lastRenewal: 4 }), 15)
    }

    expect(violationAfter((cluster) => applyExpiry(cluster, { isOpen: true }))).toBeUndefined()
    expect(violationAfter((cluster) => applyExpiry(cluster, { isOpen: false }))).toBe('I40')
  })

  it('report a session that still exists after another one has replaced it (I39)', () => {
    const successor = sessionBlock(5, 1, {
      kind: 'register',
      client: new Uint8Array(16).fill(1),
      timeout: 1_000,
      replaces: 4,
      origin: { account: 'web', name: 'web-1', address: '10.0.0.7:1' },
    })

    const applyReplacement = (cluster: WatchedCluster, { isOpen }: { isOpen: boolean }): void => {
      const one = cluster.server(1)
      for (const block of [registered, successor]) cluster.replicate(block)
      one.sessions.add(4)
      one.applies(registered, 13)
      if (!isOpen) one.sessions.delete(4)
      one.applies(successor, 14)
    }

    expect(violationAfter((cluster) => applyReplacement(cluster, { isOpen: false }))).toBeUndefined()
    expect(violationAfter((cluster) => applyReplacement(cluster, { isOpen: true }))).toBe('I39')
  })

  it('report a server that keeps a session which an operator has ended, or ends it at another entry (I39)', () => {
    const decision = sessionBlock(5, 1, { kind: 'end', session: 4 })
    const ends = (cluster: WatchedCluster, endedAt: number | undefined): void => {
      for (const block of [registered, decision]) cluster.replicate(block)
      for (const [id, at] of [
        [1, 5],
        [2, endedAt],
      ] as const) {
        const server = cluster.server(id)
        server.sessions.add(4)
        server.applies(registered, 13)
        server.sessions.delete(4)
        server.machine.endOf = () => at
        server.applies(decision, 14)
      }

      expect(cluster.checks.wasEndedByOperator(4)).toBe(true)
      expect(cluster.checks.wasEndedByOperator(5)).toBe(false)
    }

    expect(violationAfter((cluster) => ends(cluster, 5))).toBeUndefined()
    expect(violationAfter((cluster) => ends(cluster, 4))).toBe('I39')
    expect(violationAfter((cluster) => ends(cluster, undefined))).toBe('I39')
  })

  it('report a leader that ends a session after a pause, before it has heard another server (I40)', () => {
    const ends = (cluster: WatchedCluster, { isHeard, role = 'leader' }: { isHeard: boolean; role?: Role }): void => {
      const one = cluster.server(1).is({ lastApplied: 3 })
      cluster.now += 600
      one.process.resumedAt = cluster.now
      if (isHeard) one.receives(2, acknowledgement(1, 3))
      one.core.role = role
      one.writes([expiry({ lastRenewal: 0, index: 4 })])
    }

    expect(violationAfter((cluster) => ends(cluster, { isHeard: false }))).toBe('I40')
    expect(violationAfter((cluster) => ends(cluster, { isHeard: true }))).toBeUndefined()
    // A leader that was replaced meanwhile copies the decision of its successor.
    expect(violationAfter((cluster) => ends(cluster, { isHeard: false, role: 'follower' }))).toBeUndefined()
  })
})
