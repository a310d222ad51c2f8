import { SessionExpiredError } from '@copycat/protocol'
import { encodeSessionEnded, MessageType } from '@copycat/protocol/wire'
import { describe, expect, it } from 'vitest'
import type { SessionRecovery } from '../src/index.ts'
import { closeClient, command, statusesOf, type TrackedCall } from './calls.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

describe('RaftClient without its session', () => {
  it('fails every call if it does not recover', async () => {
    const cluster = new ScriptedCluster()
    const client = await cluster.client({ recovery: 'close' })
    cluster.behavior = 'expired'

    const inFlight = command(client)
    await cluster.context.advance(2_000)
    const later = command(client)
    await cluster.context.settle()

    expect(inFlight.status).toBe('SESSION_EXPIRED unknown')
    expect(later.status).toBe('SESSION_EXPIRED not-applied')
    expect(client.session.state).toBe('EXPIRED')
    expect(client.isOpen).toBe(false)
    expect(cluster.registrations).toHaveLength(1)
    expect(cluster.context.timerCount).toBe(0)

    await closeClient(cluster, client)
  })

  it('registers another session if it recovers, reports the gap and repeats no command (X7)', async () => {
    const cluster = new ScriptedCluster()
    const client = await cluster.client({ recovery: 'recover' })

    const recoveries: SessionRecovery[] = []
    const callsOfListeners: TrackedCall[] = []
    client.onRecover((recovery) => {
      recoveries.push(recovery)
      callsOfListeners.push(command(client))
    })

    let gaps = 0
    client.onGap(() => gaps++)
    const { session: first } = client
    const { lease } = first

    command(client)
    await cluster.context.settle()
    cluster.behavior = 'expired'
    const lost = command(client)

    const states: string[] = []
    first.onStateChange((state) => {
      states.push(state)
      if (state === 'EXPIRED') callsOfListeners.push(command(client))
    })
    await cluster.context.advance(1_000)

    expect([lost.status, ...statusesOf(callsOfListeners)]).toEqual(['SESSION_EXPIRED unknown', 'ok', 'ok'])

    // Listeners stay for the next session.
    expect(states).toEqual(['EXPIRED', 'CONNECTED'])
    expect(lease.isValid()).toBe(false)
    expect(recoveries).toEqual([{ previous: first, session: client.session, missed: { after: 100, through: 20 } }])
    expect(gaps).toBe(1)
    expect(client.session).toMatchObject({ id: 20, state: 'CONNECTED' })
    expect(cluster.registrations.map(({ replaces }) => replaces)).toEqual([0, 10])

    // The cluster ends the old session only for a client that has its key.
    const [original, replacement] = cluster.registrations
    expect(replacement!.key).not.toEqual(original!.key)
    expect(replacement!.replacedKey).toEqual(original!.key)
    expect(cluster.commands.filter(({ session }) => session === 20)).toMatchObject([
      { firstSequence: 1, count: 1 },
      { firstSequence: 2, count: 1 },
    ])

    await closeClient(cluster, client)
  })

  it('does not report a new session as connected if it may have expired before its response was read', async () => {
    const cluster = new ScriptedCluster()
    const client = await cluster.client({ recovery: 'recover' })
    const states: [reported: string, actual: string][] = []
    client.onStateChange((state) => states.push([state, client.session.state]))

    cluster.behavior = 'expired'
    cluster.onRequest = (type) => {
      if (type !== MessageType.register) return
      cluster.onRequest = () => {}

      // The process is stopped while the answer is under way.
      cluster.context.nextTurn(() => cluster.context.stall(2_000))
    }

    command(client)
    await cluster.context.advance(5_000)

    expect(states).toEqual([
      ['EXPIRED', 'EXPIRED'],
      ['SUSPENDED', 'SUSPENDED'],
      ['CONNECTED', 'CONNECTED'],
    ])

    await closeClient(cluster, client)
  })

  it('registers another session when the old one ends while it moves to another server', async () => {
    const cluster = new ScriptedCluster()
    const client = await cluster.client({ recovery: 'recover' })

    cluster.kill()
    cluster.behavior = 'serving'

    cluster.onRequest = (type) => {
      if (type !== MessageType.keepAlive) return
      cluster.onRequest = () => {}

      // The answer to the keep-alive is in flight already.
      cluster.context.nextTurn(() => {
        cluster.connections.at(-1)!.handlers.get(MessageType.sessionEnded)!(
          encodeSessionEnded({ session: 10, error: new SessionExpiredError('ended by an operator') }),
          undefined,
        )
      })
    }
    await cluster.context.advance(500)
    expect(client.session).toMatchObject({ id: 20, state: 'CONNECTED' })

    const next = command(client)
    await cluster.context.settle()
    expect(next.status).toBe('ok')

    await closeClient(cluster, client)
  })

  it('calls the recovery function, and closes if it throws', async () => {
    const cluster = new ScriptedCluster()
    let asked = 0
    const client = await cluster.client({
      recovery: () => {
        asked += 1
        if (asked === 2) throw new Error('no idea')
        return 'recover'
      },
    })

    // The first expiry leads to session 20, and the second one to no further session.
    for (const id of [20, 20]) {
      cluster.behavior = 'expired'
      command(client)
      await cluster.context.advance(1_000)
      expect(client.session.id).toBe(id)
    }

    expect(asked).toBe(2)
    expect(client.session.state).toBe('EXPIRED')

    await closeClient(cluster, client)
  })

  it.each([
    ['nothing', () => undefined],
    ['a promise', () => Promise.resolve('recover')],
    ['a rejected promise', () => Promise.reject(new Error('late'))],
    ['an unknown word', () => 'again'],
  ])('closes if the recovery function returns %s', async (_, answer) => {
    const cluster = new ScriptedCluster()
    const client = await cluster.client({ recovery: answer as unknown as () => 'recover' })

    cluster.behavior = 'expired'
    const lost = command(client)
    await cluster.context.advance(1_000)
    const later = command(client)
    await cluster.context.advance(10_000)

    expect(lost.status).toBe('SESSION_EXPIRED unknown')
    expect(later.status).toBe('SESSION_EXPIRED not-applied')
    expect(client.isOpen).toBe(false)

    await closeClient(cluster, client)
  })
})
