// What the simulator, the fuzzer and other packages' tests need beyond this package's entry points. It is not published.
export type { JobCleanFilter, JobQueueSettingsChange, JobRateLimit, JobReference } from '../src/job-types.ts'
export { hasQueueRule } from '../src/revisions.ts'
export { isAllowed, watchTransitions } from './transitions.ts'
