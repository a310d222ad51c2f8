/**
 * Everything that the log keeps equal on all members of a cluster: sessions with their results and events, and the
 * state machine. It applies committed entries, and writes and reads snapshots. It uses no network and no disk.
 *
 * @packageDocumentation
 */
export { auditChannel } from './audit-log.ts'
export type { AuditEvent } from './audit-log.ts'
export type { ReplicatedStateEvent } from './diagnostics.ts'
export { ReplicatedState } from './replicated-state.ts'
export type { ReplicatedStateOptions } from './replicated-state.ts'
export { clockChangeOf, encodeClockChange } from './entries/clock-change.ts'
export type { ClockChange } from './entries/clock-change.ts'
export {
  clientLimitRules,
  clusterLimitNames,
  clusterLimitRules,
  defaultLimits,
  givenLimitsOf,
  limitsOf,
} from './entries/cluster-limits.ts'
export { decodeConfiguration, encodeConfiguration } from './entries/configuration.ts'
export { decodeControlRecord, encodeControlRecord, readCapabilities, writeCapabilities } from './entries/control-record.ts'
export type { ControlRecord } from './entries/control-record.ts'
export { decodeRegistration, readOrigin, withAddress, writeOrigin } from './entries/origin.ts'
export { decodeSessionRecord, encodeSessionRecord } from './entries/session-record.ts'
export type { SessionRecord } from './entries/session-record.ts'
export { hasAlarms, isOverQuota, noAlarms } from './entries/quota-alarms.ts'
export type { QuotaAlarms } from './entries/quota-alarms.ts'
