// The formats of the entries in the log, for servers that write them and for tools that read them.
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
