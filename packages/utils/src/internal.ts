// For Copycat's own packages. Not covered by semver: anything here may change in any release.
export { AbortListeners } from './abort-listeners.ts'
export type { Builder } from './builder.ts'
export { bytesText } from './bytes-text.ts'
export { InvariantError } from './errors.ts'
export { requestMemoryLimits } from './flow/request-memory-limits.ts'
export type { SliceMeasurement } from './flow/time-slice.ts'
export { truncateValue } from './format-value.ts'
export { Heap } from './heap.ts'
export { listenerChannel, listenerLogger } from './listeners.ts'
export type { ListenerFailure } from './listeners.ts'
export { escapeControls } from './logger.ts'
export type {
  ClientUsage,
  ConsensusMetrics,
  DurationMetrics,
  MemoryMetrics,
  QuotaUsage,
  ResourceTypeMetrics,
  Stats,
  StatusMetrics,
} from './metric-events.ts'
export { Opening } from './opening.ts'
export { raftChannel } from './raft-channel.ts'
export { fairShare } from './share.ts'
