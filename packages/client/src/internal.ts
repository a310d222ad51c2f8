// For Copycat's own packages. Anything here may change in any release.

// `CopycatClient` and `CopycatReplica` are built on the same core as `RaftClient`.
export { ClientCore } from './client-core.ts'
export { timeoutOfDrain } from './draining.ts'
export { errorForCaller } from './error-for-caller.ts'
export { resolveRaftClientOptions } from './options.ts'
export type { ResolvedRaftClientOptions } from './options.ts'
export { afterWrappers } from './operations/settlement-queue.ts'

// `TestCluster` follows running work through this channel.
export { workChannel } from './draining.ts'
export type { WorkEvent } from './draining.ts'

// How a client knows which calls belong to a running handler.
export { isInsideHandler, runningHandler } from './running-handler.ts'
