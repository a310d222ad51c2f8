// For the console and the `copycat` command, which show and search jobs alike. Outside of semantic versioning.
export { containsText, errorChainOf, framesOf, titleOf } from './job-search.ts'
export type { JobCleanFilter, JobError, JobPage, JobQueueSettingsChange, JobRateLimit, JobReference } from './job-types.ts'
export { jobsChannel } from './jobs-channel.ts'
export type { JobProcessEvent, JobsAddEvent, JobsEvent } from './jobs-channel.ts'
