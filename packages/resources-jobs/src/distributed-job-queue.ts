import {
  type CallOptions,
  type OperationClient,
  type ReadOptions,
  Resource,
  type TransactionParts,
  type WaitOptions,
} from '@copycat/core'
import { batchMeter, callRules, decodeField, readRules } from '@copycat/kit'
import type { Command, Query, ResultOf } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import { checkList, checkOptions, ConfigurationError, CopycatError, type InstanceTest, shareClass } from '@copycat/utils'
import type { JobPrecondition } from './client/attempt.ts'
import { BulkChange, type Skipped } from './client/bulk-change.ts'
import { groupChangeOf, pausingOf, publicGroupOf } from './client/groups.ts'
import {
  addRules,
  checkAddArguments,
  checkName,
  checkNewJob,
  filterRules,
  groupListRules,
  inputOf,
  iterationRules,
  jobRules,
  listRules,
  oneOf,
  publicSettingsOf,
  runRules,
  scheduleListRules,
  selectorOf,
  selectorOfId,
  settingsChangeOf,
  specOf,
} from './client/job-options.ts'
import { defaultPageLength, JobReader } from './client/job-reader.ts'
import { decodeValue, encodeValue } from './client/job-values.ts'
import { deliveryOf, messageRules, sendCommandOf } from './client/messages.ts'
import { withSlot } from './client/schedule-slots.ts'
import { scheduleInfoOf, setSchedule } from './client/set-schedule.ts'
import { startWorker } from './client/start-worker.ts'
import { commandTraceContext, Tracing, withTraceContext } from './client/tracing.ts'
import { JobFailedError, JobNotFoundError } from './errors.ts'
import { limits } from './formats/fields.ts'
import { type JobEnd, jobEndField, type JobInput, jobStates } from './formats/job-records.ts'
import {
  Add,
  AwaitEnd,
  Cancel,
  ended,
  FindKey,
  type JobSelector,
  largeResultEnd,
  ReadResult,
  Remove,
  Requeue,
  Retry,
  Withdraw,
} from './formats/operations.ts'
import { groupCommandOf, settingsCommandOf } from './formats/retired/fallbacks.ts'
import { ReadSchedule, SetSchedule, Unschedule } from './formats/schedule-operations.ts'
import { type BulkCommand, CancelJobs, PromoteJobs, RemoveJobs, RetryJobs } from './formats/selection-operations.ts'
import { settingsChangeInput, withoutEarlyDefaults } from './formats/settings.ts'
import { RetryFrom } from './formats/step-operations.ts'
import { decodeError } from './formats/stored-error.ts'
import type {
  AddedJob,
  JobBulkChange,
  JobCleanFilter,
  JobCountOptions,
  JobCounts,
  JobFilter,
  JobGroupListOptions,
  JobGroupPage,
  JobGroupSettingsChange,
  JobInfo,
  JobListOptions,
  JobOptions,
  JobPage,
  JobPauseOptions,
  JobPromoteFilter,
  JobQueueSettings,
  JobQueueSettingsChange,
  JobQueueView,
  JobReference,
  JobRetryOptions,
  JobRunOptions,
  JobState,
  JobWorker,
  NewJob,
  Schedule,
  ScheduleInfo,
  ScheduleListOptions,
  WorkHandlers,
  WorkOptions,
} from './job-types.ts'
import { hasQueueRule } from './revisions.ts'
import { JobQueueStateMachine } from './server/job-queue-state-machine.ts'
import type { MessageArguments, MessageName, MessageValue, SendOptions } from './workflow-types.ts'

const checkState = /* @__PURE__ */ oneOf(jobStates)
const checkListedState = /* @__PURE__ */ oneOf([...jobStates, 'all'])

/**
 * A replicated queue of jobs with data of the type `T` and results of the type `R`. Workers in any process run them, with
 * retries, delays, priorities, timeouts, steps, groups and rate limits. Schedules add jobs at set times. A job can wait for
 * its children, or for a message. `M` maps the names of messages to the types of their values.
 *
 * A job's handler runs at least once, and the job reaches its final state only once. A job starts again only after its
 * previous handler has finished, or its worker has had `lockDuration` to stop that handler.
 *
 * Data, progress, steps and results keep the types that the serializer knows, such as dates, URLs and registered classes. Other
 * objects arrive as what their `toJSON` returns, or else as their enumerable fields. An error keeps its name and message, and
 * an object that would lose contents, such as `#private` fields, is rejected.
 *
 * `result`, `get`, `list`, `jobs`, `counts`, `groups`, `settings` and `schedules` need the `read` permission, and the other
 * methods `write`.
 *
 * @example
 * ```ts
 * const mails = await copycat.create('/mails', DistributedJobQueue<{ to: string }>)
 * await mails.work((job) => console.log(`sending to ${job.data.to}`), { concurrency: 3 })
 * await mails.add({ to: 'ada@example.org' }, { delay: 60_000 })
 * ```
 */
export class DistributedJobQueue<T = unknown, R = unknown, M = unknown> extends Resource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedJobQueue')

  static readonly type = 'job-queue'
  static readonly hasMetrics = true

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new JobQueueStateMachine()
  }

  /** What a definition that uses a queue sends with each command, for the jobs and messages of its handler. */
  static '~traceContext'(client: OperationClient): string | undefined {
    return commandTraceContext(client)
  }

  readonly #tracing = new Tracing(this['~context'])

  /**
   * Adds a job. If the call fails with the outcome `unknown`, repeat it with the same `key` and a `keyTtl`. Without a key, the
   * job may be added twice.
   */
  async add(data: T, options: JobOptions & CallOptions = {}): Promise<AddedJob> {
    checkAddArguments(data, options, arguments.length)
    checkOptions(options, addRules, 'add(options)')

    const input = this.inputOf(data, options)
    const added = await this.submitJobs([input], callOptionsOf(options))
    return added[0]!
  }

  /** Adds up to 1,000 jobs in one step: all or none. The result has an entry for each job, in the same order. */
  async addBulk(jobs: Iterable<NewJob<T>>, options?: CallOptions): Promise<AddedJob[]> {
    checkOptions(options, callRules, 'addBulk(options)')

    const counted = batchMeter(this)
    const inputs = checkList('addBulk(jobs)', jobs, limits.jobs).map((job) => {
      checkNewJob('addBulk(jobs)', job)

      const input = this.inputOf(job.data, job)
      counted(input.spec.data)
      return input
    })

    const added = await this.submitJobs(inputs, options)
    return [...added]
  }

  /**
   * Sends a message to an unfinished job, which keeps it until its handler takes it with `waitForMessage`. Returns the job's id.
   * If the call fails with the outcome `unknown`, repeat it with the same `key` option, and `isNew` tells whether it had arrived.
   * Name the job by its id for that, because a finished job's key may pass to the next one.
   * @throws (rejects) {JobNotFoundError} when the job doesn't exist, or no job has the key; `COPYCAT_JOB_FINISHED` when it has
   * completed, failed or was cancelled; `COPYCAT_WAIT_OVER` when the wait named by `step` is over or has its answer;
   * {QuotaError} when the job has 1,000 unread messages; {TooLargeError} above 64 KiB.
   * @experimental
   */
  async send<Name extends MessageName<M>>(
    job: JobReference,
    name: Name,
    ...[value, options = {}]: MessageArguments<MessageValue<M, Name>, SendOptions>
  ): Promise<AddedJob> {
    checkOptions(options, { ...messageRules, ...callRules }, 'send(options)')

    const delivery = deliveryOf(this['~context'], job, { name, value }, options)
    const traced = this.#tracing.isEnabled ? this.#tracing.send(name) : undefined
    try {
      const recipient = await this.submit(sendCommandOf(this['~context'], delivery, traced?.traceContext), callOptionsOf(options))
      traced?.end({ recipient })
      return recipient
    } catch (cause) {
      const error = CopycatError.is(cause, 'COPYCAT_JOB_NOT_FOUND') ? new JobNotFoundError(this.path, job) : cause
      traced?.end({ error })
      throw error
    }
  }

  /**
   * Starts a worker, which calls `handler` for each of its jobs. Resolves when the cluster has registered the worker, or at once
   * if the queue is not created yet: then the worker starts when it is. `handler` and the callbacks begin in an empty async
   * context. A second worker from this client for the same jobs logs a warning.
   *
   * Given a plain object or a module with a handler for each of up to 1,000 job names, the worker gets only those jobs. Before
   * the cluster has switched to revision 4, such a worker logs a warning and waits. `NamedJobQueue` types each name's jobs.
   * @typeParam Form leave it out.
   * @throws (rejects) {QuotaError} when this client has 64 workers on the queue.
   */
  async work<Form extends 'function' = never>(
    handler: WorkHandlers<T, R, M, Form>,
    options: WorkOptions<T, R> = {},
  ): Promise<JobWorker> {
    return startWorker(this, handler, options, (command) => this.submit(command, callOptionsOf(options)))
  }

  /**
   * Waits until a job has finished, and returns its result. It keeps waiting in a new session if the current one ends.
   *
   * A client can have 20,000 of these calls pending on a queue. Over quota, only a caller that is already waiting gets a new
   * result.
   * @throws (rejects) {JobFailedError} when the job has failed or was cancelled; {JobNotFoundError} when the job or its result is
   * not kept, or no job has the key; {TimeoutError} {AbortedError}
   */
  async result(job: JobReference, options: WaitOptions = {}): Promise<R> {
    const selector = selectorOf('result', job)
    checkOptions(options, callRules, 'result(options)')

    const request = this.nextRequest()
    // Resolve the key to a job id only once, because a newer job may take over the key during the wait.
    let id = selector.id === 0 ? undefined : selector.id
    const ask = async (callOptions: CallOptions): Promise<JobEnd | undefined> => {
      id ??= await this.submit(new FindKey(selector.key), { ...callOptions, consistency: 'LINEARIZABLE' })
      return this.submit(new AwaitEnd({ request, id }), callOptions)
    }

    // Ignore an expired session: the new session triggers a gap notification, on which `awaitEvent` calls `ask` again.
    const unlessRecovering = (error: unknown): undefined => {
      if (CopycatError.is(error, 'COPYCAT_SESSION_EXPIRED') && this['~context'].client.isOpen) return undefined
      throw error
    }

    const { state, error, output } = await this.awaitEvent<{ request: number; end: Uint8Array }, JobEnd>(
      {
        operation: 'result',
        type: ended,
        request,
        answer: ({ end }) => decodeField(jobEndField, end),
        ask: async (callOptions) => {
          const value = await ask(callOptions).catch(unlessRecovering)
          return value && { value }
        },
        // `AwaitEnd` can be resent in any session, so this only checks that the cluster responds.
        isPending: async () => {
          await this.submitWithRetry(new FindKey(selector.key)).catch(unlessRecovering)
          return true
        },
        withdraw: () => this.submitRelease(new Withdraw(request)),
      },
      options,
    )

    if (error === largeResultEnd.error) return this.fetchResult(id!, request, options)

    const jobError = error === '' ? undefined : decodeError(error)
    if (state === 'failed' || state === 'cancelled') throw new JobFailedError(this.path, id!, state, jobError)
    if (state !== 'completed' || jobError !== undefined) throw new JobNotFoundError(this.path, id === 0 ? job : id!, jobError)
    return decodeValue(this['~context'], output)
  }

  /** Returns a job, or `undefined` if it never existed, is no longer kept, or no job has the key. */
  async get(job: JobReference, options?: ReadOptions): Promise<JobInfo<T, R> | undefined> {
    checkOptions(options, readRules, 'get(options)')

    return this.reader(options).get(selectorOf('get', job))
  }

  /**
   * Returns a page of the jobs in one state, in the order in which they entered it. A retried job keeps its waiting position.
   *
   * With `'all'` or a `parent`, jobs come in the order of their ids, so none is skipped or repeated when its state changes. Both
   * are rejected until the cluster has switched to revision 4.
   */
  async list(state: JobState | 'all', options: JobListOptions = {}): Promise<JobPage<T, R>> {
    checkListedState('list(state)', state)
    checkOptions(options, listRules, 'list(options)')

    const { after, limit, reverse, group, parent, search, ...readOptions } = options
    return this.reader(readOptions).page(state, { after, limit, reverse, group, parent, search })
  }

  /**
   * Iterates over the jobs that {@link list} returns, fetching one page at a time. It sees changes that happen in the
   * meantime, but stops at the position that was last at the start, so it also ends if retried jobs fail again.
   */
  async *jobs(state: JobState | 'all', options: JobListOptions = {}): AsyncGenerator<JobInfo<T, R>, void, undefined> {
    checkListedState('jobs(state)', state)
    checkOptions(options, iterationRules, 'jobs(options)')

    const { after, limit, reverse, group, parent, search, ...readOptions } = options
    yield* this.reader(readOptions).iterate<T, R>(state, { after, limit, reverse, group, parent, search })
  }

  /** Returns the number of jobs in each state, and the age of the first waiting one, for the queue or for one group. */
  async counts(options: JobCountOptions = {}): Promise<JobCounts> {
    checkOptions(options, { ...readRules, group: checkName }, 'counts(options)')

    const { group = '', ...readOptions } = options
    return this.reader(readOptions).counts(group)
  }

  /** Returns a page of the groups that have jobs, are paused or have settings of their own, in the order of their names. */
  async groups(options: JobGroupListOptions = {}): Promise<JobGroupPage> {
    checkOptions(options, groupListRules, 'groups(options)')

    const { only, after = '', limit = defaultPageLength, ...readOptions } = options
    const isTopList = only === 'failing' || only === 'behind'
    if (isTopList && after !== '') throw new ConfigurationError('after', after, `must be left out with only: '${only}'`)

    const { groups, hasMore } = await this.reader(readOptions).groups({ only, after, limit })
    return { groups: groups.map(publicGroupOf), next: hasMore && !isTopList ? groups.at(-1)!.name : undefined }
  }

  /**
   * Cancels a job. A job that is not running is cancelled at once. For an active job the signal fires, and the job is cancelled
   * when its handler finishes or after `lockDuration`; a transaction can no longer complete it. Returns false if the job has
   * already finished or does not exist.
   *
   * The job's key is released immediately, regardless of `keyTtl`, even if the job had already finished. A new job with that key
   * waits until the old attempt has finished. Once the job is cancelled, so are its unfinished and failed descendants.
   */
  async cancel(job: JobReference, options?: CallOptions): Promise<boolean> {
    checkOptions(options, callRules, 'cancel(options)')
    return this.submit(new Cancel(selectorOf('cancel', job)), options)
  }

  /**
   * Stops an active attempt as {@link cancel} does, and puts the job back at its old position in the queue. The attempt does not
   * count, but a job that is `atMostOnce` fails. Returns false if the job is not active, or is being cancelled.
   */
  async requeue(id: number, options?: CallOptions): Promise<boolean> {
    checkOptions(options, callRules, 'requeue(options)')
    return this.submit(new Requeue(selectorOfId('requeue', id)), options)
  }

  /**
   * Moves a failed job back to `waiting`. It keeps its id and steps, including the errors that other steps have followed, and its
   * attempt count is reset. Returns false if no failed job has this id, if another job now has its key, or if its clean-up was
   * added and `from` is missing.
   * @throws (rejects) `COPYCAT_APPLICATION` if the job can't go on from that step.
   */
  async retry(id: number, options: JobRetryOptions = {}): Promise<boolean> {
    checkOptions(options, { ...callRules, from: checkName }, 'retry(options)')

    const selector = selectorOfId('retry', id)
    const command = options.from === undefined ? new Retry(selector) : new RetryFrom({ id, step: options.from })
    return this.submit<Command<boolean>>(command, callOptionsOf(options))
  }

  /** Removes a finished job, such as a failed one. Returns false if no such job has this id. */
  async remove(id: number, options?: CallOptions): Promise<boolean> {
    checkOptions(options, callRules, 'remove(options)')
    return this.submit(new Remove(selectorOfId('remove', id)), options)
  }

  /**
   * Retries the failed jobs that match, and returns how many. It makes multiple calls, and skips jobs that fail in the meantime.
   * It also skips a child whose parent has acted on its failure, and a job whose clean-up was added. Only {@link retry} runs
   * those again. If it rejects, some jobs may already have been retried.
   * @param options apply to each of its calls.
   * @throws (rejects) {ConfigurationError} also for a field that is `undefined`, as {@link clean} does.
   */
  async retryAll(filter: JobFilter = {}, options?: CallOptions): Promise<number> {
    return this['~bulkChange']('retryAll', filter, options).run()
  }

  /**
   * Ends a job's delay, backoff, snooze or sleep, as if its time had come. A job that blocks an ordered group stays first in it.
   * Returns false if the job is neither `delayed` nor `retrying`, or waits for a message, its children or earlier clean-ups.
   */
  async promote(id: number, options?: CallOptions): Promise<boolean> {
    checkOptions(options, callRules, 'promote(options)')

    const [isPromoted] = await this.submit(new PromoteJobs([selectorOfId('promote', id)]), options)
    return isPromoted!
  }

  /**
   * Promotes the retrying and delayed jobs that match, and returns how many. It makes multiple calls, as {@link retryAll} does.
   * @throws (rejects) {ConfigurationError} also for a field that is `undefined`, as {@link clean} does.
   */
  async promoteAll(filter: JobPromoteFilter = {}, options?: CallOptions): Promise<number> {
    return this['~bulkChange']('promoteAll', filter, options).run()
  }

  /**
   * Cancels the matching jobs if they have not finished, and otherwise removes them. Returns how many. It makes multiple calls,
   * as {@link retryAll} does.
   * @throws (rejects) {ConfigurationError} also for a field that is `undefined`: a missing variable must not widen the filter.
   */
  async clean(filter: JobCleanFilter, options?: CallOptions): Promise<number> {
    return this['~bulkChange']('clean', filter, options).run()
  }

  /** No job of the queue, or of one group, starts until {@link resume}. Active jobs keep running, and jobs can still be added. */
  async pause(options: JobPauseOptions = {}): Promise<void> {
    return this.submit(...pausingOf('pause', options, this['~context'].client.revision))
  }

  /** Lets jobs start again after {@link pause}, on all workers. Resuming the queue leaves paused groups paused. */
  async resume(options: JobPauseOptions = {}): Promise<void> {
    return this.submit(...pausingOf('resume', options, this['~context'].client.revision))
  }

  /**
   * Changes the given settings, for all clients. Lowering a limit does not stop active jobs. A new rate limit applies from now
   * on.
   */
  async configure(settings: JobQueueSettingsChange, options?: CallOptions): Promise<void> {
    checkOptions(options, callRules, 'configure(options)')

    const change = settingsChangeOf(settings)
    const { client } = this['~context']
    return this.submit(settingsCommandOf(change, client.revision), options).catch((error: unknown) => {
      // What `settings()` returns must be accepted, although it has the defaults of settings that the cluster still lacks.
      const needed = withoutEarlyDefaults(change, client.revision)
      const isTooEarly = settingsChangeInput.earlyFields(needed, client.revision).length > 0
      if (isTooEarly || !CopycatError.is(error, 'COPYCAT_UNKNOWN_OPERATION')) throw error

      return this.submit(settingsCommandOf(needed, client.revision), options)
    })
  }

  /** Gives one group its own limits, as {@link configure} does for all. They stay until they are set to `null`. */
  async configureGroup(group: string, settings: JobGroupSettingsChange, options?: CallOptions): Promise<void> {
    checkOptions(options, callRules, 'configureGroup(options)')
    return this.submit(groupCommandOf(groupChangeOf(group, settings), this['~context'].client.revision), options)
  }

  /** Returns the settings of the queue. */
  async settings(options?: ReadOptions): Promise<JobQueueSettings> {
    checkOptions(options, readRules, 'settings(options)')
    return publicSettingsOf(await this.reader(options).settings())
  }

  /**
   * Adds one job for each occurrence of `schedule`, however many instances call this. Repeating the same call writes nothing. A
   * different call with the same name replaces the schedule, and logs a warning with the old and the new one. Call it at every
   * startup, because it also uploads the time zone's UTC offsets for the next ten years. Setting the clocks back by up to
   * the schedule's interval, taken as at least a minute and at most three hours, repeats no occurrence.
   * @throws (rejects) {TooLargeError} for data above 64 KiB.
   */
  async schedule(name: string, schedule: Schedule, data: T, options: JobRunOptions & CallOptions = {}): Promise<void> {
    checkName('schedule(name)', name)
    checkOptions(options, { ...runRules, ...callRules }, 'schedule(options)')

    const context = this['~context']
    const job = specOf(encodeValue(context, data, 'the data of a schedule', limits.scheduleDataBytes), options)

    // Copy `schedule`, because the caller may mutate it while this call waits.
    const isObject = Object.prototype.toString.call(schedule) === '[object Object]'
    const wanted = { name, schedule: isObject ? { ...schedule } : schedule, job }

    return this.withinLimit({ ...callOptionsOf(options), operation: 'schedule' }, (callOptions) =>
      withSlot(context, callOptions.signal, () =>
        setSchedule(context, wanted, {
          read: () => this.submit(new ReadSchedule(name), { ...callOptions, consistency: 'LINEARIZABLE' }),
          write: (spec) => this.submit(new SetSchedule(spec), callOptions),
        }),
      ),
    )
  }

  /** Removes a schedule. Jobs that it already added are kept. Returns false if there was none. */
  async unschedule(name: string, options?: CallOptions): Promise<boolean> {
    checkName('unschedule(name)', name)
    checkOptions(options, callRules, 'unschedule(options)')
    return this.submit(new Unschedule(name), options)
  }

  /** Returns the schedules, in the order of their names. */
  async schedules(options: ScheduleListOptions = {}): Promise<ScheduleInfo<T>[]> {
    checkOptions(options, scheduleListRules, 'schedules(options)')

    const { after = '', limit = Infinity, ...readOptions } = options
    const all: ScheduleInfo<T>[] = []
    while (all.length < limit) {
      const page = await this.reader(readOptions).schedules(all.at(-1)?.name ?? after)
      if (page.length === 0) break
      for (const stored of page.slice(0, limit - all.length)) all.push(scheduleInfoOf(this['~context'], stored))
    }
    return all
  }

  /** Creates the view that `t.on(resource)` returns inside a transaction. */
  '~inTransaction'(parts: TransactionParts): JobQueueView<T, R, M> {
    return {
      add: (...parameters) => {
        const [data, options = {}] = parameters
        checkAddArguments(data, options, parameters.length)
        checkOptions(options, jobRules, 'add(options)')

        const inputs = [this.inputOf(data, options)]
        const traced = this.#tracing.isEnabled ? this.#tracing.add(inputs) : undefined
        traced?.end({})
        parts.write(new Add(traced?.inputs ?? withTraceContext(inputs, parts.traceContext)))
      },
      send: (job, name, ...[value, options = {}]) => {
        checkOptions(options, messageRules, 'send(options)')

        const delivery = deliveryOf(this['~context'], job, { name, value }, options)
        const traced = this.#tracing.isEnabled ? this.#tracing.send(name) : undefined
        traced?.end({})
        parts.write(sendCommandOf(this['~context'], delivery, traced?.traceContext ?? parts.traceContext, parts.dueAt))
      },
      cancel: (job) => {
        const selector = selectorOf('cancel', job)
        parts.write(new Cancel(selector), `cancel ${selector.id} ${selector.key}`)
      },
      requeue: (id) => parts.write(new Requeue(selectorOfId('requeue', id)), `requeue ${id}`),
      retry: (id) => parts.write(new Retry(selectorOfId('retry', id)), `retry ${id}`),
      remove: (id) => parts.write(new Remove(selectorOfId('remove', id)), `remove ${id}`),
      complete: (job, result) => {
        parts.consume(job)
        const { resource, attempt } = job.precondition() as JobPrecondition
        if (resource['~context'].id !== this.created)
          throw new ConfigurationError('job', resource.path, `must come from the queue '${this.path}'`)

        const earlier = [...parts.written]
        parts.write(attempt.completion(result))

        // The completion must free the job's key before a successor asks for it. Writing a command again moves it to the end.
        const hasSuccessor = earlier.some(([, command]) => command instanceof Add && command.input[0]!.spec.key === job.key)
        if (hasSuccessor) for (const [key, command] of earlier) parts.write(command, key)
        parts.onCommit(() => attempt.onCommitted())
      },
    }
  }

  /** For the console and the `copycat` command, which have lists of their own. */
  '~query'<Q extends Query<unknown>>(query: Q, signal?: AbortSignal): Promise<ResultOf<Q>> {
    return this.submit(query, signal && { signal })
  }

  /** What `retryAll`, `promoteAll` or `clean` does, for the console and the `copycat` command, which count the jobs first. */
  '~bulkChange'(
    method: 'retryAll' | 'promoteAll' | 'clean',
    filter: JobFilter & { state?: JobState },
    options?: CallOptions,
  ): JobBulkChange {
    const stateRules = { retryAll: {}, promoteAll: { state: oneOf(['delayed', 'retrying']) }, clean: { state: true } } as const
    checkOptions(filter ?? null, { ...filterRules, ...stateRules[method] }, `${method}(filter)`)
    checkOptions(options, callRules, `${method}(options)`)

    const { state } = filter
    if (method === 'retryAll')
      return this.bulkChange(['failed'], filter, { bulk: RetryJobs, single: Retry, skips: 'writtenOff' }, options)
    if (method === 'promoteAll')
      return this.bulkChange(
        state === undefined ? ['retrying', 'delayed'] : [state],
        filter,
        { bulk: PromoteJobs, skips: 'waits' },
        options,
      )

    checkState('state', state)
    const hasFinished = state === 'completed' || state === 'failed' || state === 'cancelled'
    if (hasFinished) return this.bulkChange([state], filter, { bulk: RemoveJobs, single: Remove }, options)
    return this.bulkChange([state!], filter, { bulk: CancelJobs, single: Cancel, skips: 'cleanups' }, options)
  }

  /** Reads a large result, which the queue holds until `request` is withdrawn. */
  private async fetchResult(id: number, request: number, options: WaitOptions): Promise<R> {
    const context = this['~context']
    try {
      for (;;) {
        try {
          const output = await this.submit(new ReadResult(id), { ...callOptionsOf(options), consistency: 'LINEARIZABLE' })
          if (output === undefined) throw new JobNotFoundError(this.path, id)
          return decodeValue(context, output)
        } catch (error) {
          const isTransient = CopycatError.is(error, 'COPYCAT_SESSION_EXPIRED') || CopycatError.is(error, 'COPYCAT_OVERLOADED')
          if (!isTransient || !context.client.isOpen) throw error
          await context.client.backoff()
        }
      }
    } finally {
      // If the withdrawal fails, the session has ended, and the request with it.
      this.submitRelease(new Withdraw(request)).catch(() => undefined)
    }
  }

  private inputOf(data: T, options: JobOptions): JobInput {
    const context = this['~context']
    return inputOf(encodeValue(context, data, 'the data'), options, context.client)
  }

  private submitJobs(inputs: readonly JobInput[], options: CallOptions | undefined): Promise<readonly AddedJob[]> {
    if (!this.#tracing.isEnabled) return this.submit(new Add(inputs), options)

    const { inputs: traced, end } = this.#tracing.add(inputs)
    const call = this.submit(new Add(traced), options)
    call.then(
      (added) => end({ added }),
      (error: unknown) => end({ error }),
    )
    return call
  }

  private reader(options: ReadOptions | undefined): JobReader {
    return new JobReader(this['~context'], (query) => this.submit(query, options))
  }

  /** @param single changes one job, for a cluster that is still at revision 1. */
  private bulkChange(
    states: readonly JobState[],
    filter: JobFilter,
    { bulk, single, skips }: { bulk: BulkCommand; single?: typeof Cancel; skips?: Skipped },
    options: CallOptions | undefined,
  ): BulkChange {
    for (const [option, value] of Object.entries<unknown>({ ...filter }))
      if (value === undefined) throw new ConfigurationError(option, value, 'must have a value, or be left out to match all jobs')

    const change = (selectors: readonly JobSelector[]): Promise<readonly boolean[]> => {
      if (single === undefined || hasQueueRule(this['~context'].client.revision, 'selections'))
        return this.submit(new bulk(selectors), options)
      return Promise.all(selectors.map((selector) => this.submit(new single(selector), options)))
    }
    return new BulkChange(this.reader({ ...options, consistency: 'LINEARIZABLE' }), states, filter, change, skips)
  }
}

function callOptionsOf({ signal, timeout }: CallOptions): CallOptions {
  if (signal === undefined) return timeout === undefined ? {} : { timeout }
  return timeout === undefined ? { signal } : { signal, timeout }
}
