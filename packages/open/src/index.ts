/**
 * `openCopycat()`, which makes a process a member or a client according to its environment, with only the resources you list.
 *
 * @example
 * const copycat = await openCopycat({ resources: [DistributedLock] })
 * const lock = await copycat.create('/lock', DistributedLock)
 *
 * @packageDocumentation
 */
export type { TransportFactory, TransportSettings } from './environment/create-transport.ts'
export type { CopycatInstance } from './open/copycat-instance.ts'
export { openCopycat } from './open/open-copycat.ts'
export type { OpenCopycatOptions } from './open/options.ts'
