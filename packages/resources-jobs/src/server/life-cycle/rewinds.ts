import { ApplicationError, QuotaError } from '@copycat/protocol'
import { describeJob, type JobRecord, wakeUpStep } from '../../formats/job-records.ts'
import { isUnfollowed } from '../../formats/step-operations.ts'
import type { NotedStep } from '../../formats/step-records.ts'
import type { AttemptId } from '../../formats/worker-operations.ts'
import type { QueueState } from '../queue-state.ts'

// How a job forgets steps, so that its next attempt runs them again. Each function returns the job, which the caller must store.

/** Over quota, a job can always restart with data of this many bytes. */
// Decides replicated state.
const smallDataBytes = 1_024

/** Gives steps their attempts back, unless the handler has acted on their errors with another step. */
export function withoutFailedSteps({ jobs, tallies }: QueueState, job: JobRecord): JobRecord {
  if (!tallies.has(job.id)) return job
  tallies.remove(job.id)

  const first = jobs.steps.of(job).findIndex(isUnfollowed)
  if (first === -1) return job

  // These steps didn't follow the error, so they ran beside a step that is now unfinished again.
  const kept = [...jobs.steps.from(job, first)]
    .filter((step) => !isUnfollowed(step))
    .map((step) => ({ ...step, note: step.note && { ...step.note, isParallel: true } }))
  return jobs.steps.withSteps(jobs.steps.withoutFrom(job, first), kept)
}

/**
 * Forgets a step of a failed job, and those that were stored after it.
 * @throws {ApplicationError} before it changes anything.
 */
export function rewoundTo(state: QueueState, job: JobRecord, step: string): JobRecord {
  const { jobs, cleanups, tallies, waits } = state
  const refuse = (reason: string): never => {
    throw new ApplicationError(`${describeJob(job)} can't be retried from '${step}', because ${reason}`, {
      outcome: 'not-applied',
    })
  }

  const stored = jobs.steps.numberOf(job, step)
  if (stored === undefined && tallies.culpritOf(job) !== step) refuse('it has no such step')

  const first = stored ?? jobs.steps.countOf(job)
  const forgotten = [...jobs.steps.from(job, first)]
  const reason = whyUndone(state, job, first) ?? forgotten.map(whyKept).find(Boolean) ?? whyUnguarded(forgotten)
  if (reason !== undefined) refuse(reason)

  cleanups.setUndone(job.id, undefined)
  if (stored !== undefined) waits.delete(job)
  return jobs.steps.withoutFrom(job, first)
}

/** Why a job can't go on with so many steps after its clean-ups. */
function whyUndone({ jobs, cleanups }: QueueState, job: JobRecord, count: number): string | undefined {
  const mark = cleanups.undoneOf(job.id)
  if (mark === undefined) return undefined
  if (mark === 0) return 'its clean-up has undone work from before its restart. Add a new job'
  if (count >= mark) return `its clean-up has undone the steps from '${jobs.steps.at(job, mark - 1)!.name}' on. Name that one`

  // It would undo the work of the new run.
  const open = cleanups.addedFor(job.id).find(({ id }) => !['completed', 'cancelled'].includes(jobs.get(id)?.state ?? ''))
  return open && `its clean-up, job ${open.id}, has not completed. Wait for it, and retry or remove it if it has failed`
}

/** Both steps of a clean-up have its name as their value. */
function whyUnguarded(forgotten: readonly NotedStep[]): string | undefined {
  const storedAgain = new Set(forgotten.filter(({ note }) => note?.kind === 'addCleanup').map(({ value }) => value))
  const withdrawal = forgotten.find(({ note, value }) => note?.kind === 'withdrawCleanup' && !storedAgain.has(value))
  return withdrawal && `the steps before '${withdrawal.name}' would run without that clean-up. Name the step that has stored it`
}

function whyKept({ name, value, note }: NotedStep): string | undefined {
  if (name === wakeUpStep.name) return undefined
  if (note === undefined) return `an earlier release has stored '${name}', which may hold a message or children`
  if (note.kind === 'message' && value !== '') return `the message that '${name}' has read would be lost`
  if (note.kind === 'addChildren' || note.kind === 'children') return `the children of '${name}' would run again`
  return undefined
}

/** A restart usually frees memory, so the quota refuses only one that would take more. @throws {QuotaError} */
export function checkRoomForRestart(state: QueueState, attempt: AttemptId, data: string): void {
  const job = state.activeJob(attempt)
  const grows = job?.stop === '' && data.length > Math.max(smallDataBytes, job.spec.data.length + job.stepBytes)
  if (grows && state.executor.isOverQuota)
    throw new QuotaError('the queue is over quota, so a job cannot restart with more data: remove jobs or add memory')
}

/** The job as it starts afresh. Its children go on as if it had completed, and its messages and clean-ups stay. */
export function restarted(state: QueueState, job: JobRecord, data: string): JobRecord {
  const { jobs, families, mailboxes, tallies, waits, restarts } = state
  jobs.steps.remove(job)
  tallies.remove(job.id)
  waits.delete(job)
  families.disown(job.id)
  mailboxes.ageKeys(job.id)
  restarts.set(job.id, (restarts.get(job.id) ?? 0) + 1)

  return { ...job, spec: { ...job.spec, data }, place: 0, attempts: 0, interruptions: 0, stepBytes: 0, error: '', output: '' }
}
