import { defaultLimits } from '@copycat/replicated-state'
import { MemoryFileSystem } from '@copycat/storage'
import { afterEach, describe, expect, it } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Add } from '../counter.ts'

let cluster: Cluster

afterEach(() => cluster.close())

const limitsOfAll = (): unknown => cluster.allServers.map((server) => server.cluster.limits)

describe('the limits of a cluster', () => {
  it('are those of the options of its first leader, on all members', async () => {
    cluster = new Cluster(memoryDisks(3), undefined, { maxSessions: 2 })
    await cluster.openAll()

    await cluster.client()
    await cluster.client()
    await expect(cluster.client({ openTimeout: 2_000 })).rejects.toThrow('the cluster has 2 sessions, which is the limit')

    const limits = { ...defaultLimits, maxSessions: 2 }
    await cluster.time.until(() => cluster.allServers.every((server) => server.cluster.limits.maxSessions === 2))
    expect(limitsOfAll()).toEqual([limits, limits, limits])
  })

  it('can be set for one client, and outlast a restart', async () => {
    cluster = new Cluster([new MemoryFileSystem()])
    const first = await cluster.open(1)

    await first.cluster.setClientLimits('@client of host1', { maxSessions: 1, maxOperationsPerSecond: 1 })
    await first.close()

    const again = await cluster.open(1)
    const client = await cluster.client()
    await Promise.all(Array.from({ length: 30 }, () => client.submit(new Add(1))))
    await expect(client.submit(new Add(1), { timeout: 500 })).rejects.toMatchObject({ code: 'COPYCAT_OVERLOADED' })
    await expect(cluster.client({ openTimeout: 2_000 })).rejects.toThrow('its whole share of maxSessions')

    await again.cluster.setClientLimits('@client of host1', { maxSessions: null, maxOperationsPerSecond: null })
    const newClient = await cluster.client()
    expect(await newClient.submit(new Add(1))).toBe(31)
  })

  it("never exceed what a member's transport can replicate", async () => {
    const mebibyte = 1024 * 1024
    cluster = new Cluster([new MemoryFileSystem(), new MemoryFileSystem()], undefined, { maxEntrySize: mebibyte })
    const small = () => cluster.transport({ maxFrameBytes: 2 * mebibyte })
    const refusal = /needs a maxFrameBytes of at least \d+ in each member's transport, but one has 2097152/

    await expect(cluster.open(2, { transport: small(), maxEntrySize: 2 * mebibyte })).rejects.toThrow(refusal)
    await Promise.all([cluster.open(1), cluster.open(2, { transport: small() })])
    const leader = await cluster.leader()

    await expect(leader.cluster.setLimits({ maxEntrySize: 2 * mebibyte })).rejects.toThrow(refusal)
    await leader.cluster.setLimits({ maxEntrySize: 1.5 * mebibyte })
  })

  it('are changed by an operator, while a member with different options only reports the difference', async () => {
    const lines: unknown[] = []
    const options: { maxEntrySize?: number; logger: object } = { logger: { warn: (line: unknown) => lines.push(line) } }
    cluster = new Cluster([new MemoryFileSystem()], undefined, options)

    const leader = await cluster.open(1)
    await expect(leader.cluster.setLimits({ maxEntrySize: 0 })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })

    await leader.cluster.setLimits({ maxEntrySize: 3 })
    expect(leader.cluster.limits).toEqual({ ...defaultLimits, maxEntrySize: 3 })

    const client = await cluster.client()
    await expect(client.submit(new Add(1))).rejects.toMatchObject({ code: 'COPYCAT_PROTOCOL', outcome: 'not-applied' })
    expect(lines.splice(0)).toEqual([expect.stringContaining('bootstrapped the new cluster')])

    await leader.close()
    options.maxEntrySize = 1_000
    const again = await cluster.open(1)
    expect(again.cluster.limits).toEqual({ ...defaultLimits, maxEntrySize: 3 })

    await cluster.time.until(() => lines.length > 0)
    expect(lines.join()).toContain('maxEntrySize is 3, not 1000; to change them, call cluster.setLimits')

    await again.cluster.setLimits({ maxEntrySize: 1_000 })
    expect(await client.submit(new Add(1))).toBe(1)
  })
})
