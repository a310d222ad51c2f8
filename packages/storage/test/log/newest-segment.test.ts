import { CommitLog, MemoryFileSystem } from '@copycat/storage'
import { describe, expect, it } from 'vitest'
import { listMarkers } from '../../src/log/newest-segment.ts'
import { openMember, RecordedMember } from '../recorded-member.ts'

const newest = 'data/log/00000000000000000007-1.seg'
const missing = { code: 'COPYCAT_STORAGE_CORRUPTION', file: newest }

/** The disk of a stopped member with the entries 1 to 9, three in each segment. */
async function stoppedMember({ hasOthers = false, snapshotIndex = 2 } = {}) {
  const member = new RecordedMember(new MemoryFileSystem())
  await member.open()
  await member.vote(1)
  for (let index = 1; index <= 9; index++) {
    member.append(1, [1_000])
    await member.sync()
  }

  await member.snapshot(snapshotIndex)
  await member.member.storeHasOthers(hasOthers)
  await member.close()
  return member.fileSystem
}

async function startAndStop(disk: MemoryFileSystem) {
  const { member, log } = await openMember(disk)
  await member.close()
  return { lastIndex: log.lastIndex, isMissing: log.recovery.missingSegment !== undefined }
}

describe.each([2, 8])('a log without its newest segment, and with a snapshot at entry %i', (snapshotIndex) => {
  it('does not open on a sole member until the segment is back', async () => {
    const disk = await stoppedMember({ snapshotIndex })
    await disk.rename(newest, 'elsewhere/segment')
    await expect(startAndStop(disk)).rejects.toMatchObject(missing)

    await disk.rename('elsewhere/segment', newest)
    expect(await startAndStop(disk)).toEqual({ lastIndex: 9, isMissing: false })
  })

  it('reports the loss at each start of a member with others, and takes the segment back', async () => {
    const disk = await stoppedMember({ hasOthers: true, snapshotIndex })
    await disk.rename(newest, 'elsewhere/segment')
    expect(await startAndStop(disk)).toMatchObject({ isMissing: true })
    expect(await startAndStop(disk)).toMatchObject({ isMissing: true })

    await disk.rename('elsewhere/segment', newest)
    expect(await startAndStop(disk)).toEqual({ lastIndex: 9, isMissing: false })
  })

  it('is whole again once a leader has sent entries', async () => {
    const disk = await stoppedMember({ hasOthers: true, snapshotIndex })
    await disk.unlink(newest)
    const member = new RecordedMember(disk)
    await member.open()
    member.append(1, [100])
    await member.sync()
    await member.close()

    expect(await startAndStop(disk)).toEqual({ lastIndex: Math.max(6, snapshotIndex) + 1, isMissing: false })
  })
})

describe('a directory that a release without markers has written', () => {
  it('opens, and is protected from then on', async () => {
    const disk = await stoppedMember()
    for (const marker of await listMarkers(disk, 'data')) await disk.unlink(`data/${marker}`)
    expect(await startAndStop(disk)).toEqual({ lastIndex: 9, isMissing: false })

    await disk.unlink(newest)
    await expect(startAndStop(disk)).rejects.toMatchObject(missing)
  })

  it('opens after a rollback, during which the log went past its marker', async () => {
    const disk = await stoppedMember()
    const [marker] = await listMarkers(disk, 'data')
    await disk.rename(`data/${marker}`, `data/${marker!.replace('07-1.seg', '04-1.seg')}`)

    expect(await startAndStop(disk)).toEqual({ lastIndex: 9, isMissing: false })
    expect(await listMarkers(disk, 'data')).toEqual([marker])
  })
})

it.each([1, Infinity])('a commit log does not open without its last %d segments', async (count) => {
  const options = { directory: 'data', fileSystem: new MemoryFileSystem(), maxSegmentSize: 4_096 }
  const log = await CommitLog.open(options)
  for (let index = 1; index <= 9; index++) await log.append(new Uint8Array(1_000))
  await log.close()

  const names = await options.fileSystem.list('data/log')
  const segments = names.filter((name) => name.endsWith('.seg')).toSorted()
  for (const name of segments.slice(-count)) await options.fileSystem.unlink(`data/log/${name}`)

  await expect(CommitLog.open(options)).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_CORRUPTION' })
})
