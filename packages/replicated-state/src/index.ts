/**
 * Everything that the log keeps equal on all members of a cluster: sessions with their results and events, and the
 * state machine. It applies committed entries, and writes and reads snapshots. It uses no network and no disk.
 *
 * This package is a building block and not for applications. These exports can change in any release.
 *
 * @packageDocumentation
 */

// The state, and what it reports while it applies entries.
export { AuditLimit } from './audit-limit.ts'
export { auditChannel, AuditLog } from './audit-log.ts'
export type { AuditEvent } from './audit-log.ts'
export type { ReplicatedStateEvent } from './diagnostics.ts'
export { resultOfError } from './handler-error.ts'
export { maxTurnMillis } from './turn-limit.ts'
export { ReplicatedState } from './replicated-state.ts'

// Sessions, which `@copycat/client-service` reads in order to answer clients.
export { ClientAccounts } from './sessions/client-accounts.ts'
export type { QuotaKind } from './sessions/client-accounts.ts'
export type { EventLoad } from './sessions/event-quotas.ts'
export { SessionEvents } from './sessions/session-events.ts'
export { SessionRegistry } from './sessions/session-registry.ts'
export type { SessionChange, SessionRecordResult } from './sessions/session-registry.ts'
export { Session } from './sessions/session.ts'

// The entries that a leader logs besides commands.
export { capabilitiesOf, missingRevision } from './control-state.ts'
export { encodeClockChange } from './entries/clock-change.ts'
export { clientLimitRules, clusterLimitNames, clusterLimitRules, defaultLimits, limitsOf } from './entries/cluster-limits.ts'
export { encodeControlRecord, readCapabilities, writeCapabilities } from './entries/control-record.ts'
export type { ControlRecord } from './entries/control-record.ts'
export { hasAlarms, isOverQuota } from './entries/quota-alarms.ts'
export type { QuotaAlarms } from './entries/quota-alarms.ts'
export { encodeSessionRecord } from './entries/session-record.ts'
export type { SessionRecord } from './entries/session-record.ts'
export { decodeConfiguration, encodeConfiguration } from './entries/configuration.ts'

// Readers of snapshots and logs, for tools that run no state machine.
export { readState } from './snapshot-format.ts'
export { listEntries } from './listing/list-entries.ts'
export type { ListedEntry } from './listing/list-entries.ts'
export { LogDates } from './listing/log-dates.ts'
