import type { ResourceClient } from '@copycat/core'
import type { DistributedMap } from '@copycat/resources-collections'
import type { DistributedJobQueue, JobWorker } from '@copycat/resources-jobs'
import type { ClientWorld } from '../simulator/index.ts'
import type { Actor } from '../resources/calls.ts'

export type RaftClient = Awaited<ReturnType<ClientWorld['open']>>

/** The data of a job. */
export interface Chore {
  /** Also its `traceContext`, unless it is a clean-up. */
  readonly tag: string
  /**
   * `poison` blocks its process beyond the lock, `draining` makes it drain, and `hanging` ignores its signal for seconds.
   * A `parent` adds children, and a `receiver` waits for messages.
   */
  readonly kind: 'plain' | 'poison' | 'draining' | 'hanging' | 'scheduled' | 'parent' | 'receiver' | 'cleanup'
  /** The revision at which it was planned. Its handler uses no later feature, so that all attempts have the same steps. */
  readonly revision: number
  readonly restarts?: number
}

/** One client with the resources that it has opened. The result of a job is the token of the attempt that completes it. */
export interface JobClient extends Actor {
  readonly resources: ResourceClient
  readonly raft: RaftClient
  readonly loop: EventLoopMonitor
  readonly queue: DistributedJobQueue<Chore, Result>
  /** Transactions write here, with the tokens of the attempts that they complete as keys. */
  readonly receipts: DistributedMap<number, true>
  /** The workers that it has started, also those that are closed. */
  readonly workers: WorkerRecord[]
}

/** A worker as its client knows it. */
export interface WorkerRecord {
  readonly client: JobClient
  readonly concurrency: number
  readonly lockDuration: number
  /** Undefined: it takes every job. */
  readonly names: readonly string[] | undefined
  /** Undefined until `work` has resolved. */
  handle?: JobWorker
  /** When `close` or `drain` fires the signals of its handlers, by the client's clock. */
  interruptsAt: number
}

/** Milliseconds between two ticks of a {@link EventLoopMonitor}. */
const interval = 50

/** Tells whether a process is blocked. */
export class EventLoopMonitor {
  private readonly world: ClientWorld
  private lastTick: number
  private resumedAt = -Infinity

  constructor(world: ClientWorld) {
    this.world = world
    this.lastTick = world.now()
  }

  /** Whether the process is blocked, or has just been and may still work off its timers. */
  get isBlocked(): boolean {
    const now = this.world.now()
    return now - this.lastTick > 1.2 * interval || now - this.resumedAt < interval
  }

  /** When the process was last blocked. */
  get blockedUntil(): number {
    return this.isBlocked ? this.world.now() : this.resumedAt
  }

  async run(tick: () => void): Promise<void> {
    const { world } = this
    while (world.mayStart) {
      await world.sleep(interval)
      if (world.now() - this.lastTick > 1.2 * interval) this.resumedAt = world.now()
      this.lastTick = world.now()
      tick()
    }
  }
}

/** The token of the attempt that has completed a job. As a text, it is padded to the size of a large result. */
export type Result = number | string
