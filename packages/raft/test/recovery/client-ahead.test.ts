import { MemoryFileSystem, Storage } from '@copycat/storage'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Add, Get } from '../counter.ts'

/** A sole member with a total of 10, a client that has seen that, and two older copies of the member's disk. */
async function runningClient() {
  const disks = memoryDisks(1)
  const cluster = new Cluster(disks)
  onTestFinished(() => cluster.close())
  await cluster.openAll()

  const beforeSession = disks[0]!.copy()
  const client = await cluster.client({ recovery: 'recover' })
  await client.submit(new Add(0))
  const withSession = disks[0]!.copy()
  for (let count = 0; count < 10; count++) await client.submit(new Add(1))

  async function restartOn(fileSystem: MemoryFileSystem) {
    await cluster.server(1).close()
    await cluster.open(1, { storage: new Storage({ directory: 'data', fileSystem, maxSegmentSize: 64 * 1024 }) })
    await cluster.time.sleep(2_000)
  }

  const copies = {
    'an empty disk': new MemoryFileSystem(),
    'a copy without its session': beforeSession,
    'a copy with its session': withSession,
  }
  return { cluster, client, original: disks[0]!, copies, restartOn }
}

describe.each(['an empty disk', 'a copy without its session', 'a copy with its session'] as const)(
  'a running client whose member comes back on %s',
  (kind) => {
    it('refuses it, also once its log has grown, and goes on when the data is back', async () => {
      const { cluster, client, original, copies, restartOn } = await runningClient()
      await restartOn(copies[kind])
      await expect(client.submit(new Get())).rejects.toThrow('rejected')

      const newcomer = await cluster.client()
      for (let count = 0; count < 30; count++) await newcomer.submit(new Add(100))
      await newcomer.close()
      await expect(client.submit(new Get())).rejects.toThrow('rejected')

      await restartOn(original)
      expect(await client.submit(new Get())).toBe(10)
    })
  },
)
