import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { TcpTransport } from '@copycat/transport-tcp'
import { afterEach, expect, it, onTestFinished } from 'vitest'
import { ProcessCluster } from '../src/process-cluster.ts'
import { startProgram } from '../src/program.ts'
import type { FromStallingClient } from '../src/stalling-client-messages.ts'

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
    await map.put('key', puts)
    await delay(5)
  }
  const after = await running.report(leader)
  await map.put('key', puts)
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

it('a helper thread renews the session of a blocked client for half the session timeout, and no longer', async () => {
  cluster = await ProcessCluster.start({ stateMachine: 'append' })
  const [sessionTimeout, firstStall] = [4_000, 1_800]
  const wakeFile = path.join(cluster.directory, 'wake')
  const program = startProgram(new URL('../src/stalling-client-process.ts', import.meta.url), {
    members: cluster.addresses,
    name: 'blocked',
    sessionTimeout,
    firstStall,
    wakeFile,
  })
  onTestFinished(() => void program.process.kill())
  // The second stall lasts until the cluster has ended the session.
  for (const isOpen of [true, false]) await expect.poll(() => cluster!.hasSession('blocked'), { timeout: 30_000 }).toBe(isOpen)
  const message = once(program.process, 'message') as Promise<[FromStallingClient]>
  writeFileSync(wakeFile, '')
  const [[{ told, ages, hasEnded }], code] = await Promise.all([message, program.ended])
  expect(told.map(({ isValid }) => isValid)).toEqual([true, false])
  // A reported stall is too short by at most the time between two checks.
  expect(told[0]!.milliseconds).toBeGreaterThan(firstStall - sessionTimeout / 12)
  // Only the helper thread can have renewed the session during a stall.
  expect(ages[0]).toBeLessThan(firstStall)
  expect(told[1]!.milliseconds - ages[1]!).toBeLessThan(0.55 * sessionTimeout)
  expect([hasEnded, code], program.stderr()).toEqual([true, 0])
})
