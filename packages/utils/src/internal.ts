// For Copycat's own packages. Anything here may change in any release.

// The parts of a `MetricEvent`, for the packages that fill or display them.
export type { SliceMeasurement } from './flow/time-slice.ts'
export type { ConsensusMetrics, DurationMetrics, MemoryMetrics, QuotaUsage, Stats, StatusMetrics } from './metric-events.ts'
export { raftChannel } from './raft-channel.ts'

// Text for messages and tables.
export { bytesText } from './bytes-text.ts'
export { truncateValue } from './format-value.ts'
export { escapeControls, forwardsFields } from './logger.ts'
export { looksLikeSecret } from './looks-like-secret.ts'

// How the `copycat` command and the console read a value that somebody has typed.
export { parseExactJson } from './exact-json.ts'

// How clients and servers open and notify listeners.
export { AbortListeners } from './abort-listeners.ts'
export { listenerLogger } from './listeners.ts'
export { Opening } from './opening.ts'

// How a server divides memory among its clients.
export { requestMemoryLimits } from './flow/request-memory-limits.ts'
export { fairShare } from './share.ts'

// The type of options with their defaults.
export type { Filled } from './option-checks.ts'

// The clock that logged time follows.
export { elapsedClockOf } from './elapsed-clock.ts'
export type { ElapsedClock } from './elapsed-clock.ts'

// Queues: the one that orders timers, and plain arrays.
export { Heap } from './heap.ts'
export { takeFirst } from './take-first.ts'

// State that must exist only once, however many copies of a package are loaded.
export { shareState } from './shared-state.ts'

// What some browsers lack.
export { createAsyncStorage } from './async-context.ts'
export type { AsyncStorage } from './async-context.ts'
export { PortableSuppressedError } from './suppressed-error.ts'
