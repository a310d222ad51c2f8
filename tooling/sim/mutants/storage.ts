import type { Mutant } from './mutant.ts'

/** Bugs of the files that hold log, term and vote. */
export const storage: readonly Mutant[] = [
  {
    name: 'D1',
    row: 'D1',
    bug: 'Recovery does not check the bodies of blocks, so it accepts a block that was only partly written.',
    caughtBy: ['I48', 'I5', 'I21'],
    profile: ['power-loss', 'torn-writes', 'pipelined-commands', 'slow-disk'],
    edits: [
      {
        file: 'storage/src/log/log-recovery.ts',
        replace: 'checksum(body) !== stored.bodyCrc',
        by: 'false',
      },
    ],
  },
  {
    name: 'D2',
    row: 'D2',
    bug: 'Recovery cuts off damage in the middle of the log as if it were an unfinished write.',
    caughtBy: ['I49', 'I7'],
    profile: ['bit-rot', 'restart'],
    edits: [
      {
        file: 'storage/src/log/log-recovery.ts',
        replace: 'progress.mark >= progress.nextIndex',
        by: 'false',
      },
    ],
  },
  {
    name: 'D4',
    row: 'D4',
    bug: 'The log is never synced.',
    caughtBy: ['I12', 'I8', 'I49'],
    edits: [
      {
        file: 'storage/src/log/write-queue.ts',
        replace: 'if (!writer.isDirty)',
        by: `
          writer.isDirty = false
          if (!writer.isDirty)`,
      },
    ],
  },
  {
    name: 'D4-meta',
    row: 'D4',
    bug: 'Term and vote are never synced.',
    caughtBy: ['I3', 'I12', 'I4'],
    edits: [
      {
        file: 'storage/src/member/meta-file.ts',
        replace: 'await this.file.sync()',
        by: '',
      },
    ],
  },
  {
    name: 'D5',
    row: 'D5',
    bug: 'The log repeats a sync that failed, and trusts the second result.',
    caughtBy: ['I50', 'I12', 'I13', 'I8'],
    profile: ['sync-error'],
    edits: [
      {
        file: 'storage/src/log/write-queue.ts',
        replace: `
          cover('write-queue.sync-failed')
          this.fail(error)
          this.failAll()`,
        by: `
          this.writer.isDirty = true
          this.context.timer(this.context.monotonic() + 1, () => this.startSync())`,
      },
    ],
  },
  {
    name: 'D5-meta',
    row: 'D5',
    bug: 'The error of a sync of term and vote is ignored.',
    caughtBy: ['I3', 'I12', 'I50', 'I4'],
    profile: ['sync-error'],
    edits: [
      {
        file: 'storage/src/member/meta-file.ts',
        replace: 'this.failure = new StorageFailedError(message, { cause: error })',
        by: 'this.current = hardState',
      },
    ],
  },
  {
    name: 'D6',
    row: 'D6',
    bug: 'The directory is not synced after a segment is renamed.',
    caughtBy: ['I12', 'I49', 'I48', 'I8'],
    profile: ['power-loss', 'small-segments'],
    edits: [
      {
        file: 'storage/src/log/segment-files.ts',
        replace: 'renameDurably(fileSystem, spare.path, path)',
        by: 'fileSystem.rename(spare.path, path)',
      },
    ],
  },
  {
    name: 'D8',
    row: 'D8',
    bug: 'Recovery leaves an unfinished write in the file, and the log continues after it.',
    caughtBy: ['I49', 'I48', 'I12', 'V3'],
    profile: ['power-loss', 'torn-writes', 'pipelined-commands', 'slow-disk'],
    edits: [
      {
        file: 'storage/src/log/log-recovery.ts',
        replace: 'if (lastUsed <= end) return undefined',
        by: `
          if (lastUsed <= end) return undefined
          segment.end = lastUsed
          return undefined`,
      },
    ],
  },
  {
    name: 'D9',
    row: 'D9',
    bug: 'The log drops a write that finds the disk full, and the next sync reports it as durable.',
    caughtBy: ['I12', 'I13', 'I49', 'I8'],
    profile: ['full-disk'],
    edits: [
      {
        file: 'storage/src/log/write-queue.ts',
        replace: `
          cover('write-queue.write-failed')
          this.fail(error)`,
        by: "cover('write-queue.write-failed')",
      },
    ],
  },
  {
    name: 'D14',
    row: 'D14',
    bug: 'Term and vote have one slot only, and start from nothing when a crash damages it.',
    caughtBy: ['I48', 'I4', 'I2', 'I3'],
    profile: ['crashes-at-votes', 'slow-disk', 'crash'],
    edits: [
      {
        file: 'consensus/src/raft-state.ts',
        replace: 'this.log = new RaftLog(options.logStart, options.termRuns, options.lastIndex)',
        by: `
          this.log = new RaftLog(options.logStart, options.termRuns, options.lastIndex)
          this.currentTerm = Math.max(this.currentTerm, this.log.lastTerm)`,
      },
      {
        file: 'storage/src/member/meta-file.ts',
        replace: 'if (mayBeNew && contents.some(isBlank)) return',
        by: 'return',
      },
      {
        file: 'storage/src/member/meta-file.ts',
        replace: 'this.file.write(bytes, slot * slotDistance)',
        by: 'this.file.write(bytes, 0)',
      },
    ],
  },
  {
    name: 'C6',
    row: 'C6',
    bug: 'The log starts a new segment before everything in the old one is synced.',
    caughtBy: ['I12', 'I13', 'I8', 'I49'],
    profile: ['small-segments', 'slow-disk'],
    edits: [
      {
        file: 'storage/src/log/write-queue.ts',
        replace: 'return !this.writer.isDirty && !this.isSyncing',
        by: 'return true',
      },
    ],
  },
  {
    name: 'C7',
    row: 'C7',
    bug: 'A truncation does not remove later segments.',
    caughtBy: ['I48', 'I49', 'V3'],
    profile: ['deposed-leaders', 'small-segments', 'restart'],
    edits: [
      {
        file: 'storage/src/log/segment-writer.ts',
        replace: 'await files.remove(later)',
        by: '',
      },
    ],
  },
  {
    name: 'C7-unsynced',
    row: 'C7',
    bug: 'A truncation removes the old segment before the copy of its remaining entries is synced.',
    caughtBy: ['I49', 'I48', 'I12'],
    profile: ['deposed-leaders', 'crashes-at-truncations', 'slow-disk'],
    edits: [
      {
        file: 'storage/src/log/segment-files.ts',
        replace: `
          write(segment)
          await file.sync()`,
        by: 'write(segment)',
      },
    ],
  },
  {
    name: 'R8-synced',
    row: 'R8',
    bug: 'A sync from before a truncation counts for the entries that replaced the removed ones.',
    caughtBy: ['I21', 'I30', 'I22', 'I5', 'I48', 'I49'],
    profile: ['hung-leaders', 'crashes-at-truncations', 'slow-disk', 'small-cache'],
    edits: [
      {
        file: 'storage/src/log/log-contents.ts',
        replace: 'Math.min(through, this.filesAgreeThrough, this.lastIndex)',
        by: 'Math.min(through, this.lastIndex)',
      },
    ],
  },
  {
    name: 'S12',
    row: 'S12',
    bug: 'A truncation leaves the replaced segment to recovery, which takes it for the newer one.',
    caughtBy: ['I48', 'I49', 'I5'],
    profile: ['deposed-leaders', 'restart'],
    edits: [
      {
        file: 'storage/src/log/segment-writer.ts',
        replace: 'await files.remove(old)',
        by: '',
      },
      {
        file: 'storage/src/log/log-recovery.ts',
        replace: 'known.generation > parsed.generation',
        by: 'true',
      },
    ],
  },
  {
    name: 'D15',
    row: 'D15',
    bug: 'A member with an old copy of its directory votes although it has lost entries that it acknowledged.',
    caughtBy: ['I7', 'I9', 'I5'],
    profile: ['old-copies', 'three-servers'],
    edits: [
      {
        file: 'consensus/src/lost-write-detection.ts',
        replace: 'entry.term >= options.hardState.currentTerm && isLater(entry, log.furthest)',
        by: 'false',
      },
    ],
  },
  {
    name: 'D15-second-vote',
    row: 'D15',
    bug: 'A restarted member votes in a term that others had reached before, and may have voted in it already.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/old-copies.test.ts', title: 'it gives no new vote' },
    edits: [
      {
        file: 'consensus/src/restart-vote-guard.ts',
        replace: 'this.uncertainTerm = Math.max(this.uncertainTerm, term)',
        by: '',
      },
    ],
  },
  {
    name: 'D15-hasty',
    row: 'D15',
    bug: 'A restarted member does not wait until the others have reminded it of what it acknowledged.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/old-copies.test.ts', title: 'from each voter that it reaches' },
    edits: [
      {
        file: 'consensus/src/restart-vote-guard.ts',
        replace: 'this.until = Math.max(this.#leaseUntil, ...this.#pendingReports.values())',
        by: 'this.until = this.#leaseUntil',
      },
    ],
  },
]
