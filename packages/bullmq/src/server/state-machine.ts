import { LockLostError } from '@copycat/core'
import { IncrementalLoop, usersOf } from '@copycat/kit'
import { ApplicationError, type Command, type StateSummary } from '@copycat/protocol'
import {
  type ClientSession,
  type Commit,
  type Executor,
  SlicedStateMachine,
  type SnapshotInstallation,
  SnapshotList,
  SnapshotParts,
} from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import * as commands from '../formats/commands.ts'
import { type Address, type Call, type CallType, limits } from '../formats/fields.ts'
import { ErrorCode, jobStates, type MetaField, noToken, type StoredJob } from '../formats/records.ts'
import { MoveFromActive, MoveFromActiveWithOutput, MoveToActive, type Report, type Reported } from '../formats/worker-commands.ts'
import { recreate, restore } from './backups.ts'
import type { Queue } from './store/queue.ts'
import { registerQueries } from './reads.ts'
import { State } from './state.ts'
import { keyOf } from './store/tables.ts'

type Handler<Input, Result> = (queue: Queue, input: Input & Address, session: ClientSession) => Result

/** Maximum queues whose jobs {@link BullMQStateMachine.summarize} counts, which bounds the CPU time of that call. */
const maxSummarizedQueues = 1_000

/** Milliseconds between two `Tick` commands, which advance logged time so that deduplication ids and rate limits expire. */
const tickInterval = 1_000

/**
 * The replicated state of BullMQ's queues. One resource has many of them, because a flow changes several in one step.
 *
 * It has no timer for delays or locks: as with Redis, workers promote delayed jobs and look for stalled ones. One timer continues
 * removals that exceeded a command's work budget. Another (`Tick`) keeps logged time advancing.
 */
export class BullMQStateMachine extends SlicedStateMachine {
  static override readonly deterministic = true
  static readonly '~builtIn' = true
  static readonly revision: number = 3

  private readonly state = new State()
  private readonly loop = new IncrementalLoop((session, { time }) => this.resume(session, time))
  /** Whether a timer is already scheduled to continue the pending removals. */
  private isResuming = false
  private isTicking = false
  private readonly parts = new SnapshotParts(
    ...this.state.parts,
    new SnapshotList<boolean | number>(
      () => {
        const { downtime } = this.state.deduplications
        return downtime === 0 ? [this.isResuming, this.isTicking] : [this.isResuming, this.isTicking, downtime]
      },
      ([isResuming, isTicking, downtime = 0]) => {
        this.isResuming = isResuming === true
        this.isTicking = isTicking === true
        this.state.deduplications.downtime = Number(downtime)
      },
    ),
  )

  configure(executor: Executor): void {
    const { store } = this.state
    store.executor = executor
    store.subscribers.configure(executor)
    this.loop.configure(executor)
    executor.onDowntime((millis) => {
      this.state.deduplications.downtime += millis
    })
    executor.onDowntime((millis) => void (store.limiterDowntime += millis), { since: 3 })

    executor.register(commands.Tick, ({ time }) => {
      this.isTicking = false
      this.proceedByTimer(time)
    })

    this.registerWork()
    this.registerJobChanges()
    this.registerRemovals()
    this.registerQueueChanges()
    registerQueries(executor, this.state)
  }

  /** The session's jobs stay active until their locks expire, as with Redis. Any process with the lock token can finish them. */
  override onClose(session: ClientSession): void {
    this.state.store.subscribers.end(session)
    this.state.clients.removeAll(session.id, this.loop)
  }

  override owningSessions(): Iterable<SessionId> {
    return new Set([...this.state.store.subscribers.owningSessions(), ...this.state.clients.bySession.sessions()])
  }

  override onDelete(): void {
    this.state.store.subscribers.delete()
  }

  override summarize(): StateSummary {
    const { store, clients } = this.state
    const counts: Record<string, number> = { queues: store.queues.size }

    let visited = 0
    for (const [, record] of store.queues) {
      visited += 1
      if (visited > maxSummarizedQueues) break

      for (const state of jobStates) {
        const name = state === 'waiting-children' ? 'waitingChildren' : state
        counts[name] = (counts[name] ?? 0) + record[state]
      }
    }

    return { counts, users: usersOf('worker', clients.bySession.sessions()) }
  }

  override recreate(time: number): Iterable<Command<unknown>> {
    return recreate(this.state, time)
  }

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    yield* this.parts.installInSlices(chunks)
  }

  private registerWork(): void {
    const { store, additions, transitions, schedulers, clients } = this.state

    this.on(commands.Add, (_, { jobs }) => additions.addAll(jobs))
    this.on(MoveToActive, (queue, fetch, { id }) => transitions.activateSeveral(queue, fetch, id))
    for (const type of [MoveFromActive, MoveFromActiveWithOutput])
      this.on(type, (queue, report, { id }) => transitions.report(queue, report, id), this.checkCompletion)

    this.on(commands.ExtendLocks, ({ name }, { locks, duration }) =>
      locks.filter(({ id, token }) => !transitions.extendLock(store.job(name, id), token, duration)).map(({ id }) => id),
    )
    this.on(commands.MoveStalled, ({ name }, { ids, maxStalledCount }) =>
      ids.filter((id) => transitions.recover(store.job(name, id), maxStalledCount)),
    )

    this.on(commands.UpsertScheduler, (queue, upsert) => schedulers.upsert(queue, upsert))
    this.on(commands.AdvanceScheduler, (queue, input) => schedulers.advance(queue, input))
    this.on(commands.RemoveScheduler, (queue, { id }) => schedulers.remove(queue, id))

    this.on(commands.Connect, (_, { queue, now, request, name }, { id, isOpen }) => {
      if (isOpen) clients.add({ session: id, request, queue }, name, now)
    })
    this.on(commands.Disconnect, (_, { request }, session) => clients.remove(session.id, request))
  }

  private registerJobChanges(): void {
    const { store, attachments, transitions } = this.state

    this.onJob(commands.MoveToWait, (job, { from, lifo, resetAttemptsMade, resetAttemptsStarted }) => {
      if (job.state !== from) return ErrorCode.wrongState
      const attemptsMade = resetAttemptsMade ? 0 : job.attemptsMade
      return transitions.requeue(job, lifo, { attemptsMade, attemptsStarted: resetAttemptsStarted ? 0 : job.attemptsStarted })
    })
    this.on(commands.MoveAllToWait, (queue, { from, through, count }) => transitions.requeueAll(queue, from, through, count))

    this.onJob(commands.ChangeDelay, (job, { now, delay }) =>
      job.state === 'delayed' ? store.postpone(job, now, delay) : ErrorCode.wrongState,
    )
    this.onJob(commands.ChangePriority, (job, { priority, lifo }) => transitions.changePriority(job, priority, lifo))

    this.onJob(commands.UpdateData, (job, { data }) => {
      store.update(job, { data })
    })
    this.onJob(commands.UpdateProgress, (job, { progress }) => {
      store.update(job, { progress })
      store.open(job.queue).emit('progress', 'jobId', job.id, 'data', progress)
    })

    this.onJob(commands.AddLog, (job, { row, keep }) => attachments.addLog(job, row, keep))
    this.onJob(commands.ClearLogs, (job, { keep }) => attachments.trimLog(job, keep))
  }

  private registerRemovals(): void {
    const { store, removals, flows, deduplications } = this.state

    this.onJob(commands.Remove, (job, { withChildren }) => removals.remove(job, withChildren))
    this.onJob(commands.RemoveUnprocessedChildren, (job) => removals.removeChildren(job, 'unprocessedChildren'))
    this.onJob(commands.RemoveChildDependency, (job) => flows.removeDependency(job))

    this.on(commands.RemoveDeduplication, ({ name }, { id, jobId }) => {
      const holder = deduplications.get(keyOf(name, id))?.jobId
      if (holder === undefined || (jobId !== '' && jobId !== holder)) return false
      deduplications.delete(keyOf(name, id))
      return true
    })

    for (const type of [commands.Clean, commands.CleanMore]) this.on(type, (queue, cleaning) => removals.clean(queue, cleaning))
    for (const type of [commands.Obliterate, commands.ObliterateMore])
      this.on(type, (queue, { force }) => this.obliterate(queue, force))
    this.on(commands.TrimEvents, (queue, { maxLength }) => store.streams.trim(queue, maxLength))
  }

  private registerQueueChanges(): void {
    const { store } = this.state

    this.on(commands.Pause, (queue, { isPaused }) => {
      store.createUnlessOverQuota(queue)
      queue.record.isPaused = isPaused
      queue.emit(isPaused ? 'paused' : 'resumed')
    })

    this.on(commands.SetMeta, (queue, { fields }) => {
      const before = queue.meta.length
      const meta = [...new Map([...queue.meta, ...fields].map((field) => [field.name, field])).values()]
      if (meta.length > limits.metaFields) throw new ApplicationError(`a queue can have at most ${limits.metaFields} settings`)

      queue.exists = true
      return this.setMeta(queue, meta) - before
    })

    this.on(commands.RemoveMeta, (queue, { names }) => {
      const kept = queue.meta.filter(({ name }) => !names.includes(name))
      return queue.meta.length - this.setMeta(queue, kept)
    })

    this.on(commands.SetRateLimit, (queue, { duration }) => {
      if (duration > 0) store.createUnlessOverQuota(queue)
      const wasOpen = queue.limiterTtl(store.limiterTime) > 0
      queue.record.limiterCount = limits.number
      queue.record.limiterEnd = duration === 0 ? 0 : store.limiterTime + duration
      return wasOpen
    })

    this.on(commands.PublishEvent, (queue, { event, maxLength }) => {
      queue.exists = true
      queue.emit(...event)
      store.streams.append(queue, false)
      store.streams.trim(queue, maxLength)
      return store.latest
    })

    this.on(commands.Restore, (queue, record) => restore(this.state, queue, record))
  }

  /** Registers a command. After its handler, the command's remaining work budget is spent on pending removals. */
  private on<Input, Result>(
    type: CallType<Input, Result>,
    handler: Handler<Input, Result>,
    check?: (this: this, commit: Commit<Call<Input, Result>>) => string,
  ): void {
    const { store } = this.state

    const run = ({ operation: { input }, session, time }: Commit<Call<Input, Result>>): Result => {
      store.now = input.now
      store.time = time
      try {
        return handler(store.open(input.queue), input, session)
      } finally {
        this.proceed()
      }
    }

    store.executor.register(type, run as never, check && { check })
  }

  /**
   * Registers a command for one job. Its result is `jobNotFound`, or else what the handler returns (default: `ErrorCode.none`).
   */
  private onJob<Input extends { readonly id: string }>(
    type: CallType<Input, number>,
    handler: (job: StoredJob, input: Input & Address) => number | void,
  ): void {
    this.on(type, ({ name }, input) => {
      const job = this.state.store.job(name, input.id)
      return job === undefined ? ErrorCode.jobNotFound : (handler(job, input) ?? ErrorCode.none)
    })
  }

  /**
   * Checks that a transaction may complete this job. The transaction's other operations cannot invalidate the check: none of them
   * can remove a locked job, or add children to a job.
   */
  private checkCompletion({ operation: { input }, time }: Commit<Call<Report, Reported>>): string {
    const { store, transitions } = this.state
    const { queue, id, to, token, fetch } = input
    if (to !== 'completed' || token === noToken || fetch !== undefined)
      throw new ApplicationError('a transaction can only complete a job, using its lock token')

    const code = transitions.objection(store.job(queue, id), input, time)
    if (code === ErrorCode.pendingChildren || code === ErrorCode.failedChildren)
      throw new ApplicationError(`job ${id} in ${queue} cannot complete: it has unprocessed or failed children`)
    if (code !== ErrorCode.none) throw new LockLostError(`this worker no longer holds the lock on job ${id} in ${queue}`)

    return keyOf(queue, id)
  }

  private obliterate(queue: Queue, force: boolean): commands.Obliteration {
    const outcome = this.state.removals.obliterate(queue, force)
    if (outcome !== 'done') return outcome

    this.state.metrics.delete(queue.name)
    this.setMeta(queue, [])
    queue.exists = false
    return outcome
  }

  /**
   * Replaces the metadata of a queue.
   * @returns the number of fields.
   */
  private setMeta(queue: Queue, meta: readonly MetaField[]): number {
    queue.meta = meta
    if (meta.length === 0) this.state.store.meta.delete(queue.name)
    else this.state.store.meta.set(queue.name, meta)
    return meta.length
  }

  private resume(session: SessionId, time: number): void {
    if (session !== 0) return this.state.clients.removeAll(session, this.loop)
    this.isResuming = false
    this.proceedByTimer(time)
  }

  private proceedByTimer(time: number): void {
    const { store } = this.state
    store.time = time
    store.now = Math.floor(store.executor.context.timeOfDay())
    this.proceed()
  }

  /** Runs at the end of each command or timer: continues removals, commits the changed queues, and sets timers. */
  private proceed(): void {
    const { store, removals, attachments, deduplications } = this.state

    // Delete discarded attachments only when no removal is pending, because removals still read the child records.
    const isDone = removals.proceed() && attachments.collect()
    deduplications.collect()
    store.commit()
    if (!isDone && !this.isResuming) this.isResuming = this.loop.shouldYield()

    // An idle cluster logs its time only while a timer is pending. Without one, a new leader would resume logged time at the last
    // write, and a running `ttl` or rate limit window would be extended.
    const isTimeRunning = deduplications.haveEnds || store.limitersEnd > store.limiterTime
    if (this.isTicking || !(isTimeRunning || store.streams.needsTimer(store.executor.isOverQuota))) return

    store.executor.schedule(tickInterval, new commands.Tick())
    this.isTicking = true
  }
}
