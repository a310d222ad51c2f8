import { MemoryFileSystem } from '@copycat/storage'
import { describe, expect, it } from 'vitest'
import { listMarkers } from '../../src/log/newest-segment.ts'
import { openMember, RecordedMember } from '../recorded-member.ts'

/** A stopped member with the entries 1 to 9, three in each segment, and a snapshot. */
async function stoppedMember(snapshotIndex: number): Promise<MemoryFileSystem> {
  const member = new RecordedMember(new MemoryFileSystem())
  await member.open()
  await member.vote(1)

  for (let index = 1; index <= 9; index++) {
    member.append(1, [1_000])
    await member.sync()
  }

  await member.snapshot(snapshotIndex)
  await member.member.storeHasOthers(true)
  await member.close()
  return member.fileSystem
}

/** @returns the last index of the log. */
async function startAndStop(disk: MemoryFileSystem, repairReason?: Error): Promise<number> {
  const { member, log } = await openMember(disk, 'data', repairReason)
  await member.close()
  return log.lastIndex
}

describe('a segment that is put back after the log has restarted from a snapshot', () => {
  const lastSegment = '00000000000000000007-1.seg'

  it('is not taken for the leftover of an interrupted reset', async () => {
    const disk = await stoppedMember(8)
    await disk.rename(`data/log/${lastSegment}`, `elsewhere/${lastSegment}`)
    // Without a marker, as in a directory of 0.11.3, nothing shows that the segment is missing.
    for (const marker of await listMarkers(disk, 'data')) await disk.unlink(`data/${marker}`)
    expect(await startAndStop(disk)).toBe(8)
    await disk.rename(`elsewhere/${lastSegment}`, `data/log/${lastSegment}`)

    const newSegment = 'data/log/00000000000000000009-2.seg'
    await expect(startAndStop(disk)).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_CORRUPTION', file: newSegment })

    await disk.unlink(newSegment)
    expect(await startAndStop(disk)).toBe(9)
  })

  it('is not taken for an older generation if an earlier incarnation wrote it', async () => {
    const disk = await stoppedMember(6)
    const putBack = (name: string): Promise<void> => disk.rename(`data/quarantine/${name}`, `data/${name}`)
    await startAndStop(disk, new Error('the test says so'))
    await putBack('snapshots/00000000000000000006-1.snap')
    expect(await startAndStop(disk)).toBe(6)
    await putBack(`log/${lastSegment}`)

    await expect(startAndStop(disk)).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_CORRUPTION' })

    expect(await disk.list('data/log')).toContain(lastSegment)
  })
})

describe('a segment that a power cut has left beside its replacement is not taken for one that was put back', () => {
  const oldSegment = 'data/log/00000000000000000001-1.seg'

  /** Replaces a segment with the entries 1 to 3 of term 1. @returns the disk after a power cut just before it is removed. */
  async function cutPowerDuring(replace: (member: RecordedMember) => Promise<void> | void): Promise<MemoryFileSystem> {
    const disk = new MemoryFileSystem()
    const member = new RecordedMember(disk)
    await member.open()
    await member.vote(2)
    for (let index = 1; index <= 3; index++) member.append(1, [100])
    await member.sync()

    let left: MemoryFileSystem | undefined
    disk.faults.before = (operation, path) => {
      if (operation === 'unlink' && path === oldSegment) left = disk.copy()
    }
    await replace(member)
    await member.sync()
    await member.close()

    left!.powerCut()
    return left!
  }

  it("if it goes on after the leader's snapshot, but in another term", async () => {
    const disk = await cutPowerDuring((member) => member.install({ index: 2, term: 2 }))

    expect(await startAndStop(disk)).toBe(2)
    expect(disk.contentOf(oldSegment)).toBeUndefined()
  })

  it('if it was truncated, and its header is corrupt', async () => {
    const disk = await cutPowerDuring((member) => member.truncate(3))
    disk.overwrite(oldSegment, disk.contentOf(oldSegment)!.with(0, 0))

    expect(await startAndStop(disk)).toBe(2)
    expect(disk.contentOf(oldSegment)).toBeUndefined()
  })
})
