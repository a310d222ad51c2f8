// For Copycat's own packages. Not covered by semver: anything here may change in any release.
export type { TestRunner } from './conformance/suite-options.ts'
export { TimerQueue } from './timers/timer-queue.ts'
export { TypeRevisions } from './type-revisions.ts'
export { isKnownDeterministic } from './determinism-guard.ts'
export { checkInitialState } from './state/machine-state.ts'
export { SessionTable } from './session-table.ts'
