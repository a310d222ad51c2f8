import { RaftClient } from '@copycat/client'
import { TcpTransport } from '@copycat/transport-tcp'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { Complain, Count, Fill } from '../src/answer-machine.ts'
import { GreedyClient } from '../src/greedy-client.ts'
import { ProcessCluster } from '../src/process-cluster.ts'

const transport = new TcpTransport()
let cluster: ProcessCluster

beforeAll(async () => {
  cluster = await ProcessCluster.start({
    stateMachine: 'answer',
    nodeOptions: ['--max-old-space-size=256'],
    // The members share a machine with the greedy clients: nobody else shall lead because of that.
    electionTimeout: 5_000,
    heartbeatInterval: 500,
  })
})

afterAll(async () => {
  await transport.close()
  await cluster.stop()
})

/** Clients in turn ask for 100 KB a command, or for errors of 20,000 characters, each until the leader refuses more. */
async function demand(clients: number): Promise<{ refusals: readonly (string | undefined)[]; sentBytes: number }> {
  const leaderId = await cluster.leader()
  const leader = cluster.members.find(({ id }) => id === leaderId)!
  const refusals: (string | undefined)[] = []
  let sentBytes = 0

  for (let name = 1; name <= clients; name++) {
    const client = await GreedyClient.open(await transport.connect(leader), name)
    const command = name % 4 === 0 ? new Complain(20_000) : new Fill(100_000)

    let refusal: string | undefined
    for (let frame = 0; frame < 100 && refusal === undefined; frame++) refusal = await client.send(command, 400)
    refusals.push(refusal)
    sentBytes += client.sentBytes
  }

  return { refusals, sentBytes }
}

it('clients that ask for large results and acknowledge none are refused, and all others go on, after a restart too', async () => {
  const client = await RaftClient.open({ members: cluster.members, transport })
  let count = 0
  let isOver = false
  const work = (async () => {
    for (; !isOver; await new Promise((resolve) => setTimeout(resolve, 10))) {
      expect(await client.submit(new Count())).toBe(++count)
    }
  })()

  const { refusals, sentBytes } = await demand(8)
  isOver = true

  await work
  expect(refusals).toEqual(Array.from({ length: 8 }, () => 'COPYCAT_OVERLOADED'))
  // Without limits, each of them would make every member keep gigabytes for such requests.
  expect(sentBytes).toBeLessThan(2e6)

  const memory = async (): Promise<number> => {
    const reports = await Promise.all(cluster.members.map(({ id }) => cluster.report(id)))
    return Math.max(...reports.map((report) => report?.rssBytes ?? Infinity))
  }

  expect(await memory()).toBeLessThan(800e6)

  for (const { id } of cluster.members) await cluster.kill(id)
  await Promise.all(cluster.members.map(({ id }) => cluster.startMember(id)))
  expect(await client.submit(new Count())).toBe(count + 1)
  expect(await memory()).toBeLessThan(800e6)

  await client.close()
})
