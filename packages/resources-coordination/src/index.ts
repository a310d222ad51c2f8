/**
 * Coordination of processes: locks, semaphores, elections, groups, barriers, topics and rate limits.
 *
 * @example
 * const lock = await copycat.create('/lock', DistributedLock)
 * {
 *   await using handle = await lock.lock()
 *   await store.write(value, { fencedBy: handle.token, signal: handle.signal })
 * }
 *
 * @packageDocumentation
 */
export { LockLostError } from '@copycat/core'
export type { Leadership } from './permits/candidacy.ts'
export { DistributedBarrier } from './distributed-barrier.ts'
export { DistributedCountDownLatch } from './distributed-count-down-latch.ts'
export { DistributedGroup } from './distributed-group.ts'
export type { GroupMembership } from './distributed-group.ts'
export { DistributedLeaderElection } from './distributed-leader-election.ts'
export type { CampaignOptions, Leader } from './distributed-leader-election.ts'
export { DistributedLock } from './distributed-lock.ts'
export { DistributedRateLimiter } from './distributed-rate-limiter.ts'
export { DistributedReadWriteLock } from './distributed-read-write-lock.ts'
export { DistributedSemaphore } from './distributed-semaphore.ts'
export { DistributedTopic } from './distributed-topic.ts'
export { BarrierBrokenError, NotHeldError } from './errors.ts'
export type { GroupMember, LocalGroup } from './group-members.ts'
export type { LockHandle } from './permits/lock-handle.ts'
export type { AcquireOptions, LockOwner } from './permits/permit-resource.ts'
export type { RateLimitResult } from './rate/key-tokens.ts'
export type { RateLimit } from './rate/rate-limit.ts'
export type { RateLimitOptions } from './rate/token-requests.ts'
