import { MemoryFileSystem, StorageCorruptionError } from '@copycat/storage'
import { StorageMismatchError } from '../src/errors.ts'
import { blockHeaderBytes, decodeBlockHeader } from '../src/log/block-format.ts'
import { type LogOwner, parseSegmentFileName, segmentHeaderBytes, segmentSeed } from '../src/log/segment-format.ts'
import { type LogIndex, type Random, SystemContext } from '@copycat/utils'
import { expect } from 'vitest'
import { randomOf } from './random-of.ts'
import { checkEntries, checkState, openMember, type OpenMember, RecordedMember } from './recorded-member.ts'

const context = new SystemContext()
const checksum = (bytes: Uint8Array, seed?: number): number => context.checksum(bytes, seed)

/** The files of a directory by their paths. */
type Files = Map<string, Uint8Array>

/** What became of a corrupt directory. */
export type Outcome = 'repaired' | 'cut' | 'refused'

const outcomes: readonly Outcome[] = ['repaired', 'cut', 'refused']

/**
 * Makes a directory by using a member at random, damages copies of it in different ways, and opens them.
 * @returns how many had each outcome.
 */
export async function corruptDirectories(seed: number, count: number): Promise<Readonly<Record<Outcome, number>>> {
  const random = randomOf(seed)
  const recorded = new RecordedMember(new MemoryFileSystem())
  await randomLife(recorded, random)

  const before = await filesOf(recorded.fileSystem)
  const tally = { repaired: 0, cut: 0, refused: 0 }
  for (let at = 0; at < count; at++) {
    const files = new Map(before)
    const damages = Array.from({ length: 1 + random.integer(3) }, () => damage(files, random))
    const disk = recorded.fileSystem.copy()
    for (const path of before.keys()) if (!files.has(path)) await disk.unlink(path)
    for (const [path, bytes] of files) disk.overwrite(path, bytes)

    try {
      tally[await open(disk, before, recorded)] += 1
    } catch (error) {
      throw new Error(`seed ${seed}, directory ${at}: ${damages.join(', ')}`, { cause: error })
    }
  }

  return tally
}

/** Adds up what {@link corruptDirectories} returns. */
export function added(a: Readonly<Record<Outcome, number>>, b: Readonly<Record<Outcome, number>>): Record<Outcome, number> {
  return Object.fromEntries(outcomes.map((outcome) => [outcome, a[outcome] + b[outcome]])) as Record<Outcome, number>
}

async function randomLife(member: RecordedMember, random: Random): Promise<void> {
  await member.open()
  await member.vote(1 + random.integer(5))

  let term = 1
  for (let step = 10 + random.integer(40); step > 0; step--) {
    const { log } = member
    const { snapshots } = member.member
    const afterSnapshot = log.lastIndex - member.snapshotIndex
    const action = random.integer(20)

    if (action < 11) {
      term = Math.max(log.lastTerm, term + (random.integer(4) === 0 ? 1 : 0))
      const maxLength = random.integer(5) === 0 ? 3_000 : 300
      member.append(
        term,
        Array.from({ length: 1 + random.integer(4) }, () => 20 + random.integer(maxLength)),
      )
    } else if (action < 14) {
      await member.sync()
    } else if (action < 15 && afterSnapshot > 0) {
      member.truncate(member.snapshotIndex + 1 + random.integer(afterSnapshot))
    } else if (action < 18 && afterSnapshot > 0) {
      await member.snapshot(member.snapshotIndex + 1 + random.integer(afterSnapshot))
      await snapshots.retain(1 + random.integer(2))
      log.compact(snapshots.stored.at(-1)!.index)
    } else if (action < 19 && random.integer(4) === 0) {
      // One of a few, so that its file need not be made each time.
      const number = 1 + Math.floor(log.lastIndex / 100)
      await member.install({ index: 100 * number, term: 100 * number })
      await member.sync()
      await snapshots.retain(1)
      term = log.lastTerm
    } else if (action === 19) {
      await member.close()
      await member.open()
    }
  }

  await member.sync()
  if (random.integer(4) === 0) member.fileSystem.powerCut(random)
  await member.close().catch(() => undefined)
}

async function filesOf(disk: MemoryFileSystem): Promise<Files> {
  const files: Files = new Map()
  for (const folder of ['data', 'data/log', 'data/snapshots']) {
    for (const name of await disk.list(folder)) {
      const path = `${folder}/${name}`
      files.set(path, disk.contentOf(path)!.slice())
    }
  }

  return files
}

/** Damages one place. @returns what was done. */
function damage(files: Files, random: Random): string {
  const paths = [...files.keys()]
  const any = (): string => paths[random.integer(paths.length)]!
  const path = any()
  const bytes = new Uint8Array(files.get(path)!)

  // Most of a segment is empty, so places at the start are more frequent.
  const at = random.integer(Math.max(1, random.integer(2) === 0 ? bytes.length : Math.min(bytes.length, 1_500)))
  const length = Math.min(bytes.length - at, 1 + random.integer(random.integer(2) === 0 ? 16 : 1_500))
  const other = any()

  const place = `${length} bytes of ${path} at ${at}`
  const kinds: readonly (() => string)[] = [
    () => {
      files.delete(path)
      return `${path} is missing`
    },
    () => {
      files.set(path, files.get(other)!).set(other, bytes)
      return `${path} and ${other} have changed places`
    },
    () => {
      files.set(path, bytes.subarray(0, at))
      return `${path} ends at ${at}`
    },
    () => {
      files.set(path, Buffer.concat([bytes, random.bytes(length)]))
      return `${path} has ${length} more bytes`
    },
    () => {
      files.set(path, bytes.fill(0, at, at + length))
      return `${place} are zero`
    },
    () => {
      new Uint8Array(bytes.buffer, at - (at % 512)).fill(0, 0, 512)
      files.set(path, bytes)
      return `the sector of ${path} at ${at} is zero`
    },
    () => {
      bytes.set(random.bytes(length), at)
      files.set(path, bytes)
      return `${place} are noise`
    },
    () => {
      const source = files.get(other)!
      const from = random.integer(Math.max(1, source.length))
      bytes.set(source.subarray(from, from + length), at)
      files.set(path, bytes)
      return `${place} are those of ${other} at ${from}`
    },
    () => {
      if (bytes.length > 0) bytes[at]! ^= 1 << random.integer(8)
      files.set(path, bytes)
      return `a bit of ${path} at ${at} is flipped`
    },
  ]
  return kinds[random.integer(kinds.length)]!()
}

/** Opens a corrupt directory as a server does. @param before the files without the damage. */
async function open(disk: MemoryFileSystem, before: Files, recorded: RecordedMember): Promise<Outcome> {
  const files = await filesOf(disk)
  let opened: OpenMember
  try {
    opened = await openMember(disk)
  } catch (error) {
    checkRefusal(error)
    for (const [path, bytes] of files) {
      if (/\.(seg|snap)$/.test(path)) expect(Buffer.compare(disk.contentOf(path)!, bytes), `${path} has changed`).toBe(0)
    }

    return 'refused'
  }

  const { member, log } = opened
  try {
    if (!(await hasState(opened))) return 'refused'

    const { durableIndex } = recorded.expectation
    expect(member.hardState).toEqual(recorded.hardState)

    await checkEntries(log, recorded.expectation)
    expect(log.lastIndex).toBeGreaterThanOrEqual(Math.min(durableIndex, markOf(files, before, recorded.owner)))

    return log.lastIndex < durableIndex ? 'cut' : 'repaired'
  } finally {
    await member.close()
  }
}

/** Loads the newest snapshot that can be read, and from which the log goes on. @returns false when there is none. */
async function hasState({ member, log }: OpenMember): Promise<boolean> {
  for (const snapshot of member.snapshots.stored) {
    if (snapshot.index < log.start.index) return false
    try {
      await checkState(snapshot)
      return true
    } catch (error) {
      checkRefusal(error)
    }
  }
  return log.start.index === 0
}

function checkRefusal(error: unknown): void {
  if (error instanceof StorageMismatchError) {
    expect(error.message).toMatch(/^data/)
    return
  }
  if (!(error instanceof StorageCorruptionError)) throw error

  expect(error.file).toMatch(/^data\//)
  expect(error.offset).toBeGreaterThanOrEqual(0)
}

/** The highest index that an undamaged header calls synced. Recovery must not cut anything up to there. */
function markOf(files: Files, before: Files, owner: LogOwner): LogIndex {
  let mark = 0
  for (const [path, bytes] of before) {
    const now = files.get(path)
    const name = parseSegmentFileName(path.slice('data/log/'.length))
    if (now === undefined || name === undefined) continue

    const seed = segmentSeed(owner, name, checksum)
    for (let at = segmentHeaderBytes; ;) {
      const header = decodeBlockHeader(bytes, at, seed, checksum)
      if (header === undefined) break

      const end = at + blockHeaderBytes
      if (Buffer.compare(bytes.subarray(at, end), now.subarray(at, end)) === 0) mark = Math.max(mark, header.syncedIndex)
      at = end + header.bodyBytes
    }
  }

  return mark
}
