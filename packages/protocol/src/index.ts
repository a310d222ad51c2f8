/**
 * What clients and servers agree on: operations, errors, and what operators can ask a cluster.
 *
 * @example
 * class Get extends Query<string> {
 *   static readonly operation = 'get'
 *   readonly key: string
 *   constructor(key: string) { super(); this.key = key }
 * }
 *
 * @packageDocumentation
 */
export { ClusterAdmin } from './cluster-admin.ts'
export { Consistency } from './consistency.ts'
export {
  ApplicationError,
  ForbiddenError,
  NotLeaderError,
  OverloadedError,
  QuotaError,
  ResultTooLargeError,
  SessionExpiredError,
  TooLargeError,
} from './errors.ts'
export type { Health, HealthProblem } from './health.ts'
export type { Member, MemberAddress } from './member.ts'
export { Command, decodeResult, Operation, operationTypeOf, Query, ScheduledCommand, writeOperation } from './operation.ts'
export type { EncodedResult, OperationCodec, OperationType, ResultOf } from './operation.ts'
export type { ClusterMember, MemberReport, ResourceStatus, SessionStatus, StateSummary } from './admin-methods.ts'
