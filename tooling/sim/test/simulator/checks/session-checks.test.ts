import type { Role } from '@copycat/consensus'
import type { Block } from '@copycat/raft-types'
import { describe, expect, it } from 'vitest'
import { correctCluster, violationAfter } from './correct-cluster.ts'
import { acknowledgement, type ScriptedServer, sessionBlock, type WatchedCluster } from './watched-cluster.ts'

// The correct cluster has three entries. The next one registers a session, whose id is its index.
const session = 4
const nextIndex = session + 1

const registration = {
  kind: 'register',
  client: new Uint8Array(16),
  timeout: 1_000,
  replaces: 0,
  origin: { account: 'web', name: 'web-1', address: '10.0.0.7:1' },
} as const
const registered = sessionBlock(session, 1, registration)
const expiry = ({ lastRenewal, index = nextIndex + 1 }: { lastRenewal: number; index?: number }): Block =>
  sessionBlock(index, 1, { kind: 'expire', session, lastRenewal })

/** Any hash will do, as long as all servers have the same one. */
const hashAfter = ({ firstIndex }: Block): number => 100 + firstIndex

/** The leader applies the registration and these blocks. `endsSession` says whether it ends the session at the last one. */
function violationAfterApplying(blocks: readonly Block[], { endsSession }: { endsSession: boolean }): string | undefined {
  return violationAfter((cluster) => {
    const leader = cluster.server(1)
    const log = [registered, ...blocks]
    for (const block of log) cluster.replicate(block)

    leader.sessions.add(session)
    for (const block of log) {
      if (endsSession && block === log.at(-1)) leader.sessions.delete(session)
      leader.applies(block, hashAfter(block))
    }
  })
}

describe('the checks of sessions', () => {
  it('report the end of a session that was renewed after the renewal which the expiry names', () => {
    const renewal = sessionBlock(nextIndex, 1, { kind: 'keepAlive', session, acknowledgedSequence: 0, eventIndex: 0 })
    const outdated = expiry({ lastRenewal: registered.firstIndex })
    const current = expiry({ lastRenewal: renewal.firstIndex })

    expect(violationAfterApplying([renewal, outdated], { endsSession: true })).toBe('session-lease')
    expect(violationAfterApplying([renewal, outdated], { endsSession: false })).toBeUndefined()
    expect(violationAfterApplying([renewal, current], { endsSession: true })).toBeUndefined()
  })

  it('count it as a renewal when a client registers again', () => {
    const again = sessionBlock(nextIndex, 1, registration)
    const outdated = expiry({ lastRenewal: registered.firstIndex })

    expect(violationAfterApplying([again, outdated], { endsSession: false })).toBeUndefined()
    expect(violationAfterApplying([again, outdated], { endsSession: true })).toBe('session-lease')
  })

  it('report a session that still exists after another one has replaced it', () => {
    const successor = sessionBlock(nextIndex, 1, { ...registration, client: new Uint8Array(16).fill(1), replaces: session })

    expect(violationAfterApplying([successor], { endsSession: true })).toBeUndefined()
    expect(violationAfterApplying([successor], { endsSession: false })).toBe('session-cleanup')
  })

  it.each([
    { verdict: 'accept', when: 'at the same entry', endedAt: nextIndex, expected: undefined },
    { verdict: 'report', when: 'at another entry', endedAt: nextIndex - 1, expected: 'session-cleanup' },
    { verdict: 'report', when: 'at no entry', endedAt: undefined, expected: 'session-cleanup' },
  ])("$verdict a follower that records an operator's end of a session $when", ({ endedAt, expected }) => {
    const decision = sessionBlock(nextIndex, 1, { kind: 'end', session })
    const applyDecision = (server: ScriptedServer, recordedEnd: number | undefined): void => {
      server.sessions.add(session)
      server.applies(registered, hashAfter(registered))
      server.sessions.delete(session)
      server.machine.endOf = () => recordedEnd
      server.applies(decision, hashAfter(decision))
    }
    const cluster = correctCluster().replicate(registered).replicate(decision)

    applyDecision(cluster.server(1), decision.firstIndex)
    applyDecision(cluster.server(2), endedAt)

    expect(cluster.broken[0]).toBe(expected)
    expect(cluster.checks.wasEndedByOperator(session)).toBe(true)
    expect(cluster.checks.wasEndedByOperator(session + 1)).toBe(false)
  })

  it('report a leader that ends a session after a pause, before it has heard another server', () => {
    const ends = (cluster: WatchedCluster, { isHeard, role = 'leader' }: { isHeard: boolean; role?: Role }): void => {
      const one = cluster.server(1).is({ lastApplied: 3 })
      cluster.now += 600
      one.process.resumedAt = cluster.now
      if (isHeard) one.receives(2, acknowledgement(1, 3))
      one.core.role = role
      one.writes([expiry({ lastRenewal: 0, index: 4 })])
    }

    expect(violationAfter((cluster) => ends(cluster, { isHeard: false }))).toBe('session-lease')
    expect(violationAfter((cluster) => ends(cluster, { isHeard: true }))).toBeUndefined()
    // A leader that was replaced meanwhile copies the decision of its successor.
    expect(violationAfter((cluster) => ends(cluster, { isHeard: false, role: 'follower' }))).toBeUndefined()
  })
})
