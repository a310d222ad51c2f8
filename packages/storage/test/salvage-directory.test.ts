// @module-tag lengthy
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLogger, SystemContext } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { salvageDirectory } from '../src/salvage-directory.ts'
import { Storage } from '../src/storage.ts'
import { bootstrapAlone, sync } from './steps.ts'

const context = new SystemContext()
const member = { memberId: 1, context, logger: silentLogger }

/** A directory with the entries 1 to 5, each in a segment of its own, and a snapshot of entry 2. */
async function writeDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'copycat-salvage-'))
  onTestFinished(() => removeFolder(directory))
  const storage = await new Storage({ directory, maxSegmentSize: 4_096 }).open(member)
  await bootstrapAlone(storage)

  const log = await storage.openLog()
  const body = new Uint8Array(3_000).fill(1)
  for (const firstIndex of [1, 2, 3, 4, 5])
    log.append({ kind: 'commands', firstIndex, count: 1, term: 1, time: 1, body, bodyCrc: context.checksum(body) })
  await sync(log)

  const writer = await storage.snapshots.create({ index: 2, term: 1 })
  writer.append(body)
  await writer.publish()
  await storage.close()
  return directory
}

/** Corrupts one byte of a file. The files of a folder are counted from 1. */
const flip =
  (folder: string, { file, offset }: { file: number; offset: number }) =>
  async (directory: string) => {
    const names = await readdir(join(directory, folder))
    const path = join(directory, folder, names.sort()[file - 1]!)
    const bytes = await readFile(path)
    await writeFile(path, bytes.fill(0xee, offset, offset + 1))
  }

const remove = (name: string) => (directory: string) => rm(join(directory, name), { recursive: true })

describe('salvageDirectory', () => {
  it.each([
    ['a bad block after the snapshot', flip('log', { file: 4, offset: 2_000 }), 3, /dropped from entry 4 on/],
    ['a bad segment header', flip('log', { file: 4, offset: 20 }), 3, /dropped from entry 4 on/],
    ['a bad block that the snapshot covers', flip('log', { file: 1, offset: 2_000 }), 5, /snapshot has these entries/],
    ['a corrupt snapshot', flip('snapshots', { file: 1, offset: 2_000 }), 5, /is not used/],
    ['a missing log', remove('log'), 2, /everything after entry 2 is lost/],
    ['a missing identity', remove('identity'), 5, /holds no data/],
  ])('opens a directory with %s', { tags: 'heavy' }, async (_, damage, lastIndex, repair) => {
    const directory = await writeDirectory()

    await damage(directory)
    const { fileSystem, repairs } = await salvageDirectory(directory, context)
    const storage = await new Storage({ directory, fileSystem }).open(member)

    expect((await storage.openLog()).lastIndex).toEqual(lastIndex)
    expect(repairs).toEqual([expect.stringMatching(repair)])

    await storage.close()
  })
})
