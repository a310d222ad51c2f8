import { afterEach, expect, it } from 'vitest'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { TcpTransport } from '@copycat/transport-tcp'
import { ProcessCluster } from '../src/process-cluster.ts'

const kills = 30

let cluster: ProcessCluster | undefined

afterEach(() => cluster?.stop())

it(`writes continue after a SIGKILL of the leader: the median of ${kills} is at most 250 ms, the worst 1.5 s`, async () => {
  cluster = await ProcessCluster.start()
  const client = await CopycatClient.open({ members: cluster.addresses, transport: new TcpTransport() })
  const map = await client.create('/failover', DistributedMap<string, number>)
  const gaps: number[] = []

  for (let kill = 0; kill < kills; kill++) {
    const leader = await cluster.leader()
    await map.set('before', kill)
    const start = performance.now()
    const killed = cluster.kill(leader)
    await killed

    // One in flight: the first put that is submitted after the kill and acknowledged ends the gap.
    await map.set('after', kill)
    gaps.push(performance.now() - start)
    await cluster.startMember(leader)
    await cluster.caughtUp()
  }

  await client.close()
  gaps.sort((a, b) => a - b)
  const median = gaps[Math.floor(gaps.length / 2)]!
  const worst = gaps.at(-1)!
  console.log(`failover of ${kills} kills: ${gaps[0]!.toFixed(0)} - ${median.toFixed(0)} - ${worst.toFixed(0)} ms`)

  expect(median).toBeLessThanOrEqual(250)
  expect(worst).toBeLessThanOrEqual(1_500)
})

it('a cluster that has just started takes 1000 puts at once within 5 s', async () => {
  cluster = await ProcessCluster.start()
  const client = await CopycatClient.open({ members: cluster.addresses, transport: new TcpTransport() })
  const map = await client.create('/burst', DistributedMap<number, string>)
  const start = performance.now()

  await Promise.all(Array.from({ length: 1_000 }, (_, key) => map.set(key, 'x'.repeat(100))))
  const took = performance.now() - start
  const size = await map.size()
  await client.close()
  console.log(`1000 puts at once: ${took.toFixed(0)} ms`)

  expect(size).toBe(1_000)
  expect(took).toBeLessThan(5_000)
})
