// @module-tag lengthy
import type { RaftServer } from '@copycat/raft'
import { type MemoryFileSystem, Storage } from '@copycat/storage'
import { type LoggerTarget, silentLogger } from '@copycat/utils'
import { afterEach, describe, expect, it } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Add, Get } from '../counter.ts'

let cluster: Cluster
let disks: readonly MemoryFileSystem[]

async function openCluster(size: number): Promise<void> {
  disks = memoryDisks(size)
  cluster = new Cluster(disks)
  await cluster.openAll()
}

afterEach(() => cluster.close())

/** Writes a few entries and closes a member, whose files are corrupt then. */
async function damage(id: number, change: (disk: MemoryFileSystem) => Promise<void>): Promise<void> {
  const client = await cluster.client()

  for (let sum = 1; sum <= 20; sum++) expect(await client.submit(new Add(1))).toBe(sum)
  await cluster.time.waitFor(async () =>
    expect(cluster.server(id).status.lastApplied).toBe((await cluster.leader()).status.lastApplied),
  )

  await cluster.server(id).close()
  await change(disks[id - 1]!)
}

async function segmentOf(disk: MemoryFileSystem): Promise<string> {
  const name = (await disk.list('data/log')).find((each) => each.endsWith('.seg'))!
  return `data/log/${name}`
}

async function flipBits(disk: MemoryFileSystem): Promise<void> {
  const path = await segmentOf(disk)
  const bytes = disk.contentOf(path)!.slice()
  bytes[700]! ^= 1
  disk.overwrite(path, bytes)
}

async function storeTerm(disk: MemoryFileSystem, currentTerm: number): Promise<void> {
  const storage = new Storage({ directory: 'data', fileSystem: disk })
  const member = await storage.open({ memberId: 3, context: cluster.time.context, logger: silentLogger })
  await new Promise<void>((resolve) => member.storeHardState({ currentTerm, votedFor: undefined }, () => resolve()))
  await member.close()
}

/** Takes the lines of a logger. */
function recordingLogger(lines: string[]): LoggerTarget {
  return { ...silentLogger, warn: (message: string) => lines.push(message) }
}

const damages: readonly (readonly [string, RegExp, (disk: MemoryFileSystem) => Promise<void>])[] = [
  ['a flipped bit in its log', /data\/log\/\S+ is corrupt at offset \d+, entry \d+: /, flipBits],
  ['no log', /data\/log is corrupt at offset 0, entry 1: the log is missing/, async (disk) => disk.unlink(await segmentOf(disk))],
  [
    'both copies of term and vote corrupt',
    /data\/meta is corrupt at offset 0: the term and vote are corrupt/,
    async (disk) => disk.overwrite('data/meta', new Uint8Array(8_192).fill(7)),
  ],
  [
    'an older term and vote than its log',
    /data\/meta is corrupt at offset 0: it says term 0, but the log has entries of term 1/,
    (disk) => storeTerm(disk, 0),
  ],
]

describe('a member with corrupt files', () => {
  it.each(damages)('quarantines them and rejoins: %s', async (_name, reason, change) => {
    await openCluster(3)
    await damage(3, change)
    const lines: string[] = []

    const again = await cluster.open(3, { logger: recordingLogger(lines) })
    const corruptionLines = lines.filter((line) => line.includes('is corrupt'))

    expect(corruptionLines).toEqual([expect.stringMatching(reason)])
    expect(corruptionLines[0]).toMatch(/^member 3: .*moved its files to data\/quarantine and is rejoining without them$/)
    expect(await disks[2]!.list('data/quarantine')).toContain('identity')

    // Its vote counts again, and it has everything.
    await cluster.time.waitFor(() => expect(again.health.isReady).toBe(true))

    await cluster.server(1).close()
    const client = await cluster.client()
    expect(await client.submit(new Get())).toBe(20)
    expect(again.status.failure).toBeUndefined()
  })

  it.each([0, 1])('is not assumed if a power cut kept its snapshot but not its new term after %i', async (term) => {
    await openCluster(3)
    while ((await cluster.leader()).status.term < 2) {
      const leader = await cluster.leader()
      await leader.cluster.transferLeadership()
    }

    await damage(3, () => Promise.resolve())
    const lines: string[] = []
    const before = await cluster.open(3, { logger: recordingLogger(lines) })
    await cluster.time.sleep(1_000)

    const { index } = await before.cluster.backup('backup')
    expect(before.status.lastIndex).toBe(index)

    const lastTerm = before.status.term
    await before.close()
    await storeTerm(disks[2]!, term)

    const again = await cluster.open(3, { logger: recordingLogger(lines) })
    expect(again.status.term).toBeGreaterThanOrEqual(lastTerm)
    expect(await disks[2]!.list('data/quarantine')).toEqual([])
    await cluster.time.waitFor(() => expect(again.health.isReady).toBe(true))
  })

  it('refuses to open if rejoin is manual, and says what to do', async () => {
    await openCluster(3)

    await damage(3, flipBits)

    await expect(cluster.open(3, { rejoin: 'manual' })).rejects.toMatchObject({
      code: 'COPYCAT_STORAGE_CORRUPTION',
      message: expect.stringMatching(/is corrupt at offset \d+.*; .*empty the directory and call cluster\.join/),
    })
    expect(await disks[2]!.list('data/quarantine')).toEqual([])
  })

  it.each([
    ['is corrupt', async (disk: MemoryFileSystem) => disk.overwrite('data/identity', new Uint8Array(100))],
    ['is missing', (disk: MemoryFileSystem) => disk.unlink('data/identity')],
  ])('refuses to open where it does not know its cluster, because its identity %s', async (_name, change) => {
    await openCluster(3)
    await damage(3, change)

    await expect(cluster.open(3)).rejects.toMatchObject({
      code: 'COPYCAT_STORAGE_CORRUPTION',
      message: expect.stringMatching(
        /data\/identity is corrupt.*; if a majority is running without this member, empty the directory/,
      ),
    })
  })

  it('refuses to open where nobody else has its data, and says what to do', async () => {
    await openCluster(1)
    await damage(1, flipBits)

    await expect(cluster.open(1)).rejects.toMatchObject({
      code: 'COPYCAT_STORAGE_CORRUPTION',
      message: expect.stringMatching(/copycat recover.*restore that or another backup/),
    })
  })

  it('repairs itself a second time once it has caught up', async () => {
    await openCluster(3)
    await damage(3, flipBits)
    const repaired = await cluster.open(3)
    await repaired.close()
    await disks[2]!.unlink('data/meta')

    const again = await cluster.open(3)

    await cluster.time.waitFor(() => expect(again.health.isReady).toBe(true))
  })

  it('refuses a second repair if it has met no leader, and comes back from its quarantine', async () => {
    await openCluster(3)
    const client = await cluster.client()
    await client.submit(new Add(7))
    await client.close()
    await cluster.closeServers()

    for (const [at, disk] of disks.entries()) {
      const segment = await segmentOf(disk)
      await disk.rename(segment, 'left-behind')
      await expect(cluster.open(at + 1)).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT' })
      await disk.rename('left-behind', segment)

      await expect(cluster.open(at + 1)).rejects.toMatchObject({
        code: 'COPYCAT_STORAGE_CORRUPTION',
        message: expect.stringMatching(/belongs to another member; data\/quarantine may be the only copy.*"Lost majority"$/),
      })
      await disk.rename(segment, segment.replace('data', 'data/quarantine'))
    }

    const storages = disks.map((fileSystem) => new Storage({ directory: 'data/quarantine', fileSystem }))
    await Promise.all(storages.map((storage, at) => cluster.open(at + 1, { storage })))
    const reader = await cluster.client()
    expect(await reader.submit(new Get())).toBe(7)
  })

  it('counts the voters that the cluster has, not those that bootstrapped it', async () => {
    await openCluster(1)
    await cluster.join(2, 1)
    await cluster.join(3, 1)
    await damage(1, flipBits)

    const again = await cluster.open(1)
    expect(again.cluster.members.length).toBe(3)

    await cluster.server(3).cluster.remove(2)
    await cluster.server(3).cluster.leave()
    await again.close()
    await flipBits(disks[0]!)
    await expect(cluster.open(1)).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_CORRUPTION' })
  })
})

describe('a server that must not trust its files while it runs', () => {
  it('resets and rejoins by itself, and forgets what its state machine has applied', async () => {
    await openCluster(3)
    const client = await cluster.client()
    for (let sum = 1; sum <= 20; sum++) expect(await client.submit(new Add(1))).toBe(sum)

    const { memberId } = await cluster.leader()
    const server = cluster.server((memberId % 3) + 1)
    await cluster.time.waitFor(() => expect(server.status.lastApplied).toBeGreaterThan(20))

    const changes: string[] = []
    server.cluster.onMemberChange(({ type, member }) => changes.push(`${type} ${member.id}`))
    resetAndRejoin(server, new Error('the test says so'))
    expect(server.state).toBe('starting')
    await cluster.time.waitFor(() => expect(changes).toContain(`replaced ${server.memberId}`), 5_000)
    await cluster.time.waitFor(() => expect(server.health.isReady).toBe(true))

    await cluster.server(memberId).cluster.transferLeadership(server.memberId)
    expect(await client.submit(new Add(1))).toBe(21)
    expect(server.state).toBe('leader')
  })

  it('can be closed meanwhile', async () => {
    await openCluster(3)
    const server = cluster.server(1)

    resetAndRejoin(server, new Error('the test says so'))
    await server.close()
    expect(server.state).toBe('closed')

    const again = await cluster.open(1)
    await cluster.time.waitFor(() => expect(again.health.isReady).toBe(true))
  })
})

/** Calls what the node calls. */
function resetAndRejoin(server: RaftServer, reason: Error): void {
  ;(server as unknown as { resetAndRejoin(reason: Error): void }).resetAndRejoin(reason)
}
