import type { JobRecord } from '../../formats/job-records.ts'
import type { NotedStep } from '../../formats/step-records.ts'
import { type StoredMessage, unfinishedOf, type Wait } from '../../formats/workflow-records.ts'
import type { NumberedMessage } from '../links/mailboxes.ts'
import type { QueueState } from '../queue-state.ts'

/** How a wait ends. One for a message stores a step, which is empty after a timeout. */
export interface WaitEnd {
  readonly step?: NotedStep
  readonly message?: NumberedMessage
}

/** How the wait of a job would end now. Undefined: it goes on. */
export function findWaitEnd(state: QueueState, id: number, wait: Wait, timeOfDay: number): WaitEnd | undefined {
  const { families } = state
  if (wait.kind === 'children') return unfinishedOf(families.of(id)) > 0 && !isOverdue(wait, timeOfDay) ? undefined : {}

  const message = findAnswer(state, id, wait)
  if (message !== undefined) return { step: { name: wait.step, value: message.body, next: '' }, message }
  return isOverdue(wait, timeOfDay) ? { step: { name: wait.step, value: '', next: '' } } : undefined
}

/** The unread message that a wait would take. */
export function findAnswer({ mailboxes }: QueueState, id: number, wait: Wait): NumberedMessage | undefined {
  return mailboxes.messagesOf(id).find((message) => answers(message, wait))
}

/** A message without a time was stored while timeouts still ended their waits at once, so it is never late. */
export function answers({ name, step, sentAt = 0 }: Omit<StoredMessage, 'body'>, wait: Wait): boolean {
  return wait.names.includes(name) && (step === undefined || step === wait.step) && !isOverdue(wait, sentAt)
}

/** Whether a wait that timed out while the cluster was off may still get its answer, from a timer that was due before that. */
export function awaitsMissedTimers(state: QueueState, id: number, wait: Wait): boolean {
  if (wait.kind !== 'message' || wait.deadline === 0 || !state.has('handlersEndWaits')) return false
  return state.executor.isCatchingUpOn(wait.deadline) && findAnswer(state, id, wait) === undefined
}

export function isOverdue({ deadline }: Wait, timeOfDay: number): boolean {
  return deadline !== 0 && deadline <= timeOfDay
}

/**
 * Lets a job go on whose wait is over. A wait for a message stays until the handler asks again, because a deploy may have renamed
 * it, and its deadline still decides which messages are in time.
 * @returns the changed job, which the caller must store.
 */
export function leaveWait(state: QueueState, job: JobRecord, wait: Wait, end: WaitEnd): JobRecord {
  if (wait.kind !== 'message' || !state.has('handlersEndWaits')) return endWait(state, job, end)

  state.waits.set(job, { ...wait, isParked: false })
  return job
}

/**
 * Ends a wait. If its step doesn't fit, the message stays unread, and the job learns of the limit when it asks again.
 * @returns the changed job, which the caller must store.
 */
export function endWait({ jobs, mailboxes, waits }: QueueState, job: JobRecord, { step, message }: WaitEnd): JobRecord {
  waits.delete(job)
  if (step === undefined || !jobs.steps.fits(job, [step])) return job

  if (message !== undefined) mailboxes.take(job.id, message)
  return jobs.steps.withSteps(job, [step])
}

/**
 * Stores the wait in which a job is cancelled as a step without attempts, for its history. No handler will replay it.
 * @returns the changed job, which the caller must store.
 */
export function withUnfinishedWait(state: QueueState, job: JobRecord, timeOfDay: number): JobRecord {
  const { jobs, families, waits } = state
  const wait = waits.get(job.id)
  if (wait === undefined || !state.has('histories')) return job

  // A wait for children is registered anew whenever its job asks.
  const { lastWait } = families.of(job.id)
  const startedAt = lastWait?.step === wait.step && lastWait.since !== 0 ? lastWait.since : wait.since
  const note = { kind: wait.kind, startedAt, endedAt: Math.max(startedAt, timeOfDay), attempts: 0, isParallel: false }
  const steps = [{ name: wait.step, value: '', next: '', note }]
  if (jobs.steps.numberOf(job, wait.step) !== undefined || !jobs.steps.fits(job, steps)) return job

  return { ...job, stepBytes: jobs.steps.append(job, steps) }
}
