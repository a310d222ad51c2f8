import type { Mutant } from './mutant.ts'

/** Bugs of snapshots that servers send to each other, and of logs that start after one. */
export const snapshots: readonly Mutant[] = [
  {
    name: 'C4',
    row: 'C4',
    bug: 'A log that starts after a snapshot has forgotten the term of the entry before its first one.',
    caughtBy: ['V1', 'V2', 'V3', 'V6', 'I7'],
    profile: ['snapshots'],
    edits: [
      {
        file: 'consensus/src/log/raft-log.ts',
        replace: 'this.#runs = new TermRuns(position)',
        by: 'this.#runs = new TermRuns({ ...position, term: 0 })',
      },
      {
        file: 'consensus/src/handlers/append-entries-request.ts',
        replace: "assert(prevLogIndex > state.commitIndex, 'committed entries are the same everywhere')",
        by: '',
      },
    ],
  },
  {
    name: 'M4',
    row: 'M4',
    bug: 'A follower that installs a snapshot keeps the configuration of the log that the snapshot replaces.',
    caughtBy: ['I18', 'I35', 'I33'],
    profile: ['snapshots', 'leases'],
    edits: [
      {
        file: 'consensus/src/raft-state.ts',
        replace: 'this.configurations.reset(configuration)',
        by: '',
      },
    ],
  },
  {
    name: 'S8',
    row: 'S8',
    bug: 'A leader goes on offering its first entry to a follower that needs an older one, and never sends a snapshot.',
    caughtBy: ['V3'],
    profile: ['snapshots', 'partition'],
    edits: [
      {
        file: 'consensus/src/progress/progress.ts',
        replace: 'if (this.nextIndex <= logStart) {',
        by: `
          this.nextIndex = Math.max(this.nextIndex, logStart + 1)
          if (this.nextIndex <= logStart) {`,
      },
    ],
  },
]
