import { MessageType } from '@copycat/protocol/wire'
import { describe, expect, it } from 'vitest'
import { closeClient } from './calls.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

/** A client that is connected to `a`, and would try `b` and then `c` next. */
async function openLeaseHolder() {
  const cluster = new ScriptedCluster()
  cluster.sessionTimeout = 5_000
  const client = await cluster.client({ strategy: () => ['a', 'b', 'c'].map((host) => ({ host, port: 1 })) })

  const { lease } = client
  return { cluster, client, lease, hold: lease.hold() }
}

it('renews every tenth of the timeout until the last hold is closed, and then every third', async () => {
  const { cluster, client, lease, hold } = await openLeaseHolder()
  lease.hold().close()

  await cluster.context.advance(5_100)
  expect(cluster.timesOf(MessageType.keepAlive)).toHaveLength(10)

  hold.close()
  await cluster.context.advance(5_100)
  expect(cluster.timesOf(MessageType.keepAlive)).toHaveLength(13)

  await closeClient(cluster, client)
})

describe('A holder that reconnects', () => {
  it('keeps its lease although its first choice is frozen', async () => {
    const { cluster, client, lease } = await openLeaseHolder()
    cluster.hidden.add('b')

    cluster.connections[0]!.close()
    await cluster.context.advance(1_000)
    expect(client.connectedTo).toBe('c:1')

    await cluster.context.advance(5_000)
    expect(lease.isValid()).toBe(true)

    await closeClient(cluster, client)
  })

  it('keeps its place in the queue of a busy server, and dials no server twice', async () => {
    const { cluster, client, lease } = await openLeaseHolder()
    for (const host of ['a', 'b', 'c']) cluster.dialDelays.set(host, 3_200)

    cluster.connections[0]!.close()
    await cluster.context.advance(8_000)

    expect({ server: client.connectedTo, isValid: lease.isValid() }).toEqual({ server: 'b:1', isValid: true })
    expect(cluster.dials.map(({ host }) => host)).toEqual(['a', 'b', 'c', 'a'])
    expect(cluster.connections).toHaveLength(2)

    await closeClient(cluster, client)
  })

  it('falls back on the slower connection if the quicker server does not serve it', async () => {
    const { cluster, client, lease } = await openLeaseHolder()
    cluster.dialDelays.set('b', 1_500)
    cluster.behavior = 'silent'

    cluster.connections[0]!.close()
    await cluster.context.advance(2_000)
    cluster.behavior = 'serving'
    await cluster.context.advance(3_000)

    expect({ server: client.connectedTo, isValid: lease.isValid() }).toEqual({ server: 'b:1', isValid: true })
    expect(cluster.dials).toHaveLength(3)

    await closeClient(cluster, client)
  })
})
