import type { Mutant } from './mutant.ts'

const executor = 'resource-manager/src/transaction-executor.ts'
const call = 'core/src/transaction/transaction-call.ts'
const keeper = 'kit/src/copy-sync.ts'
const refusal = 'if (unmet >= 0) return countResult.encodeResult(unmet)'

/** Bugs of transactions and local copies. */
export const transactions: readonly Mutant[] = [
  {
    name: 'Z13-first',
    row: 'Z13',
    bug: 'Only the first condition of a transaction is checked.',
    caughtBy: ['I80'],
    profile: ['transactions'],
    edits: [{ file: executor, replace: 'conditions.findIndex(', by: 'conditions.slice(0, 1).findIndex(' }],
  },
  {
    name: 'Z13-unmet',
    row: 'Z13',
    bug: 'A transaction is applied although one of its conditions is not met.',
    caughtBy: ['I80'],
    profile: ['transactions'],
    edits: [{ file: executor, replace: 'if (unmet >= 0)', by: 'if (unmet >= 0 && commands.length === 0)' }],
  },
  {
    name: 'Z13-half',
    row: 'Z13',
    bug: 'A transaction stops after its first command.',
    caughtBy: ['I80', 'I81', 'I83'],
    profile: ['transactions'],
    edits: [{ file: executor, replace: 'for (const part of commands) {', by: 'for (const part of commands.slice(0, 1)) {' }],
  },
  {
    name: 'Z13-reader',
    row: 'Z13',
    bug: 'A transaction that only reads returns values of two moments.',
    caughtBy: ['I80'],
    profile: ['transactions'],
    edits: [{ file: call, replace: 'if (isConsistent) return undefined', by: 'return undefined' }],
  },
  {
    name: 'Z14',
    row: 'Z14',
    bug: 'The function of a transaction runs again after an unknown outcome.',
    caughtBy: ['I81', 'I82'],
    profile: ['transactions', 'client-timeouts'],
    edits: [
      {
        file: call,
        replace: 'this.commit(attempt)',
        by: `this.commit(attempt).catch((error) => {
          if (error.outcome !== 'unknown') throw error
          this.stop = undefined
          return 0
        })`,
      },
    ],
  },
  {
    name: 'Z15',
    row: 'Z15',
    bug: 'A refused transaction is rolled back, but its events are sent.',
    caughtBy: ['I82'],
    profile: ['transactions'],
    edits: [
      {
        file: executor,
        replace: refusal,
        by: `if (unmet >= 0) {
          const machines = commands.map((command) => this.resources.load(this.resourceOf(command)))
          const before = machines.map((machine) => [...machine.snapshot()])
          this.apply(commands)
          for (const [at, machine] of machines.entries()) machine.install(before[at])
        }
        ${refusal}`,
      },
    ],
  },
  {
    name: 'Z16-gap',
    row: 'Z16',
    bug: 'A local copy goes on after lost events as if it had them.',
    caughtBy: ['I83'],
    profile: ['transactions', 'expiring-clients', 'recovering-clients'],
    edits: [
      { file: keeper, replace: 'context.onGap(() => this.dropFeed()),', by: '' },
      { file: keeper, replace: 'onGap: () => this.dropFeed(),', by: '' },
    ],
  },
  {
    name: 'Z16-keep-alive',
    row: 'Z16',
    bug: 'The age of a local copy counts from the renewal of the session, whose events may not have come yet.',
    caughtBy: ['I83'],
    profile: ['transactions', 'expiring-clients', 'recovering-clients'],
    edits: [
      { file: keeper, replace: 'this.context.client.monotonic() - this.confirmedAt', by: 'this.context.millisSinceLastAck' },
    ],
  },
]
