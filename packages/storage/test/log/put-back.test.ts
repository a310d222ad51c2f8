import { MemoryFileSystem } from '@copycat/storage'
import { describe, expect, it } from 'vitest'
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
