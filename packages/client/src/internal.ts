// For the packages of this repository that wrap a client. Not covered by semantic versioning.
export { ClientCore } from './client-core.ts'
export { workChannel } from './draining.ts'
export type { WorkEvent } from './draining.ts'
export { errorForCaller } from './error-for-caller.ts'
export { resolveRaftClientOptions } from './options.ts'
export type { ClientDrainOptions, ResolvedRaftClientOptions } from './options.ts'
export type { ClientStall } from './stall-watch.ts'
export { afterWrappers } from './operations/settlement-queue.ts'
