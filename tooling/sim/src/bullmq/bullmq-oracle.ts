import type { Invariant } from '../simulator/index.ts'

/** A job as the audit reads it. Its result is the number of the attempt that has completed it. */
export interface AuditedJob {
  readonly name: string
  readonly state: string
  readonly attemptsStarted: number
  readonly result: string | undefined
}

/** The events that may come directly before each event of a job. */
const predecessors: Readonly<Record<string, readonly string[]>> = {
  'waiting-children': ['added'],
  delayed: ['added', 'active', 'waiting-children'],
  waiting: ['added', 'active', 'delayed', 'waiting-children'],
  stalled: ['waiting'],
  active: ['waiting', 'stalled'],
  completed: ['active'],
}

/**
 * Judges the jobs of BullMQ's backend. Each job has a name of its own.
 *
 * - `job-calls`: a job whose addition was acknowledged exists, a refused one does not, and none exists twice.
 * - `job-completion`: only the latest attempt completes a job, and the writes of its transaction happen exactly once.
 * - `job-order`: a parent starts after its children; a listener gets each event of a job once and in order.
 * - `jobs-finish`: when the faults are over, all jobs complete.
 */
export class BullMQOracle {
  isAudited = false
  private readonly fail: (invariant: Invariant, text: string) => void
  private readonly outcomes = new Map<string, 'added' | 'refused'>()
  /** The attempts whose completions were acknowledged. */
  private readonly completions = new Map<string, { readonly attempt: number; readonly hasReceipt: boolean }>()

  constructor(fail: (invariant: Invariant, text: string) => void) {
    this.fail = fail
  }

  note(names: readonly string[], outcome: 'added' | 'refused'): void {
    for (const name of names) this.outcomes.set(name, outcome)
  }

  completed(name: string, attempt: number, hasReceipt: boolean): void {
    const before = this.completions.get(name)
    if (before !== undefined)
      this.fail('job-completion', `the attempts ${before.attempt} and ${attempt} have both completed ${name}`)
    this.completions.set(name, { attempt, hasReceipt })
  }

  parentStarted(name: string, children: number, processed: number): void {
    if (processed !== children)
      this.fail('job-order', `${name} has started when ${processed} of its ${children} children were done`)
  }

  /** @returns what takes the events of one listener. */
  listener(who: string): (event: string, jobId: string) => void {
    const latest = new Map<string, string>()
    return (event, jobId) => {
      const before = latest.get(jobId)

      // The listener may have begun in the middle of this job.
      if (before === undefined && event !== 'added') return

      if (before !== undefined && predecessors[event]?.includes(before) !== true)
        this.fail('job-order', `${who} hears '${event}' of job ${jobId} directly after '${before}'`)
      latest.set(jobId, event)
    }
  }

  /** @param receipts what transactions have written, as `name/attempt`. */
  audit(jobs: readonly AuditedJob[], receipts: readonly string[]): void {
    this.isAudited = true
    const byName = new Map(jobs.map((job) => [job.name, job]))
    if (byName.size < jobs.length)
      this.fail('job-calls', `${jobs.find((job) => byName.get(job.name) !== job)!.name} exists twice`)

    for (const [name, outcome] of this.outcomes)
      if (byName.has(name) !== (outcome === 'added'))
        this.fail('job-calls', `${name} was ${outcome}, and the queue says otherwise`)
    for (const { name, state, attemptsStarted, result } of jobs) {
      if (state !== 'completed') this.fail('jobs-finish', `${name} is ${state}, long after everything was healed`)
      else if (result !== String(attemptsStarted))
        this.fail('job-completion', `attempt ${result} of ${attemptsStarted} has completed ${name}`)
    }

    for (const receipt of receipts) {
      const [name = '', attempt] = receipt.split('/')
      if (byName.get(name)?.result !== attempt)
        this.fail('job-completion', `the transaction ${receipt} has written without completing its job`)
    }

    for (const [name, { attempt, hasReceipt }] of this.completions) {
      if (byName.get(name)?.result !== String(attempt) || hasReceipt !== receipts.includes(`${name}/${attempt}`))
        this.fail(
          'job-completion',
          `attempt ${attempt} was told that it has completed ${name}, and the audit finds something else`,
        )
    }
  }
}
