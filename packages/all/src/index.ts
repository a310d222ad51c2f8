/**
 * All of Copycat in one package: replicas, clients, all resources, and everything that custom resources need.
 *
 * @example
 * const copycat = await openCopycat()
 * const lock = await copycat.create('/lock', DistributedLock)
 *
 * @packageDocumentation
 */
export { allResources } from './all-resources.ts'
export { openCopycat } from './open-copycat.ts'
export type { CopycatInstance, OpenCopycatOptions, TransportFactory, TransportSettings } from '@copycat/open'
export { RaftClient } from '@copycat/client'
export type { ClientStall, RaftClientOptions, RaftSession, SessionLease, SessionRecovery, SessionState } from '@copycat/client'
export {
  CopycatClient,
  EventType,
  ForwardingCopycat,
  LockLostError,
  inTransaction,
  isResourcePath,
  PersistenceMode,
  Resource,
  ResourceClient,
  ResourceContext,
  ResourceDeletedError,
  ResourceHeldError,
  ResourceTypeError,
  StaleCopyError,
} from '@copycat/core'
export { LocalCopy, Subscribers } from '@copycat/kit'
export type { ResultOf } from '@copycat/protocol'
export { defineResource, event, table } from '@copycat/define-resource'
export type {
  CommandContext,
  CommandContextOf,
  DefinedResource,
  DefinedResourceType,
  Frozen,
  QueryContext,
  ReadonlyTable,
  ResourceDefinition,
  Table,
} from '@copycat/define-resource'
export { ResourceManager } from '@copycat/resource-manager'
export type {
  CallOptions,
  Copycat,
  EventRequest,
  ListenerOptions,
  OperationClient,
  OperationOptions,
  ReadOptions,
  Guard,
  Precondition,
  ResourceType,
  RetentionOptions,
  Transaction,
  Transactional,
  TransactionParts,
  DecodeErrorOptions,
  DecodeFailure,
  WriteOptions,
} from '@copycat/core'
export type { ChangeType, LocalChange, LocalOptions } from '@copycat/kit'
export type { ResourceManagerOptions } from '@copycat/resource-manager'
export {
  ApplicationError,
  Command,
  Consistency,
  NotLeaderError,
  OverloadedError,
  Query,
  ScheduledCommand,
  QuotaError,
  SessionExpiredError,
  TooLargeError,
} from '@copycat/protocol'
export type {
  ClientOrigin,
  ClusterMember,
  Health,
  HealthProblem,
  Member,
  MemberAddress,
  MemoryStatus,
  ResourceSize,
  RevisionStatus,
  RevisionUpgrade,
  SessionOrigin,
  SessionStatus,
} from '@copycat/protocol'
export {
  auditChannel,
  CopycatReplica,
  CopycatReplicaBuilder,
  deniedChannel,
  drainOnSignals,
  livenessHandler,
  readinessHandler,
  restoreResource,
} from '@copycat/replica'
export type {
  AuditEvent,
  BackupStatus,
  Cluster,
  ClusterLimits,
  CopycatReplicaOptions,
  DeniedEvent,
  MemberChange,
  ProbeHandler,
  ReplicaServer,
  RestoredResource,
  ServerState,
  ServerStatus,
  SignalDrainOptions,
  ThreadOptions,
  WorkerReplicaOptions,
} from '@copycat/replica'
export { DistributedAtomicLong, DistributedAtomicValue, DistributedIdGenerator } from '@copycat/resources-atomic'
export type { LocalValue, ValueChange, VersionedValue } from '@copycat/resources-atomic'
export {
  DistributedMap,
  DistributedMultiMap,
  DistributedQueue,
  DistributedSet,
  DistributedSortedMap,
} from '@copycat/resources-collections'
export type {
  ChangePosition,
  IterationOptions,
  LocalMap,
  LocalSet,
  MapChange,
  MapGap,
  MultiMapChange,
  RangeOptions,
  VersionedEntry,
  WatchOptions,
} from '@copycat/resources-collections'
export {
  BarrierBrokenError,
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLeaderElection,
  DistributedLock,
  DistributedRateLimiter,
  DistributedReadWriteLock,
  DistributedSemaphore,
  DistributedTopic,
  NotHeldError,
} from '@copycat/resources-coordination'
export type {
  AcquireOptions,
  CampaignOptions,
  LockOwner,
  GroupMember,
  LockHandle,
  Leader,
  Leadership,
  LocalGroup,
  GroupMembership,
  RateLimit,
  RateLimitOptions,
  RateLimitResult,
} from '@copycat/resources-coordination'
export { DistributedJobQueue, NamedJobQueue, UnrecoverableError, JobFailedError, JobNotFoundError } from '@copycat/resources-jobs'
export type {
  AddedJob,
  FinishedChild,
  FinishedChildren,
  Job,
  JobCounts,
  JobError,
  JobFilter,
  JobGroup,
  JobGroupPage,
  JobHandler,
  JobInfo,
  JobMessage,
  JobOptions,
  JobPage,
  JobQueueSettings,
  JobState,
  JobWorker,
  NamedJob,
  NewJob,
  Schedule,
  ScheduleInfo,
  WorkOptions,
} from '@copycat/resources-jobs'
export { Serializer, SerializationError, serializeWith } from '@copycat/serializer'
export type { Serializable, TypeResolver, TypeSerializer } from '@copycat/serializer'
export { cannotFail, StateMachine, VersionedMap } from '@copycat/state-machine'
export type { ClientSession, Commit, Executor, RegisterOptions, Scheduled, Snapshottable } from '@copycat/state-machine'
export { Storage } from '@copycat/storage'
export type { StorageOptions } from '@copycat/storage'
export { LocalNetwork, LocalTransport } from '@copycat/transport-local'
export { TcpTransport } from '@copycat/transport-tcp'
export type { TcpTransportOptions } from '@copycat/transport-tcp'
export { AbortedError, ClosedError, ConfigurationError, CopycatError, TimeoutError } from '@copycat/utils'
export type { Duration, Listener, Logger, Outcome, PointInTime } from '@copycat/utils'
