import { mkdtemp } from 'node:fs/promises'
import path from 'node:path'
import { freePorts } from '@copycat-tooling/chaos'
import { LoadClient } from '../load/load-client.ts'
import type { Traffic, TrafficResult } from '../load/messages.ts'
import { loadingFrom } from '../load/other-checkout.ts'
import { ascending, middle } from '../median.ts'
import { type PeerName, startPeer } from '../systems/peers.ts'
import type { System } from '../systems/system.ts'
import { type Percentiles, scenarios, type SystemLatency } from './report.ts'
import { SlowSyncs } from './slow-syncs.ts'

/** What the measurements of all systems share. */
interface Run {
  readonly syncs: SlowSyncs
  readonly directory: string
  /** Milliseconds of the warm-up, and of each scenario. */
  readonly duration: number
}

interface LatencyOptions {
  readonly peers: readonly PeerName[]
  /** Another checkout, whose Copycat is measured too. */
  readonly against: string | undefined
  readonly isQuick: boolean
}

/** Measures what three instances of a web application see, on each installed system whose syncs can be slowed down. */
export async function measureLatency(parent: string, { peers, against, isQuick }: LatencyOptions): Promise<SystemLatency[]> {
  const directory = await mkdtemp(path.join(parent, 'latency-'))
  const syncs = SlowSyncs.compile(directory)
  if (syncs === undefined) return []

  if (peers.includes('etcd')) console.error("etcd's latency is not measured, because its syncs cannot be slowed down")
  const run = { syncs, directory, duration: isQuick ? 1_000 : 8_000 }

  return run.syncs.applyTo(async () => {
    const results: SystemLatency[] = []
    for (const thread of ['main', 'worker'] as const) {
      results.push(await measureCopycat(thread, run))
      if (against !== undefined) results.push(await measureCopycat(thread, run, against))
    }

    for (const name of ['zookeeper', 'redis-fsync'] as const) {
      const system = peers.includes(name) ? await startPeer(name, directory) : undefined
      if (system !== undefined) results.push(await measureServers(system, run))
    }
    return results
  })
}

async function measureCopycat(thread: 'main' | 'worker', run: Run, checkout?: string): Promise<SystemLatency> {
  const members = (await freePorts(3)).map((port, at) => ({ id: at + 1, host: '127.0.0.1', port }))
  const directory = await mkdtemp(path.join(run.directory, 'copycat-'))
  const build = checkout === undefined ? 'Copycat' : `Copycat of ${path.basename(checkout)}`
  const name = thread === 'main' ? build : `${build} in a worker thread`
  const nodeOptions = checkout === undefined ? [] : loadingFrom(checkout)

  return measure({ name, mayBeStale: false, nodeOptions }, run, (instance, at) =>
    instance.embed({ members, memberId: at + 1, directory: path.join(directory, String(at)), thread }),
  )
}

async function measureServers(system: System, run: Run): Promise<SystemLatency> {
  try {
    const leader = await system.address('leader')
    const follower = await system.address('follower')
    const contender = { name: system.name, mayBeStale: leader.kind === 'zookeeper' }
    return await measure(contender, run, (instance, at) => instance.open(at === 0 ? leader : follower))
  } finally {
    await system.stop()
  }
}

async function measure(
  { name, mayBeStale, nodeOptions }: { readonly name: string; readonly mayBeStale: boolean; readonly nodeOptions?: string[] },
  { syncs, duration }: Run,
  open: (instance: LoadClient, at: number) => Promise<void>,
): Promise<SystemLatency> {
  const instances = Array.from({ length: 3 }, () => new LoadClient(nodeOptions))
  const offer = (traffic: Pick<Traffic, 'rate' | 'isBusy'>): Promise<TrafficResult[]> =>
    Promise.all(instances.map((instance, seed) => instance.runTraffic({ ...traffic, duration, seed, mayBeStale })))

  try {
    await Promise.all(instances.map(open))
    await Promise.all(instances.map((instance, seed) => instance.prepareTraffic(seed)))

    // Let Java and Node.js compile their code, and then let the compilers finish under the normal load.
    // The load rises in steps, because cold code can't keep up with the highest rate on a small machine.
    for (const rate of [100, 300, 100]) await offer({ rate, isBusy: false })

    const result: SystemLatency = { name, writes: [], reads: [] }
    for (const { title, syncMillis, isBusy } of scenarios) {
      console.error(`latency with ${title}; ${name}`)
      syncs.setDelay(syncMillis)
      const parts = await offer({ rate: 100, isBusy })

      const writes = percentilesOf(parts.flatMap((part) => part.writes))
      if (writes.median < syncMillis) throw new Error(`the syncs of ${name} were not slowed down, so its figures would be wrong`)
      result.writes.push(writes)
      result.reads.push(percentilesOf(parts.flatMap((part) => part.reads)))
    }
    return result
  } finally {
    syncs.setDelay(0)
    await Promise.all(instances.map((instance) => instance.kill()))
  }
}

function percentilesOf(latencies: readonly number[]): Percentiles {
  const sorted = ascending(latencies)
  return { median: middle(sorted), p99: sorted[Math.ceil(0.99 * sorted.length) - 1]! }
}
