import { mkdir, mkdtemp, readdir, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CommitLog, MemoryFileSystem, Storage } from '@copycat/storage'
import { silentLogger, SystemContext } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { parseSegmentFileName } from '../src/log/segment-format.ts'
import { isSpareFileName } from '../src/log/spare-files.ts'
import { removeQuarantine } from '../src/member/quarantine.ts'
import { isUnfinishedName, parseSnapshotFileName } from '../src/snapshot/snapshot-format.ts'
import { script } from './crash-script.ts'
import { openMember, RecordedMember } from './recorded-member.ts'
import { bootstrapAlone } from './steps.ts'

const reason = new Error('the test says so')
const segment = '00000000000000000001-1.seg'
const snapshot = '00000000000000000005-1.snap'

/** What applications, operators and file synchronizers leave, with names as close to ours as they come. */
const foreignNames = [
  'app.log',
  'door.jpg',
  'door.jpg.tmp',
  'clip.mp4.part',
  '00000000000000000001.part',
  '00000000000000000001-upload.tmp',
  'spare-1.tmp.bak',
  'spare-2026-01.tmp',
  'spare-01.tmp',
  'old-spare-1.tmp',
  'reserve-0123456789abcdef-1.bak',
  'reserve-fund-1',
  ...[segment, snapshot].flatMap((name) => [`._${name}`, `${name}.bak`, `${name}.tmp`, `${name}.part`]),
  `._${snapshot}-1.tmp`,
  `${snapshot}-1.part.bak`,
]

const foreignFiles = [
  ...['data', 'data/log', 'data/snapshots', 'data/quarantine', 'data/quarantine/log', 'data/quarantine/snapshots'].flatMap(
    (folder) => foreignNames.map((name) => `${folder}/${name}`),
  ),
  // Our names, but in the wrong folder.
  `data/log/${snapshot}-1.tmp`,
  'data/snapshots/spare-1.tmp',
]

/** What a crash of any release since 0.6.0 can leave behind. Keep these names, even if we stop using them. */
const leftovers = [
  'log/spare-7.tmp',
  'log/spare-10.tmp',
  `snapshots/${snapshot}-12.tmp`,
  `snapshots/${snapshot}-4096.part`,
  'snapshots/00000000000000000005-12.snap-1.tmp',
  'snapshots/00000000000000000005-12.snap-4096.part',
]

async function createFiles(disk: MemoryFileSystem, paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    const file = await disk.open(path, { create: true })
    await file.close()
  }
}

const missingOf = (disk: MemoryFileSystem, paths: readonly string[]): string[] =>
  paths.filter((path) => disk.contentOf(path) === undefined)

async function runMember(disk: MemoryFileSystem): Promise<void> {
  const member = new RecordedMember(disk)
  for (const [, run] of script) await run(member)
}

async function runCommitLog(fileSystem: MemoryFileSystem): Promise<void> {
  for (let start = 0; start < 2; start++) {
    await using log = await CommitLog.open({ directory: 'data', fileSystem, maxSegmentSize: 4_096 })
    for (let count = 0; count < 20; count++) await log.append(new Uint8Array(700))

    await log.truncate(log.lastIndex - 1)
    await log.compact(log.firstIndex + 5)
    log.clean(log.lastIndex - 2)
    await log.reclaim()
  }
}

/** A stopped member of a larger cluster, whose newest snapshot covers entry 9. */
async function stoppedMember(disk: MemoryFileSystem): Promise<void> {
  const recorded = new RecordedMember(disk)
  await recorded.open()
  await recorded.install({ index: 9, term: 1 })
  await recorded.member.storeHasOthers(true)
  await recorded.close()
}

async function restart(disk: MemoryFileSystem, repairReason?: Error): Promise<void> {
  const { member } = await openMember(disk, 'data', repairReason)
  await member.close()
}

describe.each([
  ['a member', runMember],
  ['a commit log', runCommitLog],
])('%s', (_, run) => {
  it('leaves foreign files where they are', async () => {
    const disk = new MemoryFileSystem()
    await createFiles(disk, foreignFiles)

    await run(disk)

    expect(missingOf(disk, foreignFiles)).toEqual([])
  })

  it('recognizes every name that it creates in log and snapshots', async () => {
    const disk = new MemoryFileSystem()
    const open = vi.spyOn(disk, 'open')
    const rename = vi.spyOn(disk, 'rename')

    await run(disk)

    const paths = [...open.mock.calls.map(([path]) => path), ...rename.mock.calls.map(([, to]) => to)]
    const namesIn = (folder: string): string[] => paths.flatMap((path) => path.split(`/${folder}/`).slice(1))
    const otherLogFiles = namesIn('log').filter((name) => parseSegmentFileName(name) === undefined)
    const otherSnapshotFiles = namesIn('snapshots').filter((name) => parseSnapshotFileName(name) === undefined)

    expect(otherLogFiles.filter((name) => !isSpareFileName(name))).toEqual([])
    expect(otherSnapshotFiles.filter((name) => !isUnfinishedName(name))).toEqual([])
    expect(otherLogFiles).not.toEqual([])
    expect(otherSnapshotFiles).not.toEqual([])
  })
})

describe('what a crash has left behind is deleted', () => {
  it.each([
    ['by a start', undefined],
    ['by a repair', reason],
  ])('%s', async (_, repairReason) => {
    const disk = new MemoryFileSystem()
    await stoppedMember(disk)
    const paths = leftovers.map((name) => `data/${name}`)
    await createFiles(disk, paths)

    await restart(disk, repairReason)

    expect(missingOf(disk, paths)).toEqual(paths)
  })

  it('by the next transfer, if it is part of another snapshot', async () => {
    const disk = new MemoryFileSystem()
    await createFiles(disk, [`data/snapshots/${snapshot}-4096.part`])
    const { member } = await openMember(disk)

    await member.snapshots.receive({ index: 9, term: 1 }, 500)
    await member.close()

    expect(await disk.list('data/snapshots')).toEqual(['00000000000000000009-1.snap-500.part'])
  })
})

describe('the quarantine', () => {
  it('is emptied of our files only', async () => {
    const disk = new MemoryFileSystem()
    await stoppedMember(disk)
    const { member } = await openMember(disk, 'data', reason)
    await member.close()
    await createFiles(disk, [...foreignFiles, ...leftovers.map((name) => `data/quarantine/${name}`)])

    const options = { fileSystem: disk, directory: 'data', memberId: 1, context: new SystemContext(), logger: silentLogger }
    await removeQuarantine(options, { ...member.identity, isReplicated: true })

    for (const folder of ['data/quarantine', 'data/quarantine/log', 'data/quarantine/snapshots'])
      expect(new Set(await disk.list(folder))).toEqual(new Set(foreignNames))
  })

  it('is not held up by foreign folders on a real disk, and says nothing about them', { tags: 'heavy' }, async () => {
    const directory = await mkdtemp(join(tmpdir(), 'copycat-own-files-'))
    onTestFinished(() => removeFolder(directory))
    const folders = ['log/@eaDir', 'log/upload.tmp', 'snapshots/camera', 'quarantine/log/@eaDir']
    for (const folder of folders) {
      await mkdir(join(directory, folder), { recursive: true })
      await writeFile(join(directory, folder, 'theirs'), '')
    }

    const warn = vi.fn<(line: string) => void>()
    const owner = { memberId: 1, context: new SystemContext(), logger: { ...silentLogger, warn } }
    const storage = new Storage({ directory, maxSegmentSize: 4_096 })
    const first = await storage.open(owner)
    await bootstrapAlone(first)
    await first.storeHasOthers(true)
    await first.openLog()
    await first.close()

    // The second repair deletes what the first has moved.
    for (let repairs = 0; repairs < 2; repairs++) {
      const repaired = await storage.resetAndRejoin(owner, reason)
      await repaired.storeHasOthers(true)
      await repaired.close()
    }

    for (const folder of folders) expect(await readdir(join(directory, folder))).toEqual(['theirs'])
    expect(warn.mock.calls.filter(([line]) => !line.startsWith(reason.message))).toEqual([])
  })
})
