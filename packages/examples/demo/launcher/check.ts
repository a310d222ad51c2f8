import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'

/** What the application has stored. */
export interface Index {
  /** The hash of each file, by path. */
  readonly hashes: ReadonlyMap<string, string>
  /** How many files the jobs have counted. */
  readonly count: number
  /** How often the count and the hashes disagreed during the run. A crash at such a moment would have left a wrong count. */
  readonly partialWrites?: number
}

export interface Verdict {
  /** Readable files that are missing from the index, or have the wrong hash. */
  readonly lost: readonly string[]
  readonly countedTwice: number
  readonly notCounted: number
  readonly isCorrect: boolean
}

/**
 * Reads the files again and compares them with the index. It shares no code with the application that it checks.
 * @param startedAt when the indexing began. A file that was modified later may rightly have another hash.
 */
export async function checkIndex(index: Index, files: readonly string[], startedAt: number): Promise<Verdict> {
  const { hashes, count, partialWrites = 0 } = index

  const lost: string[] = []
  for (const file of files) {
    // An unreadable file is a failed job, and not a lost one.
    const actual = await inspectFile(file).catch(() => undefined)
    if (actual === undefined) continue

    const isStored = actual.modifiedAt > startedAt ? hashes.has(file) : hashes.get(file) === actual.hash
    if (!isStored) lost.push(file)
  }

  return {
    lost,
    countedTwice: Math.max(0, count - hashes.size),
    notCounted: Math.max(0, hashes.size - count),
    isCorrect: lost.length === 0 && count === hashes.size && partialWrites === 0,
  }
}

/** The groups of files with the same content, largest first. */
export function findDuplicates({ hashes }: Index): string[][] {
  const groups = new Map<string, string[]>()
  for (const [file, hash] of hashes) {
    const group = groups.get(hash) ?? []
    group.push(file)
    groups.set(hash, group)
  }

  const duplicates = [...groups.values()].filter((group) => group.length > 1)
  return duplicates.map((group) => group.toSorted()).sort((a, b) => b.length - a.length)
}

async function inspectFile(file: string): Promise<{ hash: string; modifiedAt: number }> {
  const hash = createHash('sha256')
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer)

  const { mtimeMs } = await stat(file)
  return { hash: hash.digest('hex'), modifiedAt: mtimeMs }
}
