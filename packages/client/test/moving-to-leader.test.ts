import { MessageType } from '@copycat/protocol/wire'
import { describe, expect, it } from 'vitest'
import { anyServer, leaderFirst, type RaftClientOptions } from '../src/index.ts'
import type { ClientCore } from '../src/internal.ts'
import { closeClient, command } from './calls.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

const members = ['a', 'b', 'c'].map((host, at) => ({ id: at + 1, host, port: 1 }))

/** A client that has landed on the follower `b`, because `a` and `c` did not answer its first dials. */
async function openAtFollower(
  options: Partial<RaftClientOptions> = {},
): Promise<{ cluster: ScriptedCluster; client: ClientCore }> {
  const cluster = new ScriptedCluster()
  cluster.view = { leader: 0, members }
  for (const host of ['a', 'c']) cluster.hidden.add(host)
  const opening = cluster.client({ connectTimeout: 100, ...options })
  await cluster.context.advance(250)

  const client = await opening
  cluster.hidden.clear()
  cluster.dials.length = 0
  cluster.view = { leader: 1, members }
  return { cluster, client }
}

describe('A client at a follower', () => {
  it('moves to the leader, and to the next one, with the same session', async () => {
    const { cluster, client } = await openAtFollower()
    await cluster.context.advance(500)
    expect(client.connectedTo).toBe('a:1')

    cluster.view = { leader: 3, members }
    await cluster.context.advance(500)
    expect(client.connectedTo).toBe('c:1')
    expect(cluster.registrations).toHaveLength(1)
    expect(cluster.connections.filter(({ isOpen }) => isOpen)).toHaveLength(1)

    await closeClient(cluster, client)
  })

  it('also moves if leaderFirst is passed explicitly', async () => {
    const { cluster, client } = await openAtFollower({ strategy: leaderFirst })

    await cluster.context.advance(500)

    expect(client.connectedTo).toBe('a:1')

    await closeClient(cluster, client)
  })

  it('sends a call that is in flight again under the same number', async () => {
    const { cluster, client } = await openAtFollower()
    cluster.delay = 600

    const call = command(client)
    await cluster.context.advance(1_500)

    expect(call.status).toBe('ok')
    expect(cluster.commands.map(({ firstSequence }) => firstSequence)).toEqual([1, 1])

    await closeClient(cluster, client)
  })

  it('is served without a pause while the leader is out of reach, tries less and less often, and moves when it can', async () => {
    const { cluster, client } = await openAtFollower()
    cluster.hidden.add('a')

    for (let step = 0; step < 200; step++) {
      const call = command(client)
      await cluster.context.settle()
      expect(call.status).toBe('ok')

      await cluster.context.advance(step % 10 === 0 ? 500 : 100)
    }
    expect(client.connectedTo).toBe('b:1')
    expect(cluster.dials).toHaveLength(3)

    cluster.hidden.clear()
    await cluster.context.advance(10_000)
    expect(client.connectedTo).toBe('a:1')

    await closeClient(cluster, client)
  })

  it('goes back to a follower in time if the leader accepts the connection and stays silent', async () => {
    const { cluster, client } = await openAtFollower()

    cluster.onRequest = () => {
      if (cluster.connections.at(-1)!.remoteAddress === 'a:1') cluster.unanswered.add(MessageType.keepAlive)
      else cluster.unanswered.clear()
    }
    await cluster.context.advance(3_000)

    expect(client.connectedTo).not.toBe('a:1')
    expect(cluster.dials.filter(({ host }) => host === 'a')).toHaveLength(1)
    expect(client.session.isValid).toBe(true)

    await closeClient(cluster, client)
  })

  it.each<[string, Partial<RaftClientOptions>]>([
    ['was given one address', { members: ['b:1'] }],
    ['reaches the members by other addresses, as a browser does', { members: ['a:80', 'b:80', 'c:80'] }],
    ['has another strategy', { strategy: anyServer }],
  ])('stays if it %s', async (_, options) => {
    const { cluster, client } = await openAtFollower(options)

    await cluster.context.advance(3_000)

    expect(cluster.dials).toEqual([])

    await closeClient(cluster, client)
  })
})
