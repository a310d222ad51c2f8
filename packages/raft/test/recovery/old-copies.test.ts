import type { RaftServer } from '@copycat/raft'
import type { MemoryFileSystem } from '@copycat/storage'
import { type LoggerTarget, silentLogger } from '@copycat/utils'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Add, Get } from '../counter.ts'

/** The files of a member, by their paths. */
type Copy = ReadonlyMap<string, Uint8Array>

const heartbeatInterval = 75

let cluster: Cluster
let disks: readonly MemoryFileSystem[]

beforeEach(() => {
  disks = memoryDisks(3)
  cluster = new Cluster(disks, undefined, { heartbeatInterval })
})

afterEach(() => cluster.close())

async function pathsOn(disk: MemoryFileSystem): Promise<string[]> {
  const paths: string[] = []
  for (const folder of ['data', 'data/log', 'data/snapshots'])
    for (const name of await disk.list(folder)) if (name !== 'lock') paths.push(`${folder}/${name}`)
  return paths
}

async function copyOf(disk: MemoryFileSystem): Promise<Copy> {
  return new Map((await pathsOn(disk)).map((path) => [path, disk.contentOf(path)!.slice()]))
}

async function restore(disk: MemoryFileSystem, copy: Copy): Promise<void> {
  for (const path of await pathsOn(disk)) await disk.unlink(path)
  for (const [path, bytes] of copy) {
    const file = await disk.open(path, { create: true })
    await file.close()
    disk.overwrite(path, bytes)
  }
}

async function add(count: number): Promise<void> {
  const client = await cluster.client()
  for (let each = 0; each < count; each++) await client.submit(new Add(1))
  await client.close()

  // Leaders tell with heartbeats what was acknowledged. Nobody else knows what happened since the last one.
  await cluster.time.sleep(4 * heartbeatInterval)
}

/** Copies the files of member 3 and stops member 2, so that only 1 and 3 get the last 20 commands. Then stops member 3. */
async function writeAfterCopy(): Promise<Copy> {
  await cluster.openAll()
  await add(5)

  const copy = await copyOf(disks[2]!)
  await cluster.server(2).close()
  await add(20)
  await cluster.server(3).close()
  return copy
}

/** Takes the lines of a logger. */
function recordingLogger(lines: string[]): LoggerTarget {
  return {
    ...silentLogger,
    info: (message: string) => message.includes('still opening') && lines.push(message),
    warn: (message: string) => lines.push(message),
  }
}

const reason =
  /^member 3: member 3 acknowledged entry \d+ of term \d+, but its log ends with entry \d+ of term \d+: its directory/

/** All members are there again, and 3 is a new server: its files are aside, and one line says why. */
async function expectNothingLost(three: RaftServer, lines: readonly string[]): Promise<void> {
  await cluster.time.waitFor(() => expect(three.health.isReady).toBe(true), 5_000)

  const client = await cluster.client()
  expect(await client.submit(new Get())).toBe(25)
  expect(lines.filter((line) => line.includes('is rejoining without them'))).toEqual([expect.stringMatching(reason)])
  expect(await disks[2]!.list('data/quarantine')).toContain('identity')
  expect(three.status.failure).toBeUndefined()
}

describe('a member that was restored from an old copy of its directory', () => {
  it('loses nothing while a follower that lacks the acknowledged entries is down', { tags: 'heavy' }, async () => {
    const copy = await writeAfterCopy()
    await restore(disks[2]!, copy)

    const lines: string[] = []
    const opening = cluster.open(3, { openTimeout: 20_000, logger: recordingLogger(lines) })
    await cluster.time.waitFor(() => expect(lines.length).toBeGreaterThan(0))
    expect(lines[0]).toContain('still opening; member 3 acknowledged entry')

    const [two, three] = await Promise.all([cluster.open(2, { openTimeout: 20_000 }), opening])
    expect(two.status.failure).toBeUndefined()
    await expectNothingLost(three, lines)
  })

  it('loses nothing if all members are restarted', async () => {
    const copy = await writeAfterCopy()

    await cluster.server(1).close()
    await restore(disks[2]!, copy)

    const lines: string[] = []
    const opened = await Promise.all([
      cluster.open(3, { openTimeout: 20_000, logger: recordingLogger(lines) }),
      cluster.open(1, { openTimeout: 20_000 }),
      cluster.open(2, { openTimeout: 20_000 }),
    ])

    await expectNothingLost(opened[0], lines)
  })

  it('stops and says what to do if rejoin is manual', async () => {
    await cluster.openAll()
    const copy = await copyOf(disks[2]!)
    await add(5)
    await cluster.server(3).close()
    await restore(disks[2]!, copy)

    await expect(cluster.open(3, { openTimeout: 20_000, rejoin: 'manual' })).rejects.toMatchObject({
      code: 'COPYCAT_LOST_WRITES',
      message: expect.stringMatching(/^member 3 acknowledged entry .*; .*empty the directory and call cluster\.join/),
    })
  })
})

it('a whole cluster goes on with copies that were made one after the other', async () => {
  await cluster.openAll()
  const copies: Copy[] = []
  for (const disk of disks) {
    await add(5)

    // What a member knows of others is stored every second.
    await cluster.time.sleep(1_200)
    copies.push(await copyOf(disk))
  }

  await add(5)
  await cluster.closeServers()
  for (const [at, copy] of copies.entries()) await restore(disks[at]!, copy)
  await cluster.openAll()
  const client = await cluster.client()

  expect(await client.submit(new Get())).toBe(15)
  for (const disk of disks) expect(await disk.list('data/quarantine')).toEqual([])
})
