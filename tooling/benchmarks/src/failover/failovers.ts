import { setTimeout as delay } from 'node:timers/promises'
import type { ProcessCluster } from '@copycat-tooling/chaos'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { TcpTransport } from '@copycat/transport-tcp'
import { secrets } from '../load/secrets.ts'

/** The signal for the leader. SIGKILL ends it, and its connections close. SIGSTOP pauses it, and its connections stay open. */
export type Blow = 'SIGKILL' | 'SIGSTOP'

/** The duration of one failover, in milliseconds after the signal. */
export interface Failover {
  /** Until the first put of any client was acknowledged. */
  readonly first: number
  /** Until a put of every client was acknowledged, also of the client at the old leader. */
  readonly every: number
}

/** Milliseconds between the signal and the puts. In this time the leader may still answer, and such answers must not count. */
const signalTakes = 1

/** Milliseconds after each run in which all members must have recovered. */
const settleTimeout = 20_000

/**
 * Sends a signal to the leader while a client is connected to each member, and measures how long the clients cannot write. Then
 * it restores the cluster.
 */
export async function failOver(cluster: ProcessCluster, blow: Blow): Promise<Failover> {
  const transport = new TcpTransport({ secrets })
  const clients = await Promise.all(
    cluster.members.map((first) =>
      CopycatClient.open({
        members: cluster.members,
        transport,
        strategy: ({ addresses }) => [first, ...addresses.filter(({ port }) => port !== first.port)],
      }),
    ),
  )

  const maps = await Promise.all(clients.map((client) => client.create('/failover', DistributedMap<string, string>)))
  const leader = await cluster.leader()
  const start = performance.now()
  process.kill(cluster.pidOf(leader), blow)
  await delay(signalTakes)

  const took = await Promise.all(
    maps.map(async (map) => {
      await map.set('key', blow)
      return performance.now() - start
    }),
  )

  if (blow === 'SIGSTOP') {
    process.kill(cluster.pidOf(leader), 'SIGCONT')
  } else {
    await cluster.kill(leader)
    await cluster.startMember(leader)
  }

  await waitUntilSettled(cluster)
  await Promise.all(clients.map((client) => client.close()))
  await transport.close()
  return { first: Math.min(...took), every: Math.max(...took) }
}

/** Waits until all members have the same leader and term, and the same log. */
async function waitUntilSettled(cluster: ProcessCluster): Promise<void> {
  for (const end = performance.now() + settleTimeout; ; await delay(10)) {
    const reports = await Promise.all(cluster.members.map(({ id }) => cluster.report(id)))
    const [one] = reports
    if (one?.leader !== undefined && reports.every((report) => report?.leader === one.leader && report?.term === one.term)) break
    if (performance.now() > end)
      throw new Error(`the members do not agree on a leader within ${settleTimeout} ms: ${JSON.stringify(reports)}`)
  }
  await cluster.caughtUp(settleTimeout)
}
