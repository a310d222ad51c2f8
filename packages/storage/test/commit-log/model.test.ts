import { isDeepStrictEqual } from 'node:util'
import type { Random } from '@copycat/utils'
import { tuned } from '@copycat/utils/flow'
import { runCount } from '@copycat-tooling/vitest-config/runs'
import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import { describe, expect, it } from 'vitest'
import { CommitLog, MemoryFileSystem } from '../../src/index.ts'
import { randomOf } from '../random-of.ts'
import { nextTurn, withDelay } from './slow-disk.ts'

/** The text of each entry at its index minus one, or undefined where it is gone. */
type Entries = readonly (string | undefined)[]

/** How many changes and `clean` calls there have been, and how far the log was compacted. */
interface Progress {
  version: number
  cleans: number
  compactedIndex: number
}

interface Crash {
  readonly disk: MemoryFileSystem
  readonly called: Progress
  readonly acknowledged: Progress
}

function open(fileSystem: MemoryFileSystem, cacheBytes = 0): Promise<CommitLog> {
  return CommitLog.open({ directory: '/data', fileSystem, maxSegmentSize: 2048, ...tuned({ cacheBytes }) })
}

const textOf = (entry: Uint8Array | undefined): string | undefined => entry && Buffer.from(entry).toString().trim()

async function entriesOf(log: CommitLog): Promise<Entries> {
  const entries = Array.from<string | undefined>({ length: log.lastIndex })
  for await (const [index, entry] of log.entries()) entries[index - 1] = textOf(entry)
  return entries
}

/** Makes random calls without waiting for them, and knows what the log may hold after a crash. */
class Model {
  readonly called: Progress
  readonly acknowledged: Progress
  readonly unexpectedErrors: unknown[] = []
  private readonly log: CommitLog
  private readonly random: Random
  /** The entries after each append or truncation, as if nothing was cleaned or compacted. */
  private readonly versions: Entries[]
  private readonly cleans: { readonly index: number; readonly before: Progress }[] = []
  private readonly calls: Promise<unknown>[] = []

  constructor(log: CommitLog, entries: Entries, random: Random) {
    this.log = log
    this.random = random
    this.versions = [entries]
    this.called = { version: 0, cleans: 0, compactedIndex: log.firstIndex - 1 }
    this.acknowledged = { ...this.called }
  }

  step(): void {
    const call = this.callSomething().catch((error: Error) => {
      if (!error.message.includes('EIO')) this.unexpectedErrors.push(error)
    })
    this.calls.push(call)
  }

  async finish(): Promise<void> {
    await Promise.all(this.calls)
  }

  /** Whether exactly a prefix of the `clean` calls has taken effect, along with everything that came before those calls. */
  allows({ called, acknowledged }: Crash, found: Entries, compactedIndex: number): boolean {
    if (compactedIndex < acknowledged.compactedIndex || compactedIndex > called.compactedIndex) return false

    for (let cleans = acknowledged.cleans; cleans <= called.cleans; cleans++) {
      const before = this.cleans[cleans - 1]?.before ?? acknowledged
      if (compactedIndex < before.compactedIndex) return false

      for (let version = Math.max(acknowledged.version, before.version); version <= called.version; version++) {
        if (isDeepStrictEqual(found, this.entriesAt({ version, cleans, compactedIndex }))) return true
      }
    }
    return false
  }

  private entriesAt({ version, cleans, compactedIndex }: Progress): Entries {
    const entries = [...this.versions[version]!].fill(undefined, 0, compactedIndex)
    for (const { index } of this.cleans.slice(0, cleans)) entries[index - 1] = undefined
    return entries
  }

  private async callSomething(): Promise<void> {
    const dice = this.random.integer(100)
    const { firstIndex, lastIndex } = this.log
    if (dice < 35 || firstIndex > lastIndex) return this.append()

    const index = firstIndex + this.random.integer(lastIndex - firstIndex + 1)
    if (dice < 75) return this.clean(index)
    if (dice < 83) return this.acknowledge('cleans', this.log.reclaim())
    if (dice < 87) return this.compact(index)
    if (dice < 91) return this.truncate(index)
    return dice < 97 ? this.get(index) : this.iterate()
  }

  private append(): Promise<void> {
    const text = String(this.random.integer(1e9))
    this.addVersion([...this.versions.at(-1)!, text])

    const entry = Buffer.from(text.padEnd(this.random.integer(900)))
    return this.acknowledge('version', this.log.append(entry))
  }

  private clean(index: number): void {
    this.log.clean(index)
    if (this.entriesAt(this.called)[index - 1] === undefined) return

    this.cleans.push({ index, before: { ...this.called } })
    this.called.cleans += 1
  }

  private compact(index: number): Promise<void> {
    this.called.compactedIndex = index
    return this.acknowledge('compactedIndex', this.log.compact(index))
  }

  private truncate(index: number): Promise<void> {
    const reachesCleanedEntry = this.entriesAt(this.called).includes(undefined, index - 1)
    if (reachesCleanedEntry) return expect(this.log.truncate(index)).rejects.toThrow('after the last cleaned entry')

    // A crash may interrupt a truncation anywhere.
    while (this.versions.at(-1)!.length >= index) this.addVersion(this.versions.at(-1)!.slice(0, -1))
    return this.acknowledge('version', this.log.truncate(index))
  }

  private async get(index: number): Promise<void> {
    const start = { ...this.called }
    const entry = await this.log.get(index)
    expect(this.valuesSince(start, index)).toContain(textOf(entry))
  }

  private async iterate(): Promise<void> {
    let start = { ...this.called }
    let next = 1

    for await (const [index, entry] of this.log.entries()) {
      for (; next < index; next++) expect(this.valuesSince(start, next)).toContain(undefined)
      expect(index).toBe(next)
      expect(this.valuesSince(start, index)).toContain(textOf(entry))

      await nextTurn()
      start = { ...this.called }
      next += 1
    }
  }

  /** What a read that began at `start` may find at an index. */
  private valuesSince(start: Progress, index: number): Entries {
    const values = [this.entriesAt(this.called)[index - 1]]
    for (let { version } = start; version <= this.called.version; version++)
      values.push(this.entriesAt({ ...start, version })[index - 1])
    return values
  }

  private addVersion(entries: Entries): void {
    this.versions.push(entries)
    this.called.version += 1
  }

  private async acknowledge(field: keyof Progress, call: Promise<unknown>): Promise<void> {
    const reached = this.called[field]
    await call
    this.acknowledged[field] = Math.max(this.acknowledged[field], reached)
  }
}

function slowDown(disk: MemoryFileSystem, random: Random): void {
  const openFile = disk.open.bind(disk)
  const delay = async (): Promise<void> => {
    const turns = [0, 0, 0, 1, 2, 10][random.integer(6)]!
    for (let turn = 0; turn < turns; turn++) await nextTurn()
  }

  disk.open = async (path, options) => withDelay(await openFile(path, options), delay)
}

/** Uses a log, and checks crashes at random disk operations. Returns the disk after one of them. */
async function useAndCrash(disk: MemoryFileSystem, random: Random, seed: number): Promise<MemoryFileSystem> {
  slowDown(disk, random)
  const log = await open(disk, random.integer(2) * 5_000)
  const model = new Model(log, await entriesOf(log), random)

  const crashes: Crash[] = []
  const recordCrash = (): void => {
    const copy = disk.copy()
    const isPowerCut = random.integer(4) > 0
    if (isPowerCut) copy.powerCut(random.integer(2) === 0 ? random : undefined)
    crashes.push({ disk: copy, called: { ...model.called }, acknowledged: { ...model.acknowledged } })
  }

  const hasErrors = random.integer(2) === 0
  disk.faults.before = (operation, path) => {
    if (operation !== 'read' && random.integer(12) === 0) recordCrash()

    // An error in a segment stops the log for good, so those are rarer.
    if (hasErrors && random.integer(path.includes('/log') ? 200 : 15) === 0) throw new Error('EIO')
  }

  for (let step = 0; step < 80; step++) {
    model.step()
    while (random.integer(3) > 0) await nextTurn()
  }

  await model.finish()
  await log.close().catch((error: Error) => expect(error.message).toContain('EIO'))
  recordCrash()
  expect(model.unexpectedErrors, `seed ${seed}`).toEqual([])

  for (const crash of crashes) {
    await using recovered = await open(crash.disk.copy())
    const found = await entriesOf(recovered)
    expect(model.allows(crash, found, recovered.firstIndex - 1), `seed ${seed} recovered [${found.join()}]`).toBe(true)
  }

  return crashes[random.integer(crashes.length)]!.disk
}

describe('a commit log with overlapping calls, crashes and I/O errors', () => {
  it('loses only a prefix of the cleaned entries, and nothing from before those calls', { timeout: 60_000 }, async () => {
    for (let seed = 1; seed <= runCount(10); seed++) {
      const random = randomOf(seed)
      let disk = new MemoryFileSystem()
      for (let life = 0; life < 3; life++) disk = await useAndCrash(disk, random, seed)
    }

    await nextTurn()
    expect(takeWarnings().filter((warning) => !warning.includes('EIO'))).toEqual([])
  })
})
