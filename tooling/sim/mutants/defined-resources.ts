import type { Mutant } from './mutant.ts'

const draft = 'define-resource/src/defined-draft.ts'
const handlers = 'define-resource/test/handlers.test.ts'

/** Mistakes in what runs the definition of a user. */
export const definedResources: readonly Mutant[] = [
  {
    name: 'Z60-kept',
    row: 'Z60',
    bug: 'The writes of a handler that throws become part of its outcome.',
    caughtBy: [],
    test: { file: handlers, title: 'changes nothing: a bug' },
    edits: [{ file: draft, replace: 'this.commandSteps = store.steps', by: 'this.layer = store.layer' }],
  },
  {
    name: 'Z61-any-client',
    row: 'Z61',
    bug: 'A client can send the command of a timer.',
    caughtBy: [],
    test: { file: 'executor/test/handlers.test.ts', title: 'is refused from a client' },
    edits: [{ file: 'executor/src/handler-table.ts', replace: 'registration.type.clientsMaySend !== true', by: 'false' }],
  },
  {
    name: 'Z62-applied',
    row: 'Z62',
    bug: 'The leader validates by the revision that it has applied, although it has logged the next one.',
    caughtBy: [],
    test: { file: 'executor/test/revisions.test.ts', title: 'validates by the revision that the leader has logged' },
    edits: [{ file: 'executor/src/configured-machine.ts', replace: 'host?.loggedRevision?.(this.revisions.type) ?? ', by: '' }],
  },
  {
    name: 'Z63-grows',
    row: 'Z63',
    bug: 'The timers of a defined resource grow its state while it is over quota.',
    caughtBy: [],
    test: { file: handlers, title: 'a timer that would grow the state waits for space' },
    edits: [{ file: draft, replace: 'this.refuseGrowthOverQuota(store) this.keep(attempt, 0)', by: 'this.keep(attempt, 0)' }],
  },
]
