import type { ResourceType } from '@copycat/core'
import { DistributedAtomicLong, DistributedAtomicValue, DistributedIdGenerator } from '@copycat/resources-atomic'
import {
  DistributedMap,
  DistributedMultiMap,
  DistributedQueue,
  DistributedSet,
  DistributedSortedMap,
} from '@copycat/resources-collections'
import {
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLeaderElection,
  DistributedLock,
  DistributedRateLimiter,
  DistributedReadWriteLock,
  DistributedSemaphore,
  DistributedTopic,
} from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'

/** All of Copycat's built-in resource types, for the `resources` option of a replica. */
export const allResources: readonly ResourceType[] = Object.freeze([
  DistributedAtomicLong,
  DistributedAtomicValue,
  DistributedIdGenerator,
  DistributedMap,
  DistributedMultiMap,
  DistributedQueue,
  DistributedSet,
  DistributedSortedMap,
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLeaderElection,
  DistributedLock,
  DistributedRateLimiter,
  DistributedReadWriteLock,
  DistributedSemaphore,
  DistributedTopic,
  DistributedJobQueue,
])
