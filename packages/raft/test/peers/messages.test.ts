import { StateMachineExecutor } from '@copycat/executor'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Cluster } from '../cluster.ts'
import { Add, Counter } from '../counter.ts'

function createLoggingCluster(...disks: MemoryFileSystem[]) {
  const lines: unknown[][] = []
  const log = (line: string, details?: unknown): void => {
    if (!line.includes('bootstrapped')) lines.push([line, details])
  }

  const cluster = new Cluster(disks, undefined, { logger: { ...silentLogger, warn: log, error: log } })
  onTestFinished(() => cluster.close())
  return { cluster, lines }
}

describe('a member', () => {
  it('that waits for an old lock names the lock, and not its disk', async () => {
    const disk = new MemoryFileSystem()
    disk.lock = (_: string, onWait?: () => void) => new Promise(() => onWait?.())

    await expect(createLoggingCluster(disk).cluster.open(1, { openTimeout: 100 })).rejects.toThrow('directory lock')
  })

  it('that leaves logs one line, without an error', async () => {
    const { cluster, lines } = createLoggingCluster(new MemoryFileSystem(), new MemoryFileSystem(), new MemoryFileSystem())

    await cluster.openAll()
    await cluster.server(3).cluster.leave()
    await cluster.time.sleep(1_000)

    expect(lines).toEqual([[expect.stringContaining('removed'), undefined]])
  })

  it('warns once of a certificate that expires next week', async () => {
    const { cluster, lines } = createLoggingCluster(new MemoryFileSystem())
    const transport = cluster.transport()
    const listen = transport.listen.bind(transport)
    const certificateEnd = cluster.time.context.wall() + 7 * 86_400_000
    transport.listen = async (...all) => Object.assign(await listen(...all), { certificateEnd })

    await cluster.open(1, { transport })
    await cluster.time.sleep(5_000)

    expect(lines).toEqual([[expect.stringContaining('Renew it before then'), undefined]])
  })

  it.each([true, false])('warns of edits after a crash only if it has custom code: %s', async (hasCustomCode) => {
    const disk = new MemoryFileSystem()
    const { cluster, lines } = createLoggingCluster(disk)

    await cluster.open(1)
    const client = await cluster.client()
    for (const amount of [1, 2]) await client.submit(new Add(amount))

    const storage = new Storage({ directory: 'data', fileSystem: disk.copy(), maxSegmentSize: 64 * 1024 })
    await cluster.close()
    await cluster.open(1, { storage, stateMachine: Object.assign(new StateMachineExecutor(new Counter()), { hasCustomCode }) })

    expect(lines.join().includes('was edited')).toBe(hasCustomCode)
  })
})
