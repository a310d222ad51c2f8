// For Copycat's own packages. Anything here may change in any release.

// The `copycat` command and the console display jobs in the same way.
export { errorChainOf, framesOf, mayHaveDroppedData, titleOf } from './job-search.ts'

// `@copycat/metrics` counts and traces jobs through this channel.
export { jobsChannel } from './jobs-channel.ts'
export type { JobsEvent } from './jobs-channel.ts'
