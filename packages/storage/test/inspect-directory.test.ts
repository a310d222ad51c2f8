// @module-tag lengthy
import { mkdtemp, open, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { Storage } from '@copycat/storage'
import { inspectDirectory } from '../src/inspect-directory.ts'
import type { Log } from '../src/log/log.ts'
import type { MemberStorage } from '../src/member/member-storage.ts'
import { ReadOnlyFileSystem } from '../src/node/read-only-file-system.ts'
import { type LogIndex, silentLogger, SystemContext } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { bootstrapAlone, clusterId, sync } from './steps.ts'

const context = new SystemContext()
const owner = { memberId: 7, context, logger: silentLogger }

interface Running {
  readonly directory: string
  readonly member: MemberStorage
  readonly log: Log
}

/** A member with 20 entries of 500 bytes in several segments, and a snapshot at entry 5. */
async function runMember(): Promise<Running> {
  const directory = await mkdtemp(join(tmpdir(), 'copycat-inspect-'))
  onTestFinished(() => removeFolder(directory))
  const member = await new Storage({ directory, maxSegmentSize: 4_096 }).open(owner)
  await bootstrapAlone(member)

  const log = await member.openLog()
  await new Promise((resolve) => {
    member.storeHardState({ currentTerm: 3, votedFor: 'a1' }, resolve)
  })
  for (let index = 1; index <= 20; index++) await append(log, index)

  const writer = await member.snapshots.create({ index: 5, term: 3 })
  writer.append(new Uint8Array(1_000))
  await writer.publish()
  return { directory, member, log }
}

async function append(log: Log, index: LogIndex): Promise<void> {
  const body = new Uint8Array(500).fill(index)
  log.append({ kind: 'noop', firstIndex: index, count: 1, term: 3, time: index, body, bodyCrc: context.checksum(body) })
  await sync(log)
}

/** All files with their content, without the sockets of locks. */
async function filesOf(directory: string): Promise<Map<string, string>> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true })
  const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name))
  return new Map(await Promise.all(paths.sort().map(async (path) => [path, await readFile(path, 'latin1')] as const)))
}

async function corruptByte(path: string, offset: number): Promise<void> {
  const handle = await open(path, 'r+')
  await handle.write(new Uint8Array([255]), 0, 1, offset)
  await handle.close()
}

/** Changes a byte in the middle of entry `index`. @returns the file and where the entry starts in it. */
async function corruptEntry(directory: string, index: LogIndex): Promise<{ readonly file: string; readonly offset: number }> {
  const entry = String.fromCharCode(index).repeat(500)
  for (const [file, content] of await filesOf(`${directory}/log`)) {
    // The checksum before the entry is random, so it may end with the same byte.
    const at = content.lastIndexOf(entry)
    if (at === -1) continue

    await corruptByte(file, at + 100)
    // The storage joins paths with a slash, also on Windows.
    return { file: `${directory}/log/${basename(file)}`, offset: at - 64 }
  }

  throw new Error(`no file has entry ${index}`)
}

describe('inspectDirectory', () => {
  it('reads what a member has stored, and leaves no trace', { tags: 'heavy' }, async () => {
    const { directory, member } = await runMember()

    await member.close()
    const before = await filesOf(directory)
    const indexes: LogIndex[] = []
    const report = await inspectDirectory(directory, { context, onBlock: ({ firstIndex }) => indexes.push(firstIndex) })

    expect(report).toMatchObject({
      pid: undefined,
      identity: { memberId: 7, bootstrap: { clusterId } },
      hardState: { currentTerm: 3, votedFor: 'a1' },
      snapshots: [{ index: 5, term: 3, isWhole: true }],
      log: { start: { index: 0, term: 0 }, last: { index: 20, term: 3 }, lastTime: 20 },
      corruption: [],
    })
    expect(indexes).toEqual(Array.from({ length: 20 }, (_, at) => at + 1))
    expect(await filesOf(directory)).toEqual(before)
  })

  it('reads the directory of a running member while that appends', async () => {
    const { directory, member, log } = await runMember()
    let isRead = false
    const writing = (async () => {
      for (let index = 21; !isRead; index++) await append(log, index)
    })()

    for (let run = 0; run < 5; run++) {
      const report = await inspectDirectory(directory, { context })
      expect(report).toMatchObject({ pid: process.pid, corruption: [] })
      expect(report.log.last.index).toBeGreaterThanOrEqual(20)
    }

    isRead = true
    await writing
    await member.close()
  })

  it('names the file and the place of every corruption', async () => {
    const { directory, member } = await runMember()
    const [snapshot] = member.snapshots.stored

    await member.close()
    const { file, offset } = await corruptEntry(directory, 9)
    await corruptByte(`${directory}/meta`, 4_100)
    await corruptByte(snapshot!.path, 600)

    const report = await inspectDirectory(directory, { context })

    expect(report.corruption).toMatchObject([
      { file: `${directory}/meta`, offset: 4_096, index: 0 },
      { file: snapshot!.path, offset: 72, index: 0 },
      { file, offset, index: 9 },
    ])
    expect(report).toMatchObject({
      hardState: { currentTerm: 3 },
      snapshots: [{ index: 5, isWhole: false }],
      log: { last: { index: 8 } },
    })
  })

  it.each(['identity', 'meta', 'log'])('reports that `%s` is missing, as the member does', async (name) => {
    const { directory, member } = await runMember()
    await member.close()
    await rm(join(directory, name), { recursive: true })

    const report = await inspectDirectory(directory, { context })

    expect(report.corruption[0]).toMatchObject({ file: `${directory}/${name}`, message: expect.stringContaining('missing') })
  })

  it('reports a missing newest segment', async () => {
    const { directory, member } = await runMember()
    await member.close()
    const names = await readdir(join(directory, 'log'))
    const newest = names.toSorted().findLast((name) => name.endsWith('.seg'))!
    await rm(join(directory, 'log', newest))

    const report = await inspectDirectory(directory, { context })

    expect(report.corruption).toMatchObject([{ file: `${directory}/log/${newest}` }])
  })

  it('ends the log at a snapshot that replaces it, as the member does', async () => {
    const { directory, member } = await runMember()
    const writer = await member.snapshots.create({ index: 12, term: 4 })
    await writer.publish()
    await member.close()

    const report = await inspectDirectory(directory, { context })

    expect(report.log.last).toEqual({ index: 12, term: 4 })
  })

  it('opens a complete member without changing its files', async () => {
    const { directory, member } = await runMember()
    await member.close()

    const before = await filesOf(directory)
    const copy = await new Storage({ directory, fileSystem: new ReadOnlyFileSystem() }).open(owner)
    const log = await copy.openLog()
    await append(log, 21)
    expect((await log.read(20, 2_000)).map(({ firstIndex }) => firstIndex)).toEqual([20, 21])

    await copy.close()
    expect(await filesOf(directory)).toEqual(before)
  })
})
