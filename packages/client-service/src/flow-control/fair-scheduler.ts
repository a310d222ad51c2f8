import { NotLeaderError, OverloadedError, ProtocolError } from '@copycat/protocol'
import { type Context, CopycatError, type SessionId } from '@copycat/utils'
import { FairQueue, Quota, TimeSlice } from '@copycat/utils/flow'
import { requestMemoryLimits } from '@copycat/utils/internal'
import { buggify, cover } from '@copycat/utils/instruments'
import type { Caller } from '../auth/permissions.ts'

/** Milliseconds for which tasks may run before the scheduler yields to the event loop, so that sockets are read. */
const sliceMillis = 10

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
   * @returns `blocked` to stay at the head of its queue, and to run again after {@link FairScheduler.wakeAll}.
   */
  run(): 'blocked' | void
  /** Called if the task has thrown, or will not run any more. */
  fail(error: CopycatError): void
}

/** A task that waits, with the monotonic time of its arrival. */
interface WaitingTask {
  readonly task: Task
  readonly since: number
}

/** Identifies a queue of tasks, which run in order: one per named client, otherwise one per session. */
type Key = Caller | SessionId

/**
 * Serves a server's clients in round-robin order. A task usually runs at once. When tasks have used up a time slice, the
 * others wait for the next turn of the event loop, and their clients take turns.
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
  /** The time that tasks have used since the scheduler last yielded to the event loop. */
  private readonly slice: TimeSlice
  private isScheduled = false

  constructor(context: Pick<Context, 'monotonic' | 'nextTurn'>) {
    this.context = context
    this.slice = new TimeSlice(context, sliceMillis)
  }

  /** Runs a task now or later, after all earlier tasks of its session. */
  add(caller: Caller, session: SessionId, task: Task): void {
    const key = caller.isNamed ? caller : session
    const now = this.context.monotonic()

    if (!this.queue.has(key) && key !== this.running) {
      if (!this.isSliceOver && this.run(task, now)) return
      cover('fair-scheduler.waits')
      this.schedule()
    }

    if (this.memory.usageOf(key).bytes > requestMemoryLimits.tasksPerClient) return task.fail(overloaded())
    this.memory.add(1, taskBytes + task.bytes, key)
    this.queue.push(key, { task, since: now })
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
    return this.slice.isOver || buggify('fair-scheduler.short-slice')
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
      this.slice.charge(this.context.monotonic() - start)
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

    // A key with further tasks goes to the back of the queue, and is visited again.
    for (const key of this.queue.clients()) {
      if (this.isSliceOver) return this.schedule()
      if (!this.blocked.has(key)) this.runFirst(key, this.context.monotonic())
    }
  }

  private runFirst(key: Key, now: number): void {
    const first = this.queue.shift(key)!
    const { task, since } = first
    this.memory.release(1, taskBytes + task.bytes, key)

    this.running = key
    const isDone = this.run(task, now, since)
    this.running = undefined
    if (isDone) return

    this.blocked.add(key)
    this.memory.add(1, taskBytes + task.bytes, key)
    this.queue.unshift(key, first)
  }
}

function overloaded(): OverloadedError {
  return new OverloadedError("the server cannot keep up with this client's requests: send fewer or cheaper operations")
}
