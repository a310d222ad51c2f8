import { NotLeaderError, OverloadedError, ProtocolError } from '@copycat/protocol'
import { type Context, CopycatError, type SessionId } from '@copycat/utils'
import { FairQueue, Quota } from '@copycat/utils/flow'
import { requestMemoryLimits } from '@copycat/utils/internal'
import { buggify, cover } from '@copycat/utils/instruments'
import type { Caller } from '../auth/permissions.ts'

/** Bounds on the milliseconds for which tasks may run before the scheduler yields to the event loop, so that sockets are read. */
const minSliceMillis = 1
const maxSliceMillis = 10

/** Within those bounds, a slice that continues a backlog lasts for this fraction of the time since the previous one. */
const sliceFraction = 0.25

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
   * @returns `blocked` to run again after {@link FairScheduler.wakeAll}. The later tasks of its session wait behind it.
   */
  run(): 'blocked' | void
  /** Called if the task has thrown, or will not run any more. */
  fail(error: CopycatError): void
}

/** A task that waits, with the monotonic time of its arrival. */
interface WaitingTask {
  readonly task: Task
  readonly since: number
  readonly session: SessionId
  /** Whose memory it counts towards. */
  readonly owner: Key
}

/**
 * Identifies a queue of tasks, which run in order: one per named client, otherwise one per session. A blocked task of a named
 * client moves to the queue of its session, because all instances of a service may share that name.
 */
type Key = Caller | SessionId

/**
 * Serves a server's clients in round-robin order. A task usually runs at once. When tasks have used up a time slice, the
 * others wait for a later turn of the event loop, and their clients take turns.
 *
 * A write takes several turns of the event loop and may wait for a slice in each, so a backlog runs in short slices.
 * They grow when other work makes the turns long, which would otherwise starve the tasks.
 *
 * A client with an authenticated name gets one turn, however many sessions it has. Clients without a name cannot be told apart,
 * so each of their sessions gets a turn.
 */
export class FairScheduler {
  private readonly context: Pick<Context, 'monotonic' | 'nextTurn'>
  private readonly queue = new FairQueue<Key, WaitingTask>()
  private readonly memory = new Quota<Key>()
  /** The keys whose first task waits for {@link wakeAll}. */
  private readonly blocked = new Set<Key>()
  /** The key of the task that is running now. That task is out of its queue, but returns to the front if it blocks. */
  private running: Key | undefined
  /** The length of the current slice, and how much of it tasks have used. */
  private sliceMillis = maxSliceMillis
  private usedMillis = 0
  /** The monotonic time at which the previous slice ended if it left a backlog, and otherwise -Infinity. */
  private yieldedAt = -Infinity
  private isScheduled = false

  constructor(context: Pick<Context, 'monotonic' | 'nextTurn'>) {
    this.context = context
  }

  /** Runs a task now or later, after all earlier tasks of its session. */
  add(caller: Caller, session: SessionId, task: Task): void {
    const key = caller.isNamed ? caller : session
    const now = this.context.monotonic()

    if (!this.isBusy(key)) {
      if (!this.isBusy(session) && !this.isSliceOver && this.run(task, now)) return
      cover('fair-scheduler.waits')
      this.schedule()
    }

    if (this.memory.usageOf(key).bytes > requestMemoryLimits.tasksPerClient) return task.fail(overloaded())
    this.memory.add(1, taskBytes + task.bytes, key)
    this.queue.push(key, { task, since: now, session, owner: key })
  }

  /**
   * Whether the running task should stop after `millis`, because it has had a whole slice. Stopping costs a round trip, so only a
   * client with a backlog pays for it. Its other tasks keep the server busy meanwhile.
   */
  shouldYield(millis: number): boolean {
    const hasBacklog = this.running !== undefined && this.queue.has(this.running)
    return hasBacklog && millis >= this.sliceMillis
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
    if (waiting.length === 0) return

    const error = new NotLeaderError(undefined)
    for (const { task } of waiting) task.fail(error)
  }

  private get isSliceOver(): boolean {
    return this.usedMillis >= this.sliceMillis || buggify('fair-scheduler.short-slice')
  }

  private isBusy(key: Key): boolean {
    return this.queue.has(key) || key === this.running
  }

  /**
   * Runs a task, and counts its time towards the slice.
   * @returns false if the task is blocked.
   */
  private run(task: Task, start: number, since: number = start): boolean {
    try {
      if (start - since > maxWaitMillis) throw overloaded()
      return task.run() !== 'blocked'
    } catch (error) {
      if (CopycatError.is(error)) task.fail(error)
      else if (error instanceof RangeError) task.fail(new ProtocolError('a request is malformed', { cause: error }))
      else throw error
      return true
    } finally {
      this.usedMillis += this.context.monotonic() - start
    }
  }

  private schedule({ skipsTurn } = { skipsTurn: false }): void {
    if (this.isScheduled) return

    this.isScheduled = true
    this.context.nextTurn(() => {
      this.isScheduled = false
      if (skipsTurn) this.schedule()
      else this.runSlice()
    })
  }

  /**
   * Schedules the tasks that did not fit into a slice. They leave the next turn free unless turns are long, because they would
   * otherwise run between the arrival of a write and its flush.
   */
  private scheduleRest(): void {
    this.yieldedAt = this.context.monotonic()

    const isShortSliceUsedUp = this.sliceMillis < maxSliceMillis && this.usedMillis >= this.sliceMillis
    this.schedule({ skipsTurn: isShortSliceUsedUp })
  }

  private runSlice(): void {
    const gapMillis = this.context.monotonic() - this.yieldedAt
    this.sliceMillis = Math.min(Math.max(sliceFraction * gapMillis, minSliceMillis), maxSliceMillis)
    this.usedMillis = 0
    this.yieldedAt = -Infinity

    // A key with further tasks goes to the back of the queue, and is visited again.
    for (const key of this.queue.clients()) {
      if (this.isSliceOver) return this.scheduleRest()
      if (!this.blocked.has(key)) this.runFirst(key, this.context.monotonic())
    }
  }

  private runFirst(key: Key, now: number): void {
    const first = this.queue.shift(key)!
    const { task, since, session, owner } = first
    if (key !== session && this.queue.has(session)) return this.queue.push(session, first)

    this.memory.release(1, taskBytes + task.bytes, owner)

    this.running = key
    const isDone = this.run(task, now, since)
    this.running = undefined
    if (isDone) return

    this.blocked.add(session)
    this.memory.add(1, taskBytes + task.bytes, owner)
    this.queue.unshift(session, first)
  }
}

function overloaded(): OverloadedError {
  return new OverloadedError("the server cannot keep up with this client's requests: send fewer or cheaper operations")
}
