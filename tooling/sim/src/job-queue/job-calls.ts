import type { Transaction } from '@copycat/core'
import { type Job, JobFailedError, type JobInfo, JobNotFoundError, type JobState } from '@copycat/resources-jobs'
import {
  hasQueueRule,
  type JobCleanFilter,
  type JobQueueSettingsChange,
  type JobReference,
} from '@copycat/resources-jobs/test/white-box'
import type { SeededRandom } from '../env/index.ts'
import { CopycatError } from '@copycat/utils'
import { type Calls, deadline } from '../resources/calls.ts'
import type { CallOracle } from './call-oracle.ts'
import type { Chore, JobClient, Result } from './client-process.ts'
import type { ModelJob, TaggedOptions } from './model-state.ts'
import { stepNamesOf } from './model-steps.ts'
import { type QueueModel, schedulePeriod } from './queue-model.ts'
import { jobStates, sharedKeys } from './queue-observer.ts'
import { rateWindows } from './start-rules.ts'

export const limits: { readonly timeout: number } = { timeout: deadline }

export const jobNames: readonly string[] = ['mail', 'report']
const groups = ['a', 'b']
const shortRetention = 1_500

/** A job that a client is about to add. */
export interface PlannedJob {
  readonly data: Chore
  readonly options: TaggedOptions
}

export function isUndeliverable(error: unknown): boolean {
  return CopycatError.is(error, 'COPYCAT_JOB_FINISHED') || CopycatError.is(error, 'COPYCAT_JOB_NOT_FOUND')
}

/** The calls of a queue other than `work`. Clients look into the model to choose jobs for which a call does something. */
export class JobCalls {
  private readonly calls: Calls
  readonly model: QueueModel
  private readonly oracle: CallOracle
  private tags = 0
  private readonly kinds = new Map<string, Chore['kind']>()

  constructor(calls: Calls, model: QueueModel, oracle: CallOracle) {
    this.calls = calls
    this.model = model
    this.oracle = oracle
  }

  /** Makes a random call. */
  act(client: JobClient): Promise<void> {
    const { add, change, transact, changeInBulk, configure, readByKey, readRetention, schedule } = this
    const actions = [add, add, add, add, add, change, change, change, transact, transact, changeInBulk, configure, configure]
    const later = hasQueueRule(this.calls.ports.revision(), 'groupSettings')
      ? [this.promote, this.configureGroup, this.configureGroup]
      : []
    const latest = hasQueueRule(this.calls.ports.revision(), 'fairGroups') ? [this.takeTurns] : []
    const rewinds = hasQueueRule(client.raft.revision, 'restarts') ? [this.retryFrom, this.retryFrom] : []
    return client.random
      .pick([...actions, ...later, ...latest, ...rewinds, readByKey, readRetention, schedule])
      .call(this, client)
  }

  plan(random: SeededRandom, kind: Chore['kind'] = 'plain', fixed: Partial<TaggedOptions> = {}): PlannedJob {
    const atMostOnce = random.chance(1, 5)
    const delay = random.between(-200, 2_000)
    // The model learns the time of day from the queue's first entry.
    const { timeOfDay } = this.model.state
    return this.planned(kind, {
      name: random.pick(jobNames),
      priority: random.pick([-(2 ** 31), -1, 0, 0, 0, 0, 40, 2 ** 31 - 1]),
      group: random.pick([...groups, 'a', undefined, undefined]),
      attempts: atMostOnce ? 1 : random.between(2, 3),
      atMostOnce,
      maxInterruptions: random.pick([1, 2, undefined]),
      backoff: { delay: random.pick([0, 100, 400]) },
      attemptTimeout: random.chance(1, 4) ? random.logBetween(20, 800) : undefined,
      ...random.pick([{}, {}, {}, {}, { delay }, timeOfDay === 0 ? {} : { runAt: timeOfDay + delay }]),
      ...(random.chance(1, 3) && {
        key: random.pick(sharedKeys),
        keyTtl: random.pick([0, 1_500]),
        onDuplicate: random.pick(['ignore', 'replace', 'replace'] as const),
      }),
      ...fixed,
    })
  }

  planCleanup(random: SeededRandom): Parameters<Job<Chore>['addCleanup']>[1] {
    const options = {
      name: random.pick(jobNames),
      group: random.pick([...groups, undefined]),
      attempts: 2,
      backoff: { delay: 100 },
    }
    return { data: this.planned('cleanup', options).data, ...options }
  }

  kindOf({ options }: ModelJob): Chore['kind'] {
    return this.kinds.get(options.traceContext) ?? 'plain'
  }

  addWorkflow(client: JobClient, kind: 'parent' | 'receiver'): Promise<void> {
    return this.addAll(client, [this.plan(client.random, kind)], deadline)
  }

  /** Adds jobs that stall, or make their process drain, in each attempt as long as there are faults. */
  addPoison(client: JobClient, kind: 'poison' | 'draining'): Promise<void> {
    const options = { priority: -1, attempts: 2, backoff: { delay: 100 }, maxInterruptions: 2 }
    return this.addAll(client, [this.planned(kind, options), this.planned(kind, options)], deadline)
  }

  /** Adds more jobs that hang than a worker may abandon. */
  addHanging(client: JobClient): Promise<void> {
    const options = { attempts: 1, attemptTimeout: 20, backoff: { delay: 0 } }
    const jobs = Array.from({ length: 200 }, () => this.planned('hanging', options))
    return this.addAll(client, jobs, deadline)
  }

  /** Lifts all limits, so that the queue can run empty. */
  async liftLimits(client: JobClient): Promise<void> {
    const { queue } = client
    const { isPaused, globalConcurrency, rateLimit, groupRateLimit, failedAge, completedAge } = this.model.state.settings
    const retention = { failed: { age: Infinity }, completed: { age: Infinity } }
    const unlimited = { globalConcurrency: Infinity, rateLimit: null, groupRateLimit: null, retention }

    if (isPaused) await this.calls.attempt('resume', client, () => queue.resume(limits))
    for (const group of [...this.model.state.groups.keys()]) {
      await this.calls.attempt('resume', client, () => queue.resume({ ...limits, group }))
      await this.calls.attempt('configure', client, () =>
        queue.configureGroup(group, { concurrency: null, rateLimit: null }, limits),
      )
    }
    if (this.model.hasSchedule) await this.calls.attempt('unschedule', client, () => queue.unschedule('schedule', limits))
    if (Math.min(globalConcurrency, rateLimit.max, groupRateLimit.max, failedAge, completedAge) < Number.MAX_SAFE_INTEGER)
      await this.calls.attempt('configure', client, () => queue.configure(unlimited, limits))
  }

  /** Cancels the jobs whose delay after repeated interruptions would outlast the run. */
  async cancelHeldBack(client: JobClient): Promise<void> {
    const { state } = this.model
    for (const { id, interruptions, due } of state.inState('retrying')) {
      if (interruptions > 1 && due[1] > state.timeOfDay + 2_000)
        await this.calls.attempt('cancel', client, () => client.queue.cancel(id, limits))
    }
  }

  async audit(client: JobClient): Promise<void> {
    await this.calls.attempt('audit', client, async () => {
      const jobs: JobInfo<Chore, Result>[] = []
      for (const state of jobStates) for await (const job of client.queue.jobs(state, limits)) jobs.push(job)
      const receipts: number[] = []
      for await (const token of client.receipts.keys(limits)) receipts.push(token)
      this.oracle.audit(jobs, receipts)
    })
  }

  /**
   * Runs a transaction that also adds a job, by which the oracle sees whether it has taken effect, and how often.
   * @param completed the job that it completes. Such a transaction survives its session, and may fail without a fault.
   * @param added that job, unless it may be any.
   * @returns whether it has resolved.
   */
  async transaction(
    client: JobClient,
    write: (t: Transaction) => void,
    completed?: ModelJob,
    added?: PlannedJob,
  ): Promise<boolean> {
    const { queue, receipts, resources, random, raft } = client
    const completesJob = completed !== undefined
    const { data, options } = added ?? this.planSuccessor(completed) ?? this.plan(random)
    const finish = (t: Transaction): true => {
      t.on(queue).add(data, options)
      write(t)
      return true
    }

    const readFirst = async (t: Transaction): Promise<true> => {
      await t.on(receipts).get(0)
      await client.world.sleep(random.integer(300))
      return finish(t)
    }

    const run = (): Promise<boolean> =>
      resources.transaction(random.chance(1, 2) ? finish : readFirst, { timeout: Infinity }).catch((error: unknown) => {
        // The job of a message may have ended meanwhile.
        if (isUndeliverable(error)) {
          this.oracle.refused(data.tag)
          return false
        }

        const mustGoOn = CopycatError.is(error, 'COPYCAT_SESSION_EXPIRED') && (completesJob || error.outcome === 'not-applied')
        if (mustGoOn && !raft.isClosed)
          this.calls.ports.fail('job-completion', `a transaction of ${client.name} fails with its session`)
        throw error
      })

    const isDone = await this.calls.attempt('transaction', client, run, () => this.oracle.refused(data.tag), completesJob)
    if (isDone === true) this.oracle.acknowledged(data.tag)
    return isDone === true
  }

  /** A job with the key of one that gives it up when it completes. */
  private planSuccessor(job: ModelJob | undefined): PlannedJob | undefined {
    if (job?.options.key === undefined || job.options.keyTtl !== 0) return undefined

    const successor = this.planned('plain', { key: job.options.key, keyTtl: 0, attempts: 2, backoff: { delay: 100 } })
    this.oracle.addingSuccessor(successor.data.tag, job.id)
    return successor
  }

  private planned(kind: Chore['kind'], untagged: Omit<TaggedOptions, 'traceContext'>): PlannedJob {
    const tag = kind === 'cleanup' ? `<cleanup ${++this.tags}>` : `job-${++this.tags}`
    const options = { ...untagged, traceContext: tag }
    this.oracle.adding(options)
    this.kinds.set(tag, kind)
    return { data: { tag, kind, revision: this.calls.ports.revision() }, options }
  }

  private add(client: JobClient): Promise<void> {
    const { random } = client
    const jobs = Array.from({ length: random.between(1, 4) }, () => this.plan(random))

    // An impatient client often does not learn the outcome.
    return this.addAll(client, jobs, random.chance(1, 5) ? random.logBetween(2, 200) : deadline)
  }

  private async addAll(client: JobClient, jobs: readonly PlannedJob[], timeout: number): Promise<void> {
    const { oracle } = this
    const bulk = jobs.map(({ data, options }) => ({ data, ...options }))
    const refused = (): void => jobs.forEach(({ data }) => oracle.refused(data.tag))
    const added = await this.calls.attempt(
      'add',
      client,
      () =>
        client.queue.addBulk(bulk, { timeout }).catch((error: unknown) => {
          if (CopycatError.is(error, 'COPYCAT_QUOTA'))
            this.calls.ports.fail('truthful-errors', `a majority has space, but ${String(error)}`)
          throw error
        }),
      refused,
      timeout < deadline,
    )

    for (const [at, answer] of added?.entries() ?? []) oracle.acknowledged(jobs[at]!.data.tag, answer)
    if (added !== undefined && client.random.chance(1, 2)) void this.awaitResult(client, added[0]!.id)
  }

  async awaitResult({ queue }: JobClient, job: JobReference): Promise<void> {
    const { oracle, model } = this
    try {
      const token = Number(await queue.result(job))
      const { id, options } = model.state.attempts.get(token)!.job
      oracle.toldEnd(typeof job === 'number' ? job : id, token)
      if (typeof job !== 'number' && options.key !== job.key)
        this.calls.ports.fail('job-completion', `${job.key} has the result of job ${id}`)
    } catch (error) {
      if (error instanceof JobFailedError) oracle.toldEnd(error.id, error.state)
      else if (error instanceof JobNotFoundError) oracle.toldEnd(error.id ?? 0, undefined)
      else if (!CopycatError.is(error)) throw error
    }
  }

  /** No run lasts for the 30 days that revision 1 keeps failed jobs, so this asks the settings. */
  private async readRetention(client: JobClient): Promise<void> {
    const revision = this.calls.ports.revision()
    const settings = await this.calls.attempt('settings', client, () => client.queue.settings(limits))
    const age = settings?.retention.failed.age ?? Infinity
    if (hasQueueRule(revision, 'failedJobsStay') && age !== Infinity && age !== shortRetention)
      this.calls.ports.fail('job-calls', `failed jobs are kept for ${age} ms, which nobody has asked for`)
  }

  private async readByKey(client: JobClient): Promise<void> {
    const key = client.random.pick(sharedKeys)
    void this.awaitResult(client, { key })
    const info = await this.calls.attempt('get', client, () => client.queue.get({ key }, limits))
    if (info !== undefined && info.key !== key) this.calls.ports.fail('job-calls', `the key ${key} finds job ${info.id}`)
  }

  private async change(client: JobClient): Promise<void> {
    const { queue, random } = client
    const change = random.pick([
      () => queue.cancel({ key: random.pick(sharedKeys) }, limits),
      () => queue.cancel(this.pick(random, 'active'), limits),
      () => queue.requeue(this.pick(random, 'active'), limits),
      () => queue.requeue(this.pick(random, 'active'), limits),
      () => queue.retry(this.pick(random, 'failed'), limits),
      () => queue.remove(this.pick(random, 'completed'), limits),
    ])
    await this.calls.attempt('change', client, change)
  }

  private async retryFrom(client: JobClient): Promise<void> {
    const { queue, random } = client
    const failed = this.model.state.inState('failed').filter(({ steps }) => steps.size > 0)
    if (failed.length === 0) return

    const job = random.pick(failed)
    const steps = stepNamesOf(job)
    const from = random.pick([...steps, steps[0] ?? 'unknown', job.attempt!.culprit ?? 'unknown'])
    await this.calls.attempt('change', client, () =>
      queue.retry(job.id, { ...limits, from }).catch((error: unknown) => {
        // The model has judged this refusal.
        if (!CopycatError.is(error, 'COPYCAT_APPLICATION')) throw error
      }),
    )
  }

  private async transact(client: JobClient): Promise<void> {
    const { queue, random } = client
    const [call, state] = random.pick([
      ['cancel', 'waiting'],
      ['requeue', 'active'],
      ['retry', 'failed'],
      ['remove', 'failed'],
    ] as const)

    const id = this.pick(random, state)
    const key = random.pick([...sharedKeys, undefined, undefined])
    const write = (t: Transaction): void =>
      call === 'cancel' && key !== undefined ? t.on(queue).cancel({ key }) : t.on(queue)[call](id)
    await this.transaction(client, write)
  }

  private async changeInBulk(client: JobClient): Promise<void> {
    const { queue, random } = client
    const isRetry = random.chance(1, 3)
    const selection = {
      ...random.pick([{ name: random.pick(jobNames) }, { group: random.pick(groups) }]),
      age: random.pick([0, 500]),
    }

    const filter: JobCleanFilter = { ...selection, state: isRetry ? 'failed' : random.pick(jobStates) }
    const ended = this.oracle.beginBulk({ ...selection, states: [filter.state] }, isRetry)
    const count = await this.calls.attempt('bulk', client, () =>
      isRetry ? queue.retryAll(selection, limits) : queue.clean(filter, limits),
    )
    if (count !== undefined) ended(count)
  }

  private async promote(client: JobClient): Promise<void> {
    const { queue, random } = client
    if (random.chance(1, 2)) {
      const id = this.pick(random, random.pick(['delayed', 'retrying'] as const))
      await this.calls.attempt('change', client, () => queue.promote(id, limits))
      return
    }

    const selection = { group: random.pick(groups) }
    const ended = this.oracle.beginBulk({ ...selection, states: ['delayed', 'retrying'], skipsWaits: true }, false)
    const count = await this.calls.attempt('bulk', client, () => queue.promoteAll(selection, limits))
    if (count !== undefined) ended(count)
  }

  private async configureGroup(client: JobClient): Promise<void> {
    const { queue, random } = client
    const group = random.pick(groups)
    const rateLimit = random.chance(1, 3) ? null : { max: random.between(1, 4), duration: rateWindows.ownRateLimit }
    const change = random.pick([{ concurrency: random.pick([1, 2, Infinity, null]) }, { rateLimit }, undefined])

    await this.calls.attempt('configure', client, () => {
      if (this.model.state.settingsOf(group).isPaused) return queue.resume({ ...limits, group })
      return change === undefined ? queue.pause({ ...limits, group }) : queue.configureGroup(group, change, limits)
    })
  }

  private async configure(client: JobClient): Promise<void> {
    const { queue, random } = client
    const limitOf = (max: number, duration: number) => (random.chance(1, 4) ? null : { max, duration })
    const retention = { count: random.pick([0, 2, Infinity]), age: random.pick([shortRetention, Infinity]) }
    const change = random.pick<JobQueueSettingsChange | undefined>([
      { groupConcurrency: random.between(1, 3) },
      { globalConcurrency: random.pick([3, 6, Infinity]) },
      { orderedGroups: random.chance(2, 3) },
      { rateLimit: limitOf(random.between(2, 8), rateWindows.rateLimit) },
      { groupRateLimit: limitOf(random.between(1, 4), rateWindows.groupRateLimit) },
      { retention: random.pick([{ failed: retention }, { completed: retention }]) },
      undefined,
    ])

    await this.calls.attempt('configure', client, () => {
      if (this.model.state.settings.isPaused) return queue.resume(limits)
      return change === undefined ? queue.pause(limits) : queue.configure(change, limits)
    })
  }

  /** Changes `fairGroups`, and gives each group a backlog. */
  private async takeTurns(client: JobClient): Promise<void> {
    const { queue, random } = client
    await this.calls.attempt('configure', client, () => queue.configure({ fairGroups: random.chance(3, 4) }, limits))

    const backlog = groups
      .flatMap((group) => [group, group])
      .map((group) => this.planned('plain', { group, attempts: 2, backoff: { delay: 0 } }))
    await this.addAll(client, backlog, deadline)
  }

  private async schedule(client: JobClient): Promise<void> {
    // The backoff is longer than the period, so that occurrences are skipped.
    const options = { name: 'schedule', attempts: 2, backoff: { delay: 3 * schedulePeriod } }
    const data: Chore = { tag: 'schedule', kind: 'scheduled', revision: 1 }
    const timing = { every: schedulePeriod }
    this.oracle.adding({ ...options, traceContext: data.tag })
    await this.calls.attempt('schedule', client, () => client.queue.schedule(data.tag, timing, data, { ...options, ...limits }))
  }

  /** The id of a job, mostly of one in this state. */
  private pick(random: SeededRandom, state: JobState): number {
    const jobs = this.model.state.inState(random.chance(1, 5) ? random.pick(jobStates) : state)
    return jobs.length === 0 ? 1 : random.pick(jobs).id
  }
}
