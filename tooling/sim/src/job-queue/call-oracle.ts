import type { AddedJob, JobFilter, JobInfo, JobState } from '@copycat/resources-jobs'
import type { Chore, Result } from './client-process.ts'
import { describe, type Fail, isOpen, type ModelJob, type ModelState, type TaggedOptions } from './model-state.ts'
import { stepNamesOf } from './model-steps.ts'

/** Which jobs `clean`, `retryAll` or `promoteAll` changes. */
export interface BulkFilter extends JobFilter {
  readonly states: readonly JobState[]
  readonly skipsWaits?: boolean
}

/** Such a call that may still change jobs. */
interface BulkCall {
  readonly filter: BulkFilter
  changed: number
}

/** Judges what clients are told, by what the log says. */
export class CallOracle {
  /** Whether a client has read all jobs, after the last one had time to end. */
  isAudited = false
  private readonly state: ModelState
  private readonly fail: Fail
  private readonly options = new Map<string, TaggedOptions>()
  /** By tag: what the queue has answered, or that its client was told that the call had no effect. */
  private readonly answers = new Map<string, AddedJob | 'refused'>()
  /** By tag: the job under whose key a transaction adds this one, before it completes that job. */
  private readonly predecessors = new Map<string, number>()
  private readonly bulkCalls = new Set<BulkCall>()
  /** The tokens of the attempts that transactions have completed. */
  private readonly receipts = new Set<number>()

  constructor(state: ModelState, fail: Fail) {
    this.state = state
    this.fail = fail
  }

  adding(options: TaggedOptions): void {
    this.options.set(options.traceContext, options)
  }

  addingSuccessor(tag: string, predecessor: number): void {
    this.predecessors.set(tag, predecessor)
  }

  optionsOf(tag: string): TaggedOptions {
    return this.options.get(tag)!
  }

  /** The log has the call that adds this job. */
  applied(tag: string, answer: AddedJob): void {
    const before = this.answers.get(tag)
    if (before !== undefined)
      this.fail('job-calls', `${tag} is added ${before === 'refused' ? 'although it was refused' : 'twice'}`)
    if (answer.id === this.predecessors.get(tag)) this.fail('job-calls', `${tag} is taken for a duplicate of its predecessor`)
    this.answers.set(tag, answer)
  }

  /** @param answer undefined in a transaction. */
  acknowledged(tag: string, answer?: AddedJob): void {
    const applied = this.answers.get(tag)
    if (typeof applied !== 'object' || (answer !== undefined && (answer.id !== applied.id || answer.isNew !== applied.isNew)))
      this.fail(
        'job-calls',
        `the client of ${tag} is told ${JSON.stringify(answer)}, but the log says ${JSON.stringify(applied)}`,
      )
  }

  refused(tag: string): void {
    if (this.answers.has(tag)) this.fail('job-calls', `${tag} was added, but its client takes it for refused`)
    this.answers.set(tag, 'refused')
  }

  /** @returns a function to call with what `clean` or `retryAll` returns. */
  beginBulk(filter: BulkFilter, isRetry: boolean): (count: number) => void {
    const call = { filter, changed: 0 }
    const matching = [...this.state.jobs.values()].filter((job) => this.matches(job, filter))
    const changes = matching.map((job) => job.changes)
    this.bulkCalls.add(call)

    return (count) => {
      this.bulkCalls.delete(call)
      if (count > call.changed) this.fail('job-calls', `${JSON.stringify(filter)} has changed ${call.changed} jobs, not ${count}`)

      const left = matching.find((job, at) => {
        const isUntouched = this.state.jobs.has(job.id) && job.changes === changes[at]
        if (filter.skipsWaits === true && (job.wait?.isParked === true || job.isHeld === true)) return false
        if (filter.skipsWaits !== true && job.origin !== undefined && isOpen(job)) return false

        // Another job may have had the key.
        if (isRetry) return isUntouched && job.options.key === undefined && !job.wasSkipped
        return isUntouched && !(job.state === 'active' && job.attempt!.stop?.reason === 'cancel')
      })
      if (left !== undefined) this.fail('job-calls', `${JSON.stringify(filter)} has left out ${describe(left)}`)
    }
  }

  changedInBulk(job: ModelJob): void {
    // A waiting job keeps its place, so it may have run and returned since it was listed.
    const age = job.state === 'waiting' && job.isRepeated ? { age: 0 } : {}
    const calls = [...this.bulkCalls].filter(({ filter }) => this.matches(job, { ...filter, ...age }))
    if (calls.length === 0) this.fail('job-calls', `${describe(job)} is changed, but matches no filter`)
    for (const call of calls) call.changed += 1
  }

  /** `result` has told a client how a job has ended. Undefined: it was not found. */
  toldEnd(id: number, end: number | JobState | undefined): void {
    const ends = this.state.ends.get(id) ?? []
    if (end === undefined ? this.state.jobs.has(id) : !ends.includes(end))
      this.fail('job-completion', `the result of job ${id} is ${end}, but the job has ended by [${ends.join(', ')}]`)
  }

  /** A transaction that completes a job has resolved. */
  committed(token: number): void {
    this.receipts.add(token)
  }

  /** @param jobs all that the queue lists. @param receipts all that the map has. */
  audit(jobs: readonly JobInfo<Chore, Result>[], receipts: readonly number[]): void {
    const { state } = this
    this.isAudited = true

    for (const job of state.jobs.values()) {
      const info = jobs.find(({ id }) => id === job.id)
      if (isOpen(job)) this.fail('jobs-finish', `${describe(job)} is ${job.state}, long after everything was healed`)
      else if (info?.state !== job.state)
        this.fail('job-calls', `${describe(job)} is ${job.state}, but is listed as ${info?.state}`)
      else if (job.state === 'completed' && Number(info.result) !== job.attempt!.token)
        this.fail('job-completion', `${describe(job)} has the result of the attempt ${Number(info.result)}, not of its last one`)
      else if (info.steps.length !== stepNamesOf(job).length || info.steps.some((step) => !hasStep(job, step)))
        this.fail('job-steps', `${describe(job)} has the steps ${JSON.stringify(info.steps)}`)
    }

    for (const token of new Set([...receipts, ...this.receipts])) {
      if (state.attempts.get(token)?.end !== 'completed' || !receipts.includes(token))
        this.fail('job-completion', `only a part of the transaction of the attempt ${token} has taken effect`)
    }
  }

  private matches(job: ModelJob, { states, name, group, age = 0 }: BulkFilter): boolean {
    const { options, since } = job
    const isOld = since + Number(age) <= this.state.timeOfDay
    return (
      states.includes(job.state) && isOld && options.name === (name ?? options.name) && options.group === (group ?? options.group)
    )
  }
}

/** The value of an ordinary step is the token of the attempt that has stored it. */
function hasStep({ steps }: ModelJob, { name, value }: { name: string; value: unknown }): boolean {
  const step = steps.get(name)
  return step !== undefined && (name.startsWith('flow: ') || step.outcome !== 'value' || step.token === value)
}
