import { SystemContext } from '@copycat/utils'
import { readGolden } from '@copycat-tooling/vitest-config/golden'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { CommitLog, MemoryFileSystem } from '../../src/index.ts'
import { randomOf } from '../random-of.ts'

/** The bytes of each file as hexadecimal digits, by path. */
type Files = Record<string, string>

const sample = new URL('../golden/cleaned-commit-log.json', import.meta.url)

function open(fileSystem: MemoryFileSystem): Promise<CommitLog> {
  return CommitLog.open({ directory: 'data', fileSystem, maxSegmentSize: 2_048 })
}

async function writeLog(cleaned: readonly number[]): Promise<Files> {
  vi.spyOn(SystemContext.prototype, 'random').mockImplementation(() => randomOf(1))
  const fileSystem = new MemoryFileSystem()
  const log = await open(fileSystem)

  const texts = ['one', 'two', 'three', 'four', 'five', 'six']
  await Promise.all(texts.map((text) => log.append(Buffer.from(text))))
  await log.compact(1)
  for (const index of cleaned) log.clean(index)
  await log.reclaim()
  await log.close()

  const files: Files = {}
  for (const folder of ['data', 'data/log', 'data/snapshots']) {
    for (const name of await fileSystem.list(folder)) {
      const path = `${folder}/${name}`
      if (/(identity|meta|seg|snap)$/.test(name)) files[path] = Buffer.from(fileSystem.contentOf(path)!).toString('hex')
    }
  }
  return files
}

async function diskWith(files: Files): Promise<MemoryFileSystem> {
  const fileSystem = new MemoryFileSystem()
  for (const [path, digits] of Object.entries(files)) {
    const file = await fileSystem.open(path, { create: true })
    file.write(Buffer.from(digits, 'hex'), 0)
    await file.close()
  }
  return fileSystem
}

afterEach(() => {
  vi.restoreAllMocks()
})

describe('the files of a commit log', () => {
  it('are written and read as in the golden file', async () => {
    const files = await writeLog([3, 5])
    const golden = readGolden(sample, () => files)
    expect(files).toEqual(golden)

    await using log = await open(await diskWith(golden))
    const entries: string[] = []
    for await (const [index, entry] of log.entries()) entries.push(`${index} ${Buffer.from(entry).toString()}`)

    expect({ firstIndex: log.firstIndex, entries }).toEqual({ firstIndex: 2, entries: ['2 two', '4 four', '6 six'] })
  })

  it('keep the version that 0.9.0 reads if nothing was cleaned', async () => {
    const files = await writeLog([])

    expect(Buffer.from(files['data/identity']!, 'hex').readUInt32LE(4)).toBe(4)
  })
})
