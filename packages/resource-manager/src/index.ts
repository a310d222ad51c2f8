/**
 * Runs many resources on one replicated log. `CopycatReplica` constructs the manager, and clients do not need it.
 *
 * This package is a building block and not for applications. These exports can change in any release.
 *
 * @example
 * const runtime = new ResourceManager([DistributedMap, DistributedLock])
 *
 * @packageDocumentation
 */

// The runtime for many resources.
export { ResourceManager } from './resource-manager.ts'
export type { ResourceManagerOptions } from './resource-manager.ts'

// Readers of logs and backups.
export { CommandNames } from './command-names.ts'
export { SingleResource } from './single-resource.ts'
