import type { Mutant } from './mutant.ts'

/** Bugs of the time of day, of restores, and of members that begin a second cluster. */
export const restores: readonly Mutant[] = [
  {
    name: 'time-of-day-from-own-clock',
    bug: 'A leader takes the time of day from its own clock.',
    caughtBy: ['median-time-of-day'],
    profile: ['restores'],
    edits: [{ file: 'raft/src/clock/clock-sync.ts', replace: 'to: medianClock(clocks, this.offset, driftLimit)', by: 'to: own' }],
  },
  {
    name: 'date-timer-as-delay',
    bug: 'A timer by date becomes a delay when it is set, so it ignores outages and corrections of the clocks.',
    caughtBy: ['date-timers'],
    profile: ['restores'],
    edits: [
      {
        file: 'executor/src/timers/machine-timers.ts',
        replace: 'if (date <= now + this.clockOffset.millis) return this.add(1, operation, now)',
        by: 'return this.add(date - now - this.clockOffset.millis, operation, now)',
      },
    ],
  },
  {
    name: 'second-restore-repeats-indexes',
    bug: 'A restored log begins at a fixed distance from its backup, so numbers go back when that backup is restored again.',
    caughtBy: ['monotonic-across-restores', 'gap-after-restore'],
    profile: ['restores'],
    edits: [{ file: 'raft/src/peers/handshake.ts', replace: 'Math.floor(wall / 1_000) * indexesPerSecond', by: '0' }],
  },
  {
    name: 'ids-repeat-after-restore',
    bug: 'An id generator counts on from the backup, and gives out the lost ids again.',
    caughtBy: ['monotonic-across-restores'],
    profile: ['restores'],
    edits: [{ file: 'resources-atomic/src/distributed-id-generator.ts', replace: 'Math.max(this.next, index)', by: 'this.next' }],
  },
  {
    name: 'no-gap-after-restore',
    bug: 'A watch goes on after a restore as if the changes that it has seen were not lost.',
    caughtBy: ['gap-after-restore'],
    profile: ['restores'],
    edits: [{ file: 'resources-collections/src/map/map-state-machine.ts', replace: 'from < restoredAtIndex', by: 'false' }],
  },
  {
    name: 'used-cluster-abandoned',
    bug: 'A single initial member abandons its cluster for an older one although clients have written to it.',
    caughtBy: [],
    test: { file: 'replica/test/one-cluster.test.ts', title: 'stops permanently and names both clusters' },
    edits: [{ file: 'raft/src/integrity/split-brain.ts', replace: "hasWrites ? 'stop' : 'return'", by: "'return'" }],
  },
]
