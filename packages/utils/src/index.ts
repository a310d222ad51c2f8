/**
 * What all packages of Copycat share: the {@link Context} (the only source of time, timers and randomness), errors that say
 * whether a call may be sent again, builders, listeners, lifecycles, loggers and checks of options.
 *
 * @example
 * const context = new SystemContext()
 * const timer = context.timer(context.monotonic() + 500, () => console.log('half a second later'))
 * timer.cancel()
 *
 * @packageDocumentation
 */
export { bindAsyncContext, ContextFreeAbortController, withoutAsyncContext } from './async-context.ts'
export { optionsBuilder } from './builder.ts'
export type { OptionsBuilder } from './builder.ts'
export { checksumTable } from './checksum.ts'
export type { ClientLimits } from './client-limits.ts'
export type { Channel, Context, LocalProcesses, Random, Timer } from './context.ts'
export {
  AbortedError,
  assert,
  ClosedError,
  ConfigurationError,
  CopycatError,
  copyError,
  InvariantError,
  TimeoutError,
} from './errors.ts'
export type { CopycatErrorOptions, Outcome } from './errors.ts'
export { freeBytes, isDisposable, markDisposable } from './free-bytes.ts'
export type { LogIndex, MemberId, SessionId, Term } from './identifiers.ts'
export { joinBytes } from './join-bytes.ts'
export { Lifecycle } from './lifecycle.ts'
export { listenerOf, Listeners } from './listeners.ts'
export type { Listener } from './listeners.ts'
export { displayValue, formatValue } from './format-value.ts'
export { isError, messageOf, toError } from './thrown.ts'
export { loggerOf, silentLogger, warningLogger } from './logger.ts'
export type { Logger, LoggerTarget } from './logger.ts'
export { metricsChannel } from './metric-events.ts'
export type { ClientUsage, MetricEvent, ResourceTypeMetrics } from './metric-events.ts'
export {
  checkBoolean,
  checkCallback,
  checkDuration,
  checkInteger,
  checkIterable,
  checkList,
  checkOptions,
  checkSignal,
  definedOptions,
} from './option-checks.ts'
export type { OptionRule, OptionRules } from './option-checks.ts'
export { firstRevision, hasRule } from './revisions.ts'
export type { RevisionRule } from './revisions.ts'
export { shareClass } from './shared-class.ts'
export type { InstanceTest } from './shared-class.ts'
export { SystemContext } from './system-context.ts'
export { temporalTypeOf } from './temporal-type.ts'
export { checkIsDate, checkIsNoDate, toDate, toEpochMilliseconds, toMilliseconds, withoutTemporal } from './time-options.ts'
export type { Duration, PointInTime, WithoutTemporal } from './time-options.ts'
export { unlessSecret } from './looks-like-secret.ts'
