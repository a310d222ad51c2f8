import { MemoryFileSystem, Storage } from '@copycat/storage'
import type { Block } from '@copycat/raft-types'
import type { Log } from '../../src/log/log.ts'
import type { MemberStorage } from '../../src/member/member-storage.ts'
import { silentLogger, SystemContext } from '@copycat/utils'
import { tuned } from '@copycat/utils/flow'
import { describe, expect, it } from 'vitest'
import { bootstrapAlone, sync } from '../steps.ts'

const context = new SystemContext()

async function open(fileSystem: MemoryFileSystem): Promise<{ readonly member: MemberStorage; readonly log: Log }> {
  const storage = new Storage({ directory: 'data', fileSystem, maxSegmentSize: 4_096, ...tuned({ cacheBytes: 0 }) })
  const member = await storage.open({ memberId: 1, context, logger: silentLogger })
  await bootstrapAlone(member)
  return { member, log: await member.openLog() }
}

function blockOf(firstIndex: number, term: number): Block {
  const text = `entry ${firstIndex} of term ${term}`
  const body = new Uint8Array(1_000)
  new DataView(body.buffer).setUint32(0, body.length - 4, true)
  new TextEncoder().encodeInto(text, body.subarray(4))
  return { kind: 'commands', firstIndex, count: 1, term, time: firstIndex, body, bodyCrc: context.checksum(body) }
}

async function append(log: Log, { through, term = 1 }: { through: number; term?: number }): Promise<void> {
  while (log.lastIndex < through) {
    log.append(blockOf(log.lastIndex + 1, term))
    await sync(log)
  }
}

async function takeSnapshot(member: MemberStorage, { index, term = 1 }: { index: number; term?: number }): Promise<void> {
  const writer = await member.snapshots.create({ index, term })
  writer.append(new TextEncoder().encode(`state at ${index}`))
  await writer.publish()
}

describe('compact', () => {
  it('removes whole segments below a snapshot, and the log goes on after them, also after a restart', async () => {
    const fileSystem = new MemoryFileSystem()
    const { member, log } = await open(fileSystem)

    await append(log, { through: 20 })
    await takeSnapshot(member, { index: 10 })
    log.compact(10)

    const { start } = log
    expect(start.index).toBeGreaterThan(5)
    expect(start.index).toBeLessThanOrEqual(10)
    expect(log.term(start.index)).toBe(1)
    expect(log.termRuns()).toEqual([{ firstIndex: start.index + 1, term: 1 }])
    expect(await log.read(1, 1e6)).toEqual([])

    await member.close()
    const reopened = await open(fileSystem)
    expect(reopened.log.start).toEqual(start)
    expect(reopened.log.lastIndex).toBe(20)
    expect((await reopened.log.read(start.index + 1, 1e6))[0]).toMatchObject({ firstIndex: start.index + 1 })

    await reopened.member.close()
  })
})

describe('reset', () => {
  it('removes all entries, and the log goes on after the snapshot, also after a restart', async () => {
    const fileSystem = new MemoryFileSystem()
    const { member, log } = await open(fileSystem)

    await append(log, { through: 20 })
    await takeSnapshot(member, { index: 100, term: 3 })
    log.reset({ index: 100, term: 3 })

    expect(log.lastIndex).toBe(100)
    expect(log.lastTerm).toBe(3)
    expect(log.syncedIndex).toBe(100)
    expect(log.termRuns()).toEqual([])

    await append(log, { through: 110, term: 4 })
    await member.close()
    const reopened = await open(fileSystem)
    expect(reopened.log.start).toEqual({ index: 100, term: 3 })
    expect(reopened.log.lastIndex).toBe(110)
    expect(await reopened.log.read(101, 1e6)).toHaveLength(10)

    await reopened.member.close()
  })
})
