// @module-tag lengthy
import { VirtualTime } from '@copycat-tooling/virtual-time'
import { AdminClient } from '@copycat/client'
import type { SnapshotInstallation } from '@copycat/state-machine'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { RaftServerOptions } from '../../src/index.ts'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Diary, Write } from '../diary.ts'

const pageCount = 8
const openTimeout = 3_000

type Work = 'install' | 'snapshot'

/** Stands for a large state: it takes a second to install or encode each chunk, and each page is a chunk. */
class LargeDiary extends Diary {
  onChunk: (work: Work) => void = () => {};

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    const installation = this.pages.installInSlices(chunks)
    while (installation.next().done !== true) {
      this.spend('install')
      yield
    }
  }

  override snapshot(): Iterable<Uint8Array> {
    const chunks = this.pages.snapshot()
    const next = chunks.next.bind(chunks)
    chunks.next = () => {
      if (this.pages.size > 0) this.spend('snapshot')
      return next()
    }
    return chunks
  }

  private spend(work: Work): void {
    VirtualTime.ofTest().work(1_000)
    this.onChunk(work)
  }
}

/** A disk on which each read of a snapshot takes `readMillis`. */
class SlowDisk extends MemoryFileSystem {
  readMillis = 0

  override async open(...args: Parameters<MemoryFileSystem['open']>): ReturnType<MemoryFileSystem['open']> {
    const file = await super.open(...args)
    if (!args[0].includes('snapshots/')) return file

    const read = file.read.bind(file)
    file.read = async (position, length) => {
      await VirtualTime.ofTest().sleep(this.readMillis)
      return read(position, length)
    }
    return file
  }
}

async function openFilled(disks: readonly MemoryFileSystem[]): Promise<Cluster> {
  const cluster = new Cluster(disks, () => new Diary())
  onTestFinished(() => cluster.close())
  await cluster.openAll()

  const client = await cluster.client()
  for (let page = 0; page < pageCount; page++) await client.submit(new Write(`page ${page}`, 'x'.repeat(66_000)))
  await client.close()
  return cluster
}

/** A sole member that has stopped with a snapshot, and the options that restore its backup in another directory. */
async function stopWithBackup(): Promise<{ cluster: Cluster; disk: SlowDisk; restoring: Partial<RaftServerOptions> }> {
  const disk = new SlowDisk()
  const cluster = await openFilled([disk])
  await cluster.server(1).cluster.backup('backup')
  await cluster.closeServers()

  const storage = new Storage({ directory: 'restored', fileSystem: disk, maxSegmentSize: 64 * 1024 })
  return { cluster, disk, restoring: { storage, restore: 'backup', openTimeout } }
}

function countPages({ pages }: Diary): number {
  return [...pages.entriesWithPrefix('page')].length
}

function openAdmin(cluster: Cluster): AdminClient {
  const admin = new AdminClient({ members: cluster.members, transport: cluster.transport(), context: cluster.time.context })
  onTestFinished(() => admin.close())
  return admin
}

describe('a member with a large snapshot', () => {
  it('opens although reading and installing it each exceed openTimeout, and says what it is doing', async () => {
    const { cluster, disk } = await stopWithBackup()
    const lines: string[] = []
    const log = (line: string): void => void lines.push(line)
    disk.readMillis = 500

    await cluster.open(1, { stateMachine: new LargeDiary(), openTimeout, logger: { ...silentLogger, info: log, warn: log } })

    expect(lines.join()).toContain('still opening; it is loading its snapshot')
    expect(lines.join()).not.toContain('has not responded')
  })

  it("opens although installing the leader's exceeds openTimeout", async () => {
    const cluster = await openFilled(memoryDisks(1))
    await cluster.server(1).cluster.backup('backup')
    // After a restart, a leader sends its snapshot instead of the entries in it.
    await cluster.closeServers()
    await cluster.open(1)
    const stateMachine = new LargeDiary()
    const installed: Work[] = []
    stateMachine.onChunk = (work) => installed.push(work)

    await cluster.join(2, 1, { stateMachine, openTimeout: 2 * openTimeout })

    expect(installed).toHaveLength(pageCount)
  })
})

describe('a long restore', () => {
  it('lets the event loop turn, and does not time out', async () => {
    const { cluster, restoring } = await stopWithBackup()
    const stateMachine = new LargeDiary()
    const chunksInTurn = { current: 0, most: 0 }
    stateMachine.onChunk = () => {
      chunksInTurn.current += 1
      chunksInTurn.most = Math.max(chunksInTurn.most, chunksInTurn.current)
      cluster.time.context.nextTurn(() => void (chunksInTurn.current = 0))
    }

    await cluster.open(1, { ...restoring, stateMachine })

    expect(chunksInTurn.most).toBeLessThanOrEqual(2)
    expect(countPages(stateMachine)).toBe(pageCount)
  })

  it.each<Work>(['install', 'snapshot'])('starts again if it was aborted in the step "%s"', async (aborted) => {
    const { cluster, disk, restoring } = await stopWithBackup()
    const controller = new AbortController()
    const first = new LargeDiary()
    first.onChunk = (work) => {
      if (work === aborted) controller.abort()
    }

    const opening = cluster.open(1, { ...restoring, stateMachine: first, signal: controller.signal })
    await expect(opening).rejects.toThrow('it is restoring the backup')
    expect(await disk.list('restored/snapshots')).toEqual([])

    const second = new Diary()
    await cluster.open(1, { ...restoring, stateMachine: second })
    expect(countPages(second)).toBe(pageCount)
  })
})

describe('a remote backup', () => {
  it('waits while the member needs over a minute for its snapshot', async () => {
    const disk = new SlowDisk()
    const cluster = await openFilled([disk])
    const start = cluster.time.context.monotonic()
    disk.readMillis = 8_000

    await openAdmin(cluster).backup(() => {})

    expect(cluster.time.context.monotonic() - start).toBeGreaterThan(60_000)
  })

  it('waits while the member verifies a snapshot that it has sent before', async () => {
    const disk = new SlowDisk()
    const admin = openAdmin(await openFilled([disk]))
    // The first snapshot is followed by the entry with its hash.
    await admin.backup(() => {})
    const earlier = await admin.backup(() => {})
    disk.readMillis = 1_000

    expect(await admin.backup(() => {})).toEqual(earlier)
  })

  it('gives up after a minute without a majority', { tags: 'heavy' }, async () => {
    const cluster = await openFilled(memoryDisks(3))
    await Promise.all([cluster.server(2).close(), cluster.server(3).close()])
    const start = cluster.time.context.monotonic()

    await expect(openAdmin(cluster).backup(() => {})).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT' })

    expect(cluster.time.context.monotonic() - start).toBeLessThan(75_000)
  })
})
