import type { Mutant } from './mutant.ts'

/** Bugs of the replicated log, and of what counts as committed. */
export const replication: readonly Mutant[] = [
  {
    name: 'R1',
    row: 'R1',
    bug: 'A follower removes all entries after the start of any request, even if they agree with it.',
    caughtBy: ['I14', 'I9', 'I13'],
    profile: ['replays'],
    edits: [
      {
        file: 'consensus/src/handlers/append-entries-request.ts',
        replace: 'if (index > state.log.lastIndex) return index',
        by: 'return index',
      },
      {
        file: 'consensus/src/handlers/append-entries-request.ts',
        replace: "assert(newFrom > state.commitIndex, 'committed entries are never removed')",
        by: '',
      },
      {
        file: 'consensus/src/invariants.ts',
        replace: '&& state.commitIndex <= lastIndex',
        by: '',
      },
    ],
  },
  {
    name: 'R2',
    row: 'R2',
    bug: "A follower commits its whole log up to the leader's commit index, also entries that the leader has not confirmed.",
    caughtBy: ['I10', 'I9', 'I21'],
    edits: [
      {
        file: 'consensus/src/handlers/append-entries-request.ts',
        replace: 'Math.min(message.commitIndex, provenIndex)',
        by: 'Math.min(message.commitIndex, state.log.lastIndex)',
      },
    ],
  },
  {
    name: 'R2-match',
    row: 'R2',
    bug: 'A follower answers a heartbeat with its last durable index, whether or not the leader has these entries.',
    caughtBy: ['I13', 'I8', 'I9'],
    profile: ['deposed-leaders', 'small-cache', 'slow-disk'],
    edits: [
      {
        file: 'consensus/src/handlers/append-entries-request.ts',
        replace: 'Math.min(prevLogIndex, state.log.durableIndex)',
        by: 'state.log.durableIndex',
      },
    ],
  },
  {
    name: 'R3',
    row: 'R3',
    bug: 'A leader commits entries of older terms by counting their copies.',
    caughtBy: ['I8', 'I9'],
    profile: ['crash'],
    edits: [
      {
        file: 'consensus/src/replication/commitment.ts',
        replace: 'candidate < state.noopIndex',
        by: 'false',
      },
    ],
  },
  {
    name: 'R4',
    row: 'R4',
    bug: 'A majority has one server too few.',
    caughtBy: ['I8', 'I9', 'I12', 'I33'],
    edits: [
      {
        file: 'consensus/src/configuration/quorum.ts',
        replace: 'const needed = majority(count)',
        by: 'const needed = majority(count) - 1',
      },
    ],
  },
  {
    name: 'R4-unsorted',
    row: 'R4',
    bug: 'The leader takes the middle of the match indexes without sorting them.',
    caughtBy: ['I8', 'I9', 'I12', 'I15'],
    edits: [
      {
        file: 'consensus/src/configuration/quorum.ts',
        replace: 'let best = -Infinity',
        by: `
          return values[Math.floor((count - 1) / 2)]!
          let best = -Infinity`,
      },
    ],
  },
  {
    name: 'R5',
    row: 'R5',
    bug: 'A leader counts its own copy before it is durable.',
    caughtBy: ['I8', 'I12'],
    profile: ['slow-disk'],
    edits: [
      {
        file: 'consensus/src/replication/commitment.ts',
        replace: 'state.voters.reached(state.log.durableIndex,',
        by: 'state.voters.reached(state.log.lastIndex,',
      },
    ],
  },
  {
    name: 'R6',
    row: 'R6',
    bug: 'A follower acknowledges entries before they are durable.',
    caughtBy: ['I12', 'I13', 'I8'],
    edits: [
      {
        file: 'consensus/src/handlers/append-entries-request.ts',
        replace: 'state.awaitMatch(matchIndex)',
        by: 'undefined',
      },
    ],
  },
  {
    name: 'R6-heartbeat',
    row: 'R6',
    bug: "A follower's answer to a heartbeat acknowledges entries that are not durable yet.",
    caughtBy: ['I12', 'I13', 'I8'],
    profile: ['slow-disk'],
    edits: [
      {
        file: 'consensus/src/handlers/append-entries-request.ts',
        replace: 'Math.min(prevLogIndex, state.log.durableIndex)',
        by: 'prevLogIndex',
      },
      {
        file: 'consensus/src/handlers/append-entries-request.ts',
        replace: 'state.awaitMatch(matchIndex)',
        by: 'state.awaitMatch(request.blocks.length === 0 ? 0 : matchIndex)',
      },
    ],
  },
  {
    name: 'R6-flush-error',
    row: 'R6',
    bug: 'The log ignores the error of a sync, and the server acknowledges the entries.',
    caughtBy: ['I12', 'I13', 'I50', 'I8'],
    profile: ['sync-error'],
    edits: [
      {
        file: 'storage/src/log/write-queue.ts',
        replace: '(error: unknown) => this.handleSyncFailure(error, callbacks)',
        by: `
          () => {
            this.isSyncing = false
            this.handleSynced(callbacks, through)
          }`,
      },
    ],
  },
  {
    name: 'R7',
    row: 'R7',
    bug: 'A server writes entries before the term that they belong to, and acknowledges both.',
    caughtBy: ['I3', 'I12', 'I4'],
    edits: [
      {
        file: 'raft/src/replication/persister.ts',
        replace: 'if (hardState !== undefined) this.log.wait(() => this.store(effect, hardState))',
        by: '',
      },
      {
        file: 'raft/src/replication/persister.ts',
        replace: 'this.log.sync((error) => this.handleSynced(effect, error))',
        by: `
          this.log.sync((error) => this.handleSynced(effect, error))
          if (hardState !== undefined) this.store(effect, hardState).catch(() => undefined)`,
      },
    ],
  },
  {
    name: 'R8',
    row: 'R8',
    bug: 'A write that finished before a truncation counts for the entries that were written after it.',
    caughtBy: ['I12', 'I13', 'I8'],
    profile: ['truncations', 'slow-disk', 'partition'],
    edits: [
      {
        file: 'consensus/src/log/unstable-tail.ts',
        replace: 'for (const pending of this.#pending) pending.through = Math.min(pending.through, index - 1)',
        by: '',
      },
      {
        file: 'consensus/src/log/unstable-tail.ts',
        replace: 'if (epoch !== this.#epoch)',
        by: 'if (false)',
      },
      {
        file: 'consensus/src/invariants.ts',
        replace: "assert(durableIndex <= lastIndex, 'only what is in the log is durable')",
        by: '',
      },
    ],
  },
  {
    name: 'R8-term',
    row: 'R8',
    bug: 'A leader counts an acknowledgement of an older term.',
    caughtBy: ['I13', 'I8', 'I9'],
    profile: ['replays', 'delay', 'truncations'],
    edits: [
      {
        file: 'consensus/src/handlers/append-entries-response.ts',
        replace: 'message.term < state.currentTerm',
        by: 'false',
      },
    ],
  },
  {
    name: 'R10',
    row: 'R10',
    bug: 'A follower checks that it has an entry before the new ones, but not the term of that entry.',
    caughtBy: ['I5', 'I9', 'I10', 'I12', 'I13', 'I21'],
    profile: ['truncations', 'partition'],
    edits: [
      {
        file: 'consensus/src/handlers/append-entries-request.ts',
        replace: '!state.log.holds(prevLogIndex, prevLogTerm)',
        by: 'prevLogIndex > state.log.lastIndex',
      },
    ],
  },
  {
    name: 'R18',
    row: 'R18',
    bug: 'A server hides the error of a command and reports success to the client.',
    caughtBy: ['I32'],
    edits: [
      {
        file: 'replicated-state/src/replicated-state.ts',
        replace: 'return resultOfError(error)',
        by: 'return undefined',
      },
    ],
  },
  {
    name: 'M8',
    row: 'M8',
    bug: 'A member whose disk was wiped votes again under its old name.',
    caughtBy: ['I2', 'I7', 'I4', 'I20', 'I49'],
    profile: ['wiped-disk', 'restart'],
    edits: [
      {
        file: 'storage/src/member/member-directory.ts',
        replace: 'incarnation: newIncarnation(context)',
        by: 'incarnation: `0${memberId}`',
      },
    ],
  },
  {
    name: 'M8-damage',
    row: 'M8',
    bug: 'A member that sets its corrupt files aside votes again under its old name.',
    caughtBy: ['I2', 'I3', 'I4', 'I7', 'I20', 'I49'],
    profile: ['bit-rot', 'restart'],
    edits: [
      {
        file: 'storage/src/member/quarantine.ts',
        replace: '{ ...former, incarnation: newIncarnation(context) }',
        by: 'former',
      },
    ],
  },
  {
    name: 'R9',
    row: 'R9',
    bug: 'What was sent on a stream that is gone counts for the new one.',
    caughtBy: [],
    test: { file: 'consensus/test/replication/progress.test.ts', title: 'ignores what was sent' },
    edits: [
      {
        file: 'consensus/src/progress/progress.ts',
        replace: "if (this.fill === 'asked') this.fill = 'stale'",
        by: '',
      },
    ],
  },
  {
    name: 'R11',
    row: 'R11',
    bug: 'A refusal that comes late takes the leader back to before what the follower has confirmed.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/replication.test.ts', title: 'R11' },
    edits: [
      {
        file: 'consensus/src/handlers/append-entries-response.ts',
        replace: '!follower.isRefusalCurrent(message.rejectedIndex)',
        by: 'false',
      },
      {
        file: 'consensus/src/progress/progress.ts',
        replace: 'Math.max(Math.min(rejectedIndex, hint + 1), this.matchIndex + 1)',
        by: 'Math.min(rejectedIndex, hint + 1)',
      },
    ],
  },
  {
    name: 'R12',
    row: 'R12',
    bug: 'After each refusal, the leader goes back by one entry.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/replication.test.ts', title: 'R12' },
    edits: [
      {
        file: 'consensus/src/progress/progress.ts',
        replace: 'Math.max(Math.min(rejectedIndex, hint + 1), this.matchIndex + 1)',
        by: 'Math.max(rejectedIndex, this.matchIndex + 1)',
      },
    ],
  },
  {
    name: 'R13',
    row: 'R13',
    bug: 'A follower refuses entries after one that only its snapshot has.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/snapshots-received.test.ts', title: 'treats earlier entries' },
    edits: [
      {
        file: 'consensus/src/log/raft-log.ts',
        replace: 'index < this.startIndex || (index <=',
        by: 'index >= this.startIndex && (index <=',
      },
    ],
  },
  {
    name: 'R14',
    row: 'R14',
    bug: 'A server starts with a state that goes beyond its log.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/snapshots-received.test.ts', title: 'R14' },
    edits: [
      {
        file: 'consensus/src/raft-state.ts',
        replace: '&& snapshotIndex <= this.log.lastIndex',
        by: '',
      },
    ],
  },
  {
    name: 'R15',
    row: 'R15',
    bug: 'The leader skips an entry between two messages.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/replication.test.ts', title: 'R15' },
    edits: [
      {
        file: 'consensus/src/progress/progress.ts',
        replace: 'this.nextIndex = through + 1',
        by: 'this.nextIndex = through + 2',
      },
    ],
  },
  {
    name: 'R16',
    row: 'R16',
    bug: 'The leader never sends again what it could not send once.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/replication.test.ts', title: 'R16' },
    edits: [
      {
        file: 'consensus/src/replication/replicator.ts',
        replace: 'follower.isBlocked = false',
        by: '',
      },
    ],
  },
  {
    name: 'R17',
    row: 'R17',
    bug: 'A leader at the end of the numbers counts on with inexact ones.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/replication.test.ts', title: 'R17' },
    edits: [
      {
        file: 'consensus/src/roles.ts',
        replace: "assert(Number.isSafeInteger(state.votedThrough + 1), 'terms are safe integers')",
        by: '',
      },
    ],
  },
  {
    name: 'R20',
    row: 'R20',
    bug: 'A leader sends to a silent follower without end.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/replication.test.ts', title: 'R20' },
    edits: [
      {
        file: 'consensus/src/progress/progress.ts',
        replace: '!this.window.isFull',
        by: 'true',
      },
      {
        file: 'consensus/src/progress/in-flight-window.ts',
        replace: "assert(!this.isFull, 'no more messages are in flight than the window holds')",
        by: 'if (this.isFull) return',
      },
    ],
  },
]
