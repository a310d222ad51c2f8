import { NotLeaderError, OverloadedError, ProtocolError } from '@copycat/protocol'
import { type Context, CopycatError, type SessionId, type Timer } from '@copycat/utils'
import { FairQueue, Quota, TimeSlice } from '@copycat/utils/flow'
import { requestMemoryLimits } from '@copycat/utils/internal'
import { buggify, cover } from '@copycat/utils/instruments'
import type { Caller } from '../auth/permissions.ts'

/** Milliseconds for which tasks may run before the scheduler yields to the event loop, so that sockets are read. */
const sliceMillis = 10

/**
 * The fraction of the server's time that one client may use under contention. Only its tasks and handlers are measured; sockets,
 * snapshots and garbage collection take at least as much again.
 */
const share = 1 / 5

/** Milliseconds of unused CPU share that a client can save up, so that a burst or a garbage collection does not pause it. */
const maxSavedMillis = 100

/**
 * The shortest and longest pause of a client that has exceeded its share, in milliseconds. Other clients gain more from one long
 * pause than from many short ones.
 */
const minPause = 80
const maxPause = 2_000

/** Milliseconds for which the server counts as contended after it has switched from one client to another. */
const contentionMillis = 5_000

/** Tasks fail after waiting for this many milliseconds, because their client has given up or asked again by then. */
const maxWaitMillis = 5_000

/** The memory overhead of a waiting task in bytes, in addition to its request. */
const taskBytes = 1_024

/** A unit of work that the server does for a client, such as serving one frame of commands or queries. */
export interface Task {
  /** The size in bytes of the request that the task keeps in memory. */
  readonly bytes: number
  /**
   * Runs the task.
   * @returns `blocked` to stay at the head of its queue, and to run again after {@link FairScheduler.wake}.
   */
  run(): 'blocked' | void
  /** Called if the task has thrown, or will not run any more. */
  fail(error: CopycatError): void
}

/** A task that waits, with the monotonic time of its arrival. */
interface WaitingTask {
  readonly caller: Caller
  readonly task: Task
  readonly since: number
}

/** Identifies a queue of tasks, which run in order: one per throttled client, otherwise one per session. */
type Key = Caller | SessionId

/**
 * Shares the CPU time of a server among its clients. A task usually runs at once. When tasks have used up a time slice, the
 * others wait for the next turn of the event loop, and their clients take turns.
 *
 * Taking turns is not enough: a write needs several turns on several servers, and would wait for a whole slice in each. So a
 * client with an authenticated name is also *throttled*: under contention, it is paused when it has used more than its share.
 * Clients without a name cannot be told apart, so their sessions only take turns.
 */
export class FairScheduler {
  private readonly context: Pick<Context, 'monotonic' | 'nextTurn' | 'timer'>
  private readonly queue = new FairQueue<Key, WaitingTask>()
  private readonly memory = new Quota<Key>()
  /** The keys whose first task waits for {@link wake}. */
  private readonly blocked = new Set<Key>()
  /** The key of the task that is running now. That task is out of its queue, but returns to the front if it blocks. */
  private running: Key | undefined
  /**
   * For each client, the monotonic time at which its CPU share will have made up for the time that it has used. The client is
   * paused until then.
   */
  private readonly paidAt = new WeakMap<Caller, number>()
  /** The time that tasks have used since the scheduler last yielded to the event loop. */
  private readonly slice: TimeSlice
  private lastCaller: Caller | undefined
  private contendedUntil = -Infinity
  private isScheduled = false
  private timer: Timer | undefined
  /** Set by the simulator to exercise throttling, because simulated clients have no names. */
  private throttlesEveryone = false

  constructor(context: Pick<Context, 'monotonic' | 'nextTurn' | 'timer'>) {
    this.context = context
    this.slice = new TimeSlice(context, sliceMillis)
  }

  /** Whether the server has lately worked for more than one client. */
  get isContended(): boolean {
    return this.context.monotonic() < this.contendedUntil
  }

  /** Whether this client is throttled: all its tasks use one queue, and it is paused if it exceeds its share of CPU time. */
  throttles(caller: Caller): boolean {
    this.throttlesEveryone ||= buggify('fair-scheduler.throttles-everyone')
    return caller.isNamed || this.throttlesEveryone
  }

  /**
   * Records that the server is working for this client. A switch between clients marks the server as contended. Undefined stands
   * for the clients of other servers.
   */
  serves(caller: Caller | undefined): void {
    if (caller === this.lastCaller) return
    this.lastCaller = caller
    this.contendedUntil = this.context.monotonic() + contentionMillis
  }

  /** Runs a task now or later, after all earlier tasks of its session. */
  add(caller: Caller, session: SessionId, task: Task): void {
    this.serves(caller)
    const key = this.throttles(caller) ? caller : session
    const now = this.context.monotonic()
    if (!this.queue.has(key) && key !== this.running) {
      const mayRun = !this.isSliceOver && !this.isPaused(caller, now)
      if (mayRun && this.run(caller, task, now)) return
      cover('fair-scheduler.waits')
      this.schedule()
    }
    if (this.memory.usageOf(key).bytes > requestMemoryLimits.tasksPerClient) return task.fail(overloaded())
    this.memory.add(1, taskBytes + task.bytes, key)
    this.queue.push(key, { caller, task, since: now })
  }

  /** Charges a client for milliseconds of work that was done outside a task. Tasks are charged automatically. */
  charge(caller: Caller, millis: number, now: number = this.context.monotonic()): void {
    if (!caller.isNamed || now >= this.contendedUntil) return
    const from = Math.max(this.paidAt.get(caller) ?? -Infinity, now - millis - maxSavedMillis)
    this.paidAt.set(caller, Math.min(from + millis / share, now + maxPause))
  }

  /** Lets the blocked task of a throttled client run again. */
  wake(caller: Caller): void {
    if (this.blocked.delete(caller)) this.schedule()
  }

  /** Lets all blocked tasks run again. */
  wakeAll(): void {
    this.blocked.clear()
    this.schedule()
  }

  /** Fails all waiting tasks, because the server has another role or stops. Their clients ask again. */
  failAll(): void {
    const waiting = this.queue.clear()
    this.memory.clear()
    this.blocked.clear()
    this.timer?.cancel()
    this.throttlesEveryone = false
    if (waiting.length === 0) return
    const error = new NotLeaderError(undefined)
    for (const { task } of waiting) task.fail(error)
  }

  private get isSliceOver(): boolean {
    return this.slice.isOver || buggify('fair-scheduler.short-slice')
  }

  private isPaused(caller: Caller, now: number): boolean {
    return (this.paidAt.get(caller) ?? now) > now
  }

  /**
   * Runs a task, and charges its client for the time.
   * @returns false if the task is blocked.
   */
  private run(caller: Caller, task: Task, start: number, since: number = start): boolean {
    try {
      if (start - since > maxWaitMillis) throw overloaded()
      return task.run() !== 'blocked'
    } catch (error) {
      if (CopycatError.is(error)) task.fail(error)
      else if (error instanceof RangeError) task.fail(new ProtocolError('a request is malformed', { cause: error }))
      else throw error
      return true
    } finally {
      const now = this.context.monotonic()
      this.slice.charge(now - start)
      this.charge(caller, now - start, now)
    }
  }

  private schedule(): void {
    if (this.isScheduled) return
    this.isScheduled = true
    this.context.nextTurn(() => {
      this.isScheduled = false
      this.runSlice()
    })
  }

  private runSlice(): void {
    this.slice.reset()
    this.timer?.cancel()
    let resumeAt = Infinity
    // A key with further tasks goes to the back of the queue, and is visited again.
    for (const key of this.queue.clients()) {
      if (this.isSliceOver) return this.schedule()
      if (this.blocked.has(key)) continue
      const now = this.context.monotonic()
      const { caller } = this.queue.peek(key)!
      if (this.isPaused(caller, now)) resumeAt = Math.min(resumeAt, this.paidAt.get(caller)! + minPause)
      else this.runFirst(key, now)
    }
    if (resumeAt < Infinity && !this.queue.isEmpty) this.timer = this.context.timer(resumeAt, () => this.schedule())
  }

  private runFirst(key: Key, now: number): void {
    const first = this.queue.shift(key)!
    const { caller, task, since } = first
    this.memory.release(1, taskBytes + task.bytes, key)
    this.running = key
    const isDone = this.run(caller, task, now, since)
    this.running = undefined
    if (isDone) return
    this.blocked.add(key)
    this.memory.add(1, taskBytes + task.bytes, key)
    this.queue.unshift(key, first)
  }
}

function overloaded(): OverloadedError {
  return new OverloadedError("this client is using more than its share of the server's time: send fewer or cheaper operations")
}
