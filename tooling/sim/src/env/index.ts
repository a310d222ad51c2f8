/**
 * A simulated world for code that takes a `Context`, a `Transport` and a `FileSystem`: virtual time, processes that can be
 * paused and killed, a network and disks with faults. The same seed always gives the same run.
 */
export { simDiskDefaults } from './disk/disk-options.ts'
export { SimDisk } from './disk/sim-disk.ts'
export type { DiskSnapshot } from './disk/sim-disk.ts'
export { defaultLatency } from './network/latency.ts'
export type { NetworkEvent } from './network/network-event.ts'
export { partitions } from './network/partitions.ts'
export type { DirectedLink, Partition } from './network/partitions.ts'
export type { ChaosRates } from './network/raft-chaos.ts'
export { SimNetwork } from './network/sim-network.ts'
export { swizzleClog } from './network/swizzle-clog.ts'
export { SeededRandom } from '@copycat/utils/testing'
export type { DiskHooks } from './disk/disk-hooks.ts'
export { durableVote, metaSlotBytes, metaSlots, nothingHeld } from './disk/durable-meta.ts'
export type { DurableVote } from './disk/durable-meta.ts'
export { isWholeSnapshot, snapshotNames, wholeSnapshots } from './disk/durable-snapshots.ts'
export { FaultAtlas } from './disk/fault-atlas.ts'
export type { DurableFiles } from './disk/log-coverage.ts'
export { folderOf } from './disk/name-table.ts'
export { bridge, everyLink, isolateOne, majoritiesRing, oneWayIsolation } from './network/partitions.ts'
export {
  forbidAmbientCalls,
  nextEventLoopTurn,
  onUnhandled,
  Scheduler,
  SimContext,
  SimProcess,
} from '@copycat-tooling/virtual-time/scheduler'
export type { ScheduledProcess, SimClock } from '@copycat-tooling/virtual-time/scheduler'
