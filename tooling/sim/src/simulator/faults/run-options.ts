import type { FaultClass } from './fault-classes.ts'

/**
 * Kinds of runs.
 *
 * - `default`: everything that a seed may have.
 * - `speed`: five servers and ten clients, to measure the simulator.
 * - `lite`: only kills.
 * - `stream`: the real codec on byte streams, with corrupt chunks.
 * - `overload`: clients submit far more than the servers can handle.
 * - `reads`, `events`, `sessions`, `resources`: the faults that matter for these.
 * - `expiry`: short sessions expire while their commands and renewals wait for slow disks.
 * - `transactions`: clients of a bank move money by transactions, and keep local copies.
 * - `defined`: defined resources with pipelined commands, timers and mixed transactions, on members whose code changes.
 * - `jobs`: clients add and change jobs, and run workers that fail, drain, hang, are blocked and die.
 * - `bullmq`: the same through the backend for BullMQ, with flows and listeners.
 * - `quiet`: minutes or an hour without writes between the faults; delays and schedules must be on time.
 * - `quotas`: servers have little memory, and one resource after the other fills up and drains.
 * - `listeners`: bursts on a topic with slow listeners, which must harm only themselves.
 * - `snapshots`: servers take snapshots and cut their logs all the time, and followers miss so much that they need one.
 * - `disk`: disks that fill up, fail, or lose and corrupt data.
 * - `membership`: members join, lose and get votes, are removed and come back, also all initial members.
 * - `partial`: for half a minute, a part of the cluster is broken, and a majority is connected.
 * - `appliance`: all disks become slow and the leader dies, and then a clone of a member runs beside the original.
 * - `sick`: members run out of descriptors for a while, and then cannot read what a returning follower needs.
 * - `upgrade`: members with two releases, rollbacks, and the upgrade to a new revision; restores, and clocks that jump.
 * - `edits`: a class is edited without a new revision, and deployed to a minority, a majority or all members.
 * - `long`: ten minutes with faults.
 */
export const profileNames = [
  'default',
  'speed',
  'lite',
  'stream',
  'overload',
  'reads',
  'events',
  'sessions',
  'expiry',
  'resources',
  'transactions',
  'defined',
  'jobs',
  'bullmq',
  'quiet',
  'quotas',
  'listeners',
  'snapshots',
  'disk',
  'partial',
  'appliance',
  'sick',
  'membership',
  'upgrade',
  'edits',
  'long',
] as const

/** Name of a profile: a kind of simulation run. */
export type ProfileName = (typeof profileNames)[number]

/** A phase in which clients submit far more than the servers can handle. */
export interface Overload {
  /** Milliseconds from the start of the run. */
  readonly fromMillis: number
  readonly untilMillis: number
  /** During the overload, each client loop submits this many times its usual number of operations at once. */
  readonly factor: number
  /** The clients' `maxQueueDelay`, in milliseconds. */
  readonly maxQueueDelay: number
}

/** All options of a run. They are drawn from a seed and a profile, or set by hand. Plain data. */
export interface RunOptions {
  readonly seed: number
  readonly profile: ProfileName
  /** Members of the cluster. */
  readonly servers: number
  /**
   * How many servers are not initial members. They get the full member list and must detect that they have to join. At least one
   * server bootstraps.
   */
  readonly joiners: number
  readonly clients: number
  /** Number of loops in each client. Each loop submits operations and waits for them. */
  readonly loops: number
  readonly thinkMillis: number
  /** Most operations that a loop submits at once. */
  readonly burst: number
  /** Whether connections carry whole messages, or byte streams with the real codec. */
  readonly depth: 'message' | 'stream'
  readonly electionTimeout: number
  readonly heartbeatInterval: number
  readonly sessionTimeout: number
  readonly requestTimeout: number
  /** Most unanswered commands of a client. */
  readonly maxInFlight: number
  readonly maxSegmentSize: number
  readonly cacheBytes: number
  /** Durations of the phases with and without faults, in milliseconds. */
  readonly faultMillis: number
  readonly healedMillis: number
  /** Duration of the initial phase before the first fault, in milliseconds. */
  readonly faultFreeMillis: number
  /**
   * What happens after the phase with faults. `all`: everything is healed at once. `core`: a majority is healed at first, the
   * rest later. `partial`: something stays broken for a while, but a majority is still connected.
   * `oldCopy`: everything is healed, and then a member comes back with an old copy of its disk.
   * `appliance`: everything is healed, and then come slow disks and a clone.
   * `sick`: everything is healed, and then come a shortage of descriptors and failing reads.
   */
  readonly healing: 'all' | 'core' | 'partial' | 'oldCopy' | 'appliance' | 'sick'
  /** Milliseconds between the two healing steps, if `healing` is not `all`. */
  readonly partlyHealedMillis: number
  readonly faults: readonly FaultClass[]
  /** Approximate number of faults per minute, for each class. */
  readonly rates: Readonly<Partial<Record<FaultClass, number>>>
  /** Whether the processes run at different speeds, which change a few times in the run. */
  readonly hasPriorities: boolean
  /** Whether clients read at all consistency levels, or only at the strongest. */
  readonly readLevels: 'strongest' | 'all'
  /** What a client does when the cluster has ended its session. */
  readonly recovery: 'close' | 'recover'
  /** Whether clients subscribe to events about changes by others. */
  readonly hasEvents: boolean
  /** Most events that servers keep for a session. */
  readonly maxEventsPerSession: number
  /** The overload, in runs that test it. */
  readonly overload: Overload | undefined
  /** Most commands that may wait on a leader. */
  readonly maxPendingCommands: number
  /** Bytes of memory that each server has for the state, in runs that test quotas. */
  readonly maxMemoryBytes?: number
  /** The servers' option `snapshotThresholdBytes`, for scripted runs, which force no `buggify` marks. */
  readonly snapshotThresholdBytes?: number
  /** The highest revision of Copycat's own types that servers have at first. The fault `libraryUpdate` changes it. */
  readonly library: number
  /** Names of the `buggify` points (fault injection hooks in product code) that always take their rare branch in this run. */
  readonly always: readonly string[]
}
