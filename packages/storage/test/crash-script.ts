import { MemoryFileSystem } from '@copycat/storage'
import { expect } from 'vitest'
import { type Expectation, RecordedMember } from './recorded-member.ts'

/** A disk at the moment of a crash, and what must be found on it. */
export interface CrashPoint {
  readonly disk: MemoryFileSystem
  readonly expectation: Expectation
  /** What the process was about to do with the disk; undefined at the end of an operation. */
  readonly next: string | undefined
}

type Script = readonly (readonly [operation: string, run: (member: RecordedMember) => Promise<void>])[]

/** Every operation on the files of a log and its snapshots. */
export const script: Script = [
  ['open', (member) => member.open()],
  ['vote', (member) => member.vote(1)],
  [
    'append',
    async (member) => {
      member.append(1, [100, 200, 300])
      await member.sync()
      member.append(1, [400])
      member.append(1, [50, 60])
      await member.sync()
    },
  ],
  [
    'roll',
    async (member) => {
      for (let at = 0; at < 12; at++) {
        member.append(1, [700, 20])
        if (at % 3 === 0) await member.sync()
      }
      await member.sync()
    },
  ],
  [
    'truncate',
    async (member) => {
      member.truncate(member.log.lastIndex)
      member.append(2, [30, 800])
      await member.sync()
      member.truncate(14)

      member.append(2, [30, 800])
      member.truncate(15)
      member.append(3, [900, 900])
      member.append(3, [900, 900])
      await member.sync()
    },
  ],
  ['snapshot', (member) => member.snapshot(12)],
  [
    'compact',
    async (member) => {
      member.log.compact(12)

      expect(member.log.start.index).toBeGreaterThan(0)

      for (let at = 0; at < 12; at++) {
        member.append(3, [600, 600])
        await member.sync()
      }

      await member.snapshot(30)
      member.log.compact(30)

      // Appended and truncated while the files of compacted segments leave the log.
      member.append(3, [2_000])
      member.truncate(member.log.lastIndex)
      member.append(4, [1_000])
      await member.sync()
      await member.member.snapshots.retain(1)
    },
  ],
  [
    'install',
    async (member) => {
      member.append(4, [1_000])
      await member.install({ index: 100, term: 5 })
      member.append(5, [1_000, 20])
      await member.sync()
      await member.member.snapshots.retain(1)
    },
  ],
  [
    'reset',
    async (member) => {
      for (let at = 0; at < 8; at++) member.append(5, [1_500])
      await member.sync()

      // The log has an entry of another term there.
      await member.install({ index: 104, term: 6 })
      member.truncate(105)
      member.append(7, [1_000])
      await member.sync()
    },
  ],
  [
    'reset after a newer snapshot',
    async (member) => {
      // The log waits for the disk, so the second snapshot is published, and the first one removed, before the first reset.
      let release = (): void => {}
      const slowDisk = new Promise<void>((resolve) => (release = resolve))
      member.log.wait(() => slowDisk)

      try {
        await member.install({ index: 200, term: 7 })
        await member.install({ index: 300, term: 7 })
        await member.member.snapshots.retain(1)
      } finally {
        release()
      }

      member.append(7, [1_000])
      await member.sync()
    },
  ],
  ['close', (member) => member.close()],
  ['open again', (member) => member.open()],
  ['start over', (member) => member.resetAndRejoin()],
]

/** Runs the script, and copies the disk before each change of it. @returns the crash points of each operation. */
export async function crashPoints(): Promise<ReadonlyMap<string, readonly CrashPoint[]>> {
  const points = new Map<string, CrashPoint[]>()
  const disk = new MemoryFileSystem()
  const member = new RecordedMember(disk)

  let current: CrashPoint[] = []
  const add = (next?: string): void => void current.push({ disk: disk.copy(), expectation: member.expectation, next })
  disk.faults.before = (change) => {
    if (change !== 'read') add(change)
  }

  for (const [operation, run] of script) {
    current = []
    points.set(operation, current)
    await run(member)
    add()
  }

  return points
}
