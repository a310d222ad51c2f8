import type { Mutant } from './mutant.ts'

/** Bugs of the time of day, of restores, and of members that begin a second cluster. */
export const restores: readonly Mutant[] = [
  {
    name: 'L14-own-clock',
    row: 'L14',
    bug: 'A leader takes the time of day from its own clock.',
    caughtBy: ['I70'],
    profile: ['restores'],
    edits: [{ file: 'raft/src/clock/clock-sync.ts', replace: 'to: medianClock(clocks, this.offset)', by: 'to: own' }],
  },
  {
    name: 'L14-date-as-delay',
    row: 'L14',
    bug: 'A timer by date becomes a delay when it is set, so it ignores outages and corrections of the clocks.',
    caughtBy: ['I71'],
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
    name: 'D15-second-restore',
    row: 'D15',
    bug: 'A restored log begins at a fixed distance from its backup, so numbers go back when that backup is restored again.',
    caughtBy: ['I72', 'I73'],
    profile: ['restores'],
    edits: [{ file: 'raft/src/peers/handshake.ts', replace: 'Math.floor(wall / 1_000) * indexesPerSecond', by: '0' }],
  },
  {
    name: 'D15-counter',
    row: 'D15',
    bug: 'An id generator counts on from the backup, and gives out the lost ids again.',
    caughtBy: ['I72'],
    profile: ['restores'],
    edits: [{ file: 'resources-atomic/src/distributed-id-generator.ts', replace: 'Math.max(this.next, index)', by: 'this.next' }],
  },
  {
    name: 'D15-no-gap',
    row: 'D15',
    bug: 'A watch goes on after a restore as if the changes that it has seen were not lost.',
    caughtBy: ['I73'],
    profile: ['restores'],
    edits: [{ file: 'resources-collections/src/map/map-state-machine.ts', replace: 'from < restoredAtIndex', by: 'false' }],
  },
  {
    name: 'M8-yields',
    row: 'M8',
    bug: 'A single initial member abandons its cluster for an older one although clients have written to it.',
    caughtBy: [],
    test: { file: 'replica/test/one-cluster.test.ts', title: 'stops permanently and names both clusters' },
    edits: [{ file: 'raft/src/integrity/split-brain.ts', replace: "hasWrites ? 'stop' : 'return'", by: "'return'" }],
  },
]
