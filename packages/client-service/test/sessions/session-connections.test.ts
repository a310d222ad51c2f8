import { decodeSessionRecord } from '@copycat/replicated-state/test/white-box'
import type { Session, SessionRegistry } from '@copycat/replicated-state'
import { describe, expect, it } from 'vitest'
import type { LeaderLink } from '../../src/interfaces/leader-link.ts'
import type { EntryAppender } from '../../src/interfaces/replicated-log.ts'
import { type ConnectionReport, decodeConnectionReport, encodeConnectionReport } from '../../src/sessions/connection-report.ts'
import type { EventDelivery } from '../../src/sessions/event-delivery.ts'
import { SessionConnections } from '../../src/sessions/session-connections.ts'
import { fake } from '../fake.ts'

/** A member with the sessions 1 to 4. No state machine watches session 4. */
function memberWith(...bindings: number[]) {
  const sessions = [1, 2, 3, 4].map((id) => fake<Session>({ id, isConnected: true }))
  const bound = new Set(bindings)
  const logged: string[] = []
  const reports: ConnectionReport[] = []

  const leader = { isServing: true }
  const connections = new SessionConnections(
    fake<SessionRegistry>({ all: () => sessions.values(), get: (id) => sessions[id - 1], isConnectionWatched: (id) => id < 4 }),
    fake<EventDelivery>({ boundSessions: bound, isBound: (id) => bound.has(id) }),
    fake<LeaderLink>({
      isServing: () => leader.isServing,
      reportConnections: (bytes) => reports.push(decodeConnectionReport(bytes)),
    }),
    fake<EntryAppender>({
      add: (_, body) => logged.push(Object.values(decodeSessionRecord(body, new DataView(body.buffer), 0)).join(' ')),
    }),
  )

  const receive = (from: string, kind: ConnectionReport['kind'], ...ids: number[]): void =>
    connections.receive(from, encodeConnectionReport({ kind, sessions: ids }))
  return { connections, sessions, bound, logged, reports, leader, receive }
}

describe('a leader', () => {
  it('starts by disconnecting the watched sessions that no member has, and reconnects them at their next contact', () => {
    const { connections, logged, receive } = memberWith(1)

    receive('a', 'all', 2)
    connections.leadershipStarted()
    receive('b', 'connected', 3, 4)

    expect(logged).toEqual(['disconnect 3', 'reconnect 3'])
  })

  it('reconnects a session that its predecessor disconnected', () => {
    const { connections, sessions, logged } = memberWith(1, 2, 3)

    sessions[1]!.isConnected = false
    connections.leadershipStarted()

    expect(logged).toEqual(['reconnect 2'])
  })

  it('disconnects the clients of a follower that is lost or has restarted, unless they have moved', () => {
    const { connections, logged, receive } = memberWith()

    receive('a', 'all', 1, 2, 3)
    connections.leadershipStarted()
    receive('b', 'connected', 2)
    receive('a', 'disconnected', 2, 3)
    connections.peerDisconnected('a')
    receive('b', 'all')

    expect(logged).toEqual(['disconnect 3', 'disconnect 1', 'disconnect 2'])
  })

  it('logs what happened during a leadership transfer once that has failed', () => {
    const { connections, bound, logged, leader } = memberWith(1, 2, 3)
    connections.leadershipStarted()
    leader.isServing = false
    bound.delete(1)
    connections.bindingChanged(1)
    expect(logged).toEqual([])

    leader.isServing = true
    for (let second = 0; second < 2; second++) connections.everySecond()
    expect(logged).toEqual(['disconnect 1'])
  })
})

describe('a follower', () => {
  it('reports all its clients to a new leader, in messages of limited size', () => {
    const { connections, reports } = memberWith(...Array(9_000).keys())
    connections.roleChanged()

    expect(reports.map(({ kind, sessions }) => `${kind} ${sessions.length}`)).toEqual(['all 8000', 'connected 1000'])
  })

  it('repeats its report of a client that the log calls disconnected', () => {
    const { connections, sessions, reports } = memberWith(1, 2)

    connections.everySecond()
    sessions[1]!.isConnected = false
    connections.everySecond()

    expect(reports).toEqual([{ kind: 'connected', sessions: [2] }])
  })
})
