// For Copycat's own packages. Anything here may change in any release.

// The `copycat` command and the console search and display jobs in the same way.
export { containsText, errorChainOf, framesOf, titleOf } from './job-search.ts'

// `@copycat/metrics` counts and traces jobs through this channel.
export { jobsChannel } from './jobs-channel.ts'
export type { JobsEvent } from './jobs-channel.ts'
