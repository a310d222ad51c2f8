import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { DistributedMap, DistributedQueue } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'
import { getMetricsFromIterator, type PromData, type PromHistogramData, type PromMetrics } from 'prom2javascript'
import { Registry } from '@prometheus-io/client'
import { Registry as PromClientRegistry } from 'prom-client'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { collectMetrics } from '../src/index.ts'

// What is written to the map. It takes more than 1 % of the quota.
const writes = 20
const valueBytes = 20_000
const maxMemoryBytes = 16 * 2 ** 20

const packageFile = (name: string): string => readFileSync(new URL(`../${name}`, import.meta.url), 'utf8')

/** What a metric is: its name, type and help. */
type Description = readonly [name: string, type: string, help: string]

/** The table of the README, as Prometheus shows it. */
function metricsOfReadme(): Description[] {
  const rows = packageFile('README.md').matchAll(/^\| `(copycat[\w.]+)` \| (\w+) \| `([^`]+)` \| (.*?)(?: \(`[^)]*`\))? \|$/gm)
  const suffixes: Record<string, string> = { s: '_seconds', d: '_days', By: '_bytes' }
  return [...rows].map(([, name, type, unit, help]) => {
    const suffix = (suffixes[unit!] ?? '') + (type === 'counter' ? '_total' : '')
    return [name!.replaceAll('.', '_') + suffix, type!, help!]
  })
}

describe('metrics of a cluster of three, scraped over HTTP', () => {
  const register = new Registry()
  const listener = collectMetrics({ register })
  const server = createServer((_request, response) => void register.metrics().then((text) => response.end(text)))

  let cluster: TestCluster
  let leader: number
  let map: DistributedMap<number, string>
  let metrics: PromMetrics

  const scrape = async (): Promise<void> => {
    const response = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`)
    const text = await response.text()
    metrics = await getMetricsFromIterator(text.split('\n').values())
  }

  /** The values of a metric by member, or by another label. Of a histogram, how often it was observed. */
  const values = (name: string, label = 'copycat_member_id'): Record<string, number> => {
    const samples = metrics[name]!.data as (PromData | PromHistogramData)[]
    return Object.fromEntries(samples.map((one) => [one.labels[label]!, 'count' in one ? one.count : one.value]))
  }

  const byMember = <T>(value: (id: number) => T): Record<string, T> =>
    Object.fromEntries(cluster.members.map((id) => [id, value(id)]))

  beforeAll(async () => {
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    cluster = await TestCluster.open({ size: 3, resources: [DistributedMap, DistributedQueue], maxMemoryBytes })
    leader = await cluster.leader()
    const client = await cluster.client()
    map = await client.create('/map', DistributedMap<number, string>)

    const queue = await client.create('/mails', DistributedQueue<string>)
    for (const mail of ['a', 'b', 'c']) await cluster.until(queue.add(mail))
    for (let key = 0; key < writes; key++) await cluster.until(map.set(key, 'x'.repeat(valueBytes)))
    await cluster.advance(2_000)
    await scrape()
  }, 60_000)

  afterAll(async () => {
    await cluster.close()
    server.close()
    listener.close()
  })

  it('are those of the table in the README', () => {
    const exported = Object.entries(metrics).map(([name, { type, help }]): Description => [name, type, help])

    expect(new Set(exported)).toEqual(new Set(metricsOfReadme()))
  })

  it('report the role of each member', () => {
    const states = (metrics['copycat_member_state']!.data as PromData[]).filter(({ value }) => value === 1)
    const roles = Object.fromEntries(states.map(({ labels }) => [labels['copycat_member_id']!, labels['copycat_member_state']]))

    expect(roles).toEqual(byMember((id) => (id === leader ? 'leader' : 'follower')))
  })

  it('report each member as ready and writable', () => {
    for (const name of ['ready', 'writable']) expect(values(`copycat_member_${name}`), name).toEqual(byMember(() => 1))
  })

  it('count the sessions of the members and of the client', () => {
    expect(values('copycat_session_count')).toEqual(byMember(() => cluster.members.length + 1))
  })

  it('show that all members are in one term, and have the writes in their logs', () => {
    const terms = new Set(Object.values(values('copycat_term')))
    const logLengths = Object.values(values('copycat_log_length'))

    expect(terms.size).toBe(1)
    for (const length of logLengths) expect(length).toBeGreaterThan(writes)
  })

  it('show that no follower lags', () => {
    const others = cluster.members.filter((id) => id !== leader)

    expect(values('copycat_replication_lag', 'copycat_peer_id')).toEqual(Object.fromEntries(others.map((id) => [id, 0])))
  })

  it('show the length of a queue, and nothing of a map', () => {
    expect(values('copycat_resource_stat', 'copycat_stat')).toEqual({ ready: 3, waiting: 0 })
    expect(Object.keys(values('copycat_resource_stat', 'copycat_resource_path'))).toEqual(['/mails'])
    expect(values('copycat_resource_count', 'copycat_resource_type')).toEqual({ queue: 1 })
  })

  it('show the memory of the resources that take at least 1 % of the quota', () => {
    const memory = values('copycat_resource_memory_usage_bytes', 'copycat_resource_path')

    expect(Object.keys(memory)).toEqual(['/map'])
    expect(memory['/map']).toBeGreaterThan(writes * valueBytes)
    expect(values('copycat_resource_over_quota', 'copycat_resource_path')).toEqual({ '/map': 0 })
    expect(values('copycat_memory_over_quota')).toEqual(byMember(() => 0))
  })

  it('name the version of each member', () => {
    const { version } = JSON.parse(packageFile('../raft/package.json')) as { version: string }

    expect(values('copycat_member_info')).toEqual(byMember(() => 1))
    expect(values('copycat_member_info', 'copycat_version')).toEqual({ [version]: 1 })
  })

  it('count what was measured, on the leader and on the others', () => {
    const committed = values('copycat_commit_duration_seconds')

    expect(Object.keys(committed)).toEqual([String(leader)])
    expect(committed[leader]).toBeGreaterThan(writes)
    for (const name of ['apply_duration', 'sync_duration', 'event_loop_delay'])
      expect(Object.keys(values(`copycat_${name}_seconds`)).sort(), name).toEqual(['1', '2', '3'])
    expect(values('copycat_leader_changes_total')).toEqual(byMember(() => 1))
  })

  // This test ends the cluster, so it comes last.
  it('name problems and refusals by their codes, and nothing of a member that was closed', async () => {
    const [closed, killed] = cluster.members.filter((id) => id !== leader)
    await cluster.until(cluster.replica(closed!).close())

    await cluster.kill(killed!)
    const refused = expect(map.set(1, 'nobody answers')).rejects.toThrow()
    await cluster.advance(5_000)
    await scrape()

    expect(values('copycat_problem_count', 'error_type')).toMatchObject({ COPYCAT_NO_LEADER: 1, COPYCAT_MEMBER_MISSING: 2 })
    expect(values('copycat_request_refusals_total', 'error_type')['COPYCAT_NOT_LEADER']).toBeGreaterThan(0)
    expect(values('copycat_member_writable')).toMatchObject({ [leader]: 0 })
    expect(values('copycat_term')).not.toHaveProperty(String(closed))

    await cluster.close()
    await refused
  })
})

it('a registry of prom-client gets the same metrics', async () => {
  const registers = [new Registry(), new PromClientRegistry()]
  using listeners = new DisposableStack()
  for (const register of registers) listeners.use(collectMetrics({ register }))
  await using cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
  await cluster.advance(3_000)

  const [own, other] = await Promise.all(registers.map((register) => register.metrics()))

  expect(own).toMatch(/^copycat_\w+_bucket\{/m)
  expect(other).toBe(own)
})
