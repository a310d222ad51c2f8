import type { Mutant } from './mutant.ts'

/** Bugs of locks, queues, maps, values and ids. */
export const resources: readonly Mutant[] = [
  {
    name: 'Z1',
    row: 'Z1',
    bug: 'The last waiter gets a lock first, with a lower token than the holders before.',
    caughtBy: ['I43', 'I44'],
    profile: ['resources'],
    edits: [
      {
        file: 'resources-coordination/src/permits/permit-state-machine.ts',
        replace: 'for (const request of queue.waiters.values()) {',
        by: 'for (const request of [...queue.waiters.values()].reverse()) {',
      },
    ],
  },
  {
    name: 'Z1-resize',
    row: 'Z1',
    bug: 'A semaphore that was made smaller still grants its former number of permits.',
    caughtBy: ['I43'],
    profile: ['resources'],
    edits: [
      {
        file: 'resources-coordination/src/permits/permit-state-machine.ts',
        replace: 'this.total = total\n    this.grant',
        by: 'this.total = Math.max(this.total, total)\n    this.grant',
      },
    ],
  },
  {
    name: 'Z1-key',
    row: 'Z1',
    bug: 'A waiter that gives up frees a key that another request holds.',
    caughtBy: ['I43'],
    profile: ['resources'],
    edits: [
      {
        file: 'resources-coordination/src/permits/permit-state-machine.ts',
        replace: 'queue.waiters.delete(token)',
        by: 'queue.waiters.delete(token)\n      if (key !== noKey) queue.taken = 0',
      },
    ],
  },
  {
    name: 'Z2',
    row: 'Z2',
    bug: 'A lock goes to a waiter whose session has ended.',
    caughtBy: ['I43', 'I44'],
    profile: ['resources', 'expiring-clients'],
    edits: [
      {
        file: 'resources-coordination/src/permits/permit-state-machine.ts',
        replace: 'if (this.loop.shouldYield(session)) return this.onHoldersChanged()',
        by: 'if (!request.isHeld) continue',
      },
    ],
  },
  {
    name: 'Z2-item',
    row: 'Z2',
    bug: 'A waiter of a queue outlives its session, so the item of which it was notified goes to no other waiter.',
    // Few runs have a waiter that dies shortly before an offer.
    caughtBy: [],
    test: { file: 'resources-collections/test/distributed-queue.test.ts', title: 'passes an item on when the session' },
    edits: [
      {
        file: 'resources-collections/src/queue/queue-state-machine.ts',
        replace: 'if (this.waiters.countOf(id) > 0) this.endSession(id)',
        by: 'void id',
      },
    ],
  },
  {
    name: 'Z2-handover',
    row: 'Z2',
    bug: 'A queue removes an item when it notifies a waiter, so the item is lost.',
    caughtBy: ['I43'],
    profile: ['resources', 'expiring-clients'],
    edits: [
      {
        file: 'resources-collections/src/queue/queue-state-machine.ts',
        replace: 'this.waiters.set({ ...waiter, isNotified: true })',
        by: 'this.waiters.set({ ...waiter, isNotified: true })\n        this.removeFirst()',
      },
    ],
  },
  {
    name: 'Z3',
    row: 'Z3',
    bug: 'A request for a lock that is sent again counts as another request, which waits for the first.',
    caughtBy: ['I43', 'I44', 'V2'],
    profile: ['resources', 'expiring-clients', 'dropped-events'],
    edits: [
      {
        file: 'resources-coordination/src/permits/permit-state-machine.ts',
        replace: 'if (known !== undefined) return heldAnswer(known.token, this.held.has(known.token))',
        by: '',
      },
    ],
  },
  {
    name: 'Z5-job',
    row: 'Z5',
    bug: 'A process is elected again and starts the job of the leader while its last one still runs.',
    caughtBy: ['I44'],
    profile: ['resources', 'expiring-clients'],
    edits: [
      {
        file: 'resources-coordination/src/permits/candidacy.ts',
        replace: 'this.isDue = this.isCampaigning || this.isBusy',
        by: 'this.isDue = this.isCampaigning',
      },
    ],
  },
  {
    name: 'Z5-data',
    row: 'Z5',
    bug: 'An election tells the data of the candidate that waits longest as that of the leader.',
    caughtBy: ['I44'],
    profile: ['resources'],
    edits: [
      {
        file: 'resources-coordination/src/permits/permit-state-machine.ts',
        replace: '[token, session, opaqueBytes(data)] as const',
        by: '[token, session, opaqueBytes([...this.waiting.values()][0]?.data ?? data)] as const',
      },
    ],
  },
  {
    name: 'Z6',
    row: 'Z6',
    bug: 'A conditional write does not notice that the value was changed meanwhile.',
    caughtBy: ['I47'],
    profile: ['resources'],
    edits: [
      {
        file: 'resources-atomic/src/value-state-machine.ts',
        replace: '(present?.version ?? 0) === commit.operation.input.version',
        by: '(present === undefined) === (commit.operation.input.version === 0)',
      },
      {
        file: 'resources-collections/src/map/map-state-machine.ts',
        replace: '(stored?.version ?? 0) === version',
        by: '(stored === undefined) === (version === 0)',
      },
    ],
  },
  {
    name: 'Z9',
    row: 'Z9',
    bug: 'The timer of a value continues for the value that replaces it.',
    caughtBy: ['I45', 'I21'],
    profile: ['resources'],
    edits: [
      {
        file: 'kit/src/stored-values.ts',
        replace: 'previous !== undefined && retention.keepsTtl === true',
        by: 'previous?.due !== undefined || (previous !== undefined && retention.keepsTtl === true)',
      },
    ],
  },
  {
    name: 'Z11',
    row: 'Z11',
    bug: 'A map replaces a value without comparing it with the expected one.',
    caughtBy: ['I47'],
    profile: ['resources'],
    edits: [
      {
        file: 'resources-collections/src/map/map-state-machine.ts',
        replace: 'present.value === opaqueText(expected)',
        by: 'true',
      },
    ],
  },
  {
    name: 'Z11-increment',
    row: 'Z11',
    bug: 'A counter in a map does not store a sum beyond 32 bits exactly.',
    caughtBy: ['I47'],
    profile: ['resources'],
    edits: [{ file: 'resources-collections/src/map/counters.ts', replace: 'plain.encode(sum)', by: 'plain.encode(sum | 0)' }],
  },
  {
    name: 'Z11-block',
    row: 'Z11',
    bug: 'Two clients of an id generator get blocks that overlap.',
    caughtBy: [],
    test: { file: 'resources-atomic/test/distributed-id-generator.test.ts', title: 'returns no id twice' },
    edits: [
      {
        file: 'resources-atomic/src/distributed-id-generator.ts',
        replace: 'this.next = first + count',
        by: 'this.next = first + 1',
      },
    ],
  },
]
