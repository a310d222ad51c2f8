import { setTimeout as delay } from 'node:timers/promises'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { TcpTransport } from '@copycat/transport-tcp'
import { afterEach, expect, it } from 'vitest'
import { ProcessCluster } from '../src/process-cluster.ts'

let cluster: ProcessCluster | undefined

afterEach(() => cluster?.stop())

/**
 * The leader's application blocks while a client goes on writing.
 * @returns what changed, and how many puts were acknowledged meanwhile.
 */
async function blockLeader(running: ProcessCluster, milliseconds: number) {
  const client = await CopycatClient.open({ members: running.addresses, transport: new TcpTransport() })
  const states: string[] = []
  client.session.onStateChange((state) => states.push(state))

  const map = await client.create('/blocked', DistributedMap<string, number>)
  const leader = await running.leader()
  const before = await running.report(leader)
  running.block(leader, milliseconds)

  let puts = 0
  for (const end = performance.now() + milliseconds; performance.now() < end; puts++) {
    await map.set('key', puts)
    await delay(5)
  }

  const after = await running.report(leader)
  await map.set('key', puts)
  await client.close()
  return { leader, before: before!, after: after!, puts, states }
}

it('a leader in a worker still leads while its application blocks the event loop for 3 s', async () => {
  cluster = await ProcessCluster.start({ thread: 'worker' })

  const { leader, before, after, puts, states } = await blockLeader(cluster, 3_000)

  expect(after).toMatchObject({ state: 'leader', term: before.term, leader, session: { id: before.session?.id, states: [] } })
  expect(puts).toBeGreaterThan(50)
  expect(states).toEqual(['CLOSED'])
})

it('an application that blocks the thread of its leader for 1 s loses no session', async () => {
  cluster = await ProcessCluster.start()

  const { before, after, states } = await blockLeader(cluster, 1_000)

  expect(after.session).toEqual({ id: before.session?.id, states: [] })
  expect(states).toEqual(['CLOSED'])
})
