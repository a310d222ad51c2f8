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
  IndeterminateError,
  NotLeaderError,
  OverloadedError,
  ProtocolError,
  QuotaError,
  ResultExpiredError,
  ResultTooLargeError,
  SequenceError,
  SessionExpiredError,
  TooLargeError,
  UnknownOperationError,
  UnknownResourceError,
} from './errors.ts'
export type { Health, HealthProblem, RevisionStatus } from './health.ts'
export type { Member, MemberAddress } from './member.ts'
export {
  Command,
  decodeResult,
  encodeResult,
  isWireName,
  Operation,
  operationTypeOf,
  Query,
  readOperation,
  readOperationName,
  ScheduledCommand,
  writeOperation,
} from './operation.ts'
export type { EncodedResult, OperationCodec, OperationType, ResultOf } from './operation.ts'
export type {
  ClusterMember,
  LargestResourcesOptions,
  MemberReport,
  MembershipOptions,
  MemoryStatus,
  ReadableSnapshot,
  ResourceListOptions,
  ResourceSize,
  ResourceStatus,
  ResourceUser,
  ResourceUserListOptions,
  ResourceUserStatus,
  RevisionUpgrade,
  SessionStatus,
  SlowCommand,
  StateSummary,
} from './admin-methods.ts'
export type { ClientOrigin, SessionOrigin } from './client-origin.ts'
export { formatAddress, parseAddress } from './member.ts'
