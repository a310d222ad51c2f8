import { AdminClient } from '@copycat/client'
import { Storage } from '@copycat/storage'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Add, Get } from '../counter.ts'

async function openCluster(size: number) {
  const disks = memoryDisks(size)
  const cluster = new Cluster(disks)
  onTestFinished(() => cluster.close())
  await cluster.openAll()

  // A machine that is switched off doesn't refuse connections, so each attempt takes its whole timeout.
  const transport = cluster.transport()
  const connect = transport.connect.bind(transport)
  transport.connect = (address, options) =>
    connect(address, options).catch(async (error: unknown) => {
      await cluster.time.sleep(options!.timeout!)
      throw error
    })
  const admin = new AdminClient({ members: cluster.members.toReversed(), transport, context: cluster.time.context })
  onTestFinished(() => admin.close())

  async function stop(...ids: number[]): Promise<void> {
    for (const id of ids) await cluster.server(id).close()
    await cluster.time.sleep(3_000)
  }

  return { cluster, disks, admin, stop, problemOf: (id: number) => cluster.server(id).health.problems[0]!.message }
}

describe('without a majority', () => {
  it('one of two voters mentions force, which then works', async () => {
    const { admin, stop, problemOf } = await openCluster(2)
    await stop(2)

    expect(problemOf(1)).toContain('--force')
    await expect(admin.remove(2)).rejects.toThrow(/without member 2, .* force option/)
    await admin.remove(2, { force: true })
  })

  it('one of three voters mentions recovery', async () => {
    const { cluster, admin, stop, problemOf } = await openCluster(3)
    await stop(2, 3)

    expect(problemOf(1)).toMatch(/without members 2 and 3, .*recoverBackup/)
    await expect(admin.remove(2, { timeout: 1_000 })).rejects.toThrow('recoverBackup')
    await expect(admin.remove(2, { force: true })).rejects.toThrow('recoverBackup')
    await expect(admin.backup(() => {})).rejects.toThrow('how to recover')

    await stop(1)
    await expect(cluster.open(1)).rejects.toThrow('recoverBackup')
  })

  it('the learner of a lost voter mentions recovery', async () => {
    const { cluster, stop, problemOf } = await openCluster(1)

    await cluster.join(2, 1)
    await stop(1)

    expect(problemOf(2)).toMatch(/without member 1, .*recoverBackup/)
  })
})

describe('a founder that was reverted to a copy from when it was the only voter', () => {
  it.each(['alone', 'with a learner'])('stops for good and points to the others, which go on (%s)', async (when) => {
    const { cluster, disks, stop } = await openCluster(1)
    const alone = disks[0]!.copy()
    const second = await cluster.join(2, 1)
    const fileSystem = when === 'alone' ? alone : disks[0]!.copy()
    const third = await cluster.join(3, 1)
    const client = await cluster.client({ strategy: () => [second.address] })

    await client.submit(new Add(1))
    await stop(1)

    const storage = new Storage({ directory: 'data', fileSystem, maxSegmentSize: 64 * 1024 })
    const failure = await cluster.open(1, { storage }).then(
      (reverted) => cluster.time.sleep(2_000).then(() => reverted.status.failure),
      (error: unknown) => error,
    )
    const expected = { code: 'COPYCAT_LOST_WRITES', message: expect.stringContaining('other members have newer data') }

    expect(failure).toMatchObject(expected)
    await expect(cluster.open(1, { storage })).rejects.toMatchObject(expected)
    expect(await client.submit(new Get())).toBe(1)
    expect(third.status.failure).toBeUndefined()

    await cluster.join(1, 2, { storage: new Storage({ level: 'MEMORY' }) })
  })
})

describe('the only voter, reverted to a copy that lacks entries of its learner', () => {
  // A copy of a stopped voter elects itself into the same term as the original did, so their entries look alike.
  it.each([
    { copied: 'running', learner: 'running', starts: 0 },
    { copied: 'stopped', learner: 'running', starts: 0 },
    { copied: 'stopped', learner: 'stopped', starts: 1 },
    { copied: 'running', learner: 'stopped', starts: 2 },
  ])("stops for good, and leaves the learner's log alone (%o)", async ({ copied, learner, starts }) => {
    const { cluster, disks, stop } = await openCluster(1)
    const second = await cluster.join(2, 1)

    async function write(count: number): Promise<void> {
      await using client = await cluster.client()
      for (let each = 0; each < count; each++) await client.submit(new Add(1))
      await cluster.time.sleep(500)
    }

    if (copied === 'stopped') await stop(1)
    const storage = new Storage({ directory: 'data', fileSystem: disks[0]!.copy(), maxSegmentSize: 64 * 1024 })
    if (copied === 'stopped') await cluster.open(1)

    await write(5)
    await stop(1)
    const { lastIndex } = second.status

    if (learner === 'running') {
      await cluster.open(1, { storage }).catch(() => undefined)
      await cluster.time.sleep(2_000)
      expect(second.status).toMatchObject({ lastIndex, state: 'follower' })
    } else {
      await stop(2)
      for (let start = 0; start < starts; start++) {
        await stop(1)
        await cluster.open(1, { storage })
        await write(20)
      }
      await expect(cluster.join(2, 1)).rejects.toThrow(/no majority without member 1, .*recoverBackup/)
    }

    await expect(cluster.open(1, { storage })).rejects.toThrow(/is an old copy .*recoverBackup/)
  })
})
