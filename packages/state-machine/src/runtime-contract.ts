/**
 * The contract between a server and the {@link StateMachineRuntime} to which it applies the log. `@copycat/executor` implements
 * it for one state machine, and `@copycat/resource-manager` for many. Authors of state machines need none of this.
 *
 * This module is experimental, except for the names that stable modules re-export or use in their signatures.
 *
 * @packageDocumentation
 */

// The runtime, its host, and the errors that stop a server.
export { HaltError, noClockOffset, OutdatedCodeError, stopsServer } from './runtime.ts'
export type { ClockOffset, ReplicatedRuntime, SessionEnd, StateMachineHost, StateMachineRuntime } from './runtime.ts'
export { hashFormat } from './state-hash.ts'

// Which revisions and operations a member supports.
export { capabilitiesAt, copycatCode, copycatRevisionOf } from './capabilities.ts'
export type { Capabilities, TypeCapabilities, UnavailableReasons } from './capabilities.ts'

// Memory and quotas.
export type { MemoryCount } from './memory-use.ts'
export type { AccountVisitor, MemoryAccount, QuotaTarget } from './quota.ts'

// Commands that the leader runs before it logs their outcome.
export { DeferredQueryError, definitionPrefix, VoidEntryError } from './preparation.ts'
export type { CommandId, LeaderView, NeededVersions, PreparedCommand, Preparer, StoredVersions } from './preparation.ts'
export type { MemberReports, ResourceCheck } from './resource-check.ts'
export type { RuntimeAccounting } from './runtime-accounting.ts'
export type { AccessNeeded, Broadcast, ResourceAccess, RuntimeAdmission } from './runtime-admission.ts'
export type { RuntimeInspection, StatePart, UserPage } from './runtime-inspection.ts'
