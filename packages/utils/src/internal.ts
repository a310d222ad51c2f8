// For Copycat's own packages. Anything here may change in any release.

// The parts of a `MetricEvent`, for the packages that fill or display them.
export type { SliceMeasurement } from './flow/time-slice.ts'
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
export { raftChannel } from './raft-channel.ts'

// Text for messages and tables.
export { bytesText } from './bytes-text.ts'
export { truncateValue } from './format-value.ts'
export { escapeControls } from './logger.ts'

// How clients and servers open, build their options and notify listeners.
export { AbortListeners } from './abort-listeners.ts'
export type { Builder } from './builder.ts'
export { listenerLogger } from './listeners.ts'
export { Opening } from './opening.ts'

// How a server divides memory among its clients.
export { requestMemoryLimits } from './flow/request-memory-limits.ts'
export { fairShare } from './share.ts'

// The priority queue that orders timers.
export { Heap } from './heap.ts'
