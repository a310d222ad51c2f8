import type { JobRecord, Step } from '../../formats/job-records.ts'
import { unfinishedOf, type Wait } from '../../formats/workflow-records.ts'
import type { NumberedMessage } from '../links/mailboxes.ts'
import type { QueueState } from '../queue-state.ts'

/** How a wait ends. One for a message stores a step, which is empty after a timeout. */
export interface WaitEnd {
  readonly step?: Step
  readonly message?: NumberedMessage
}

/** How the wait of a job would end now. Undefined: it goes on. */
export function findWaitEnd({ families, mailboxes }: QueueState, id: number, wait: Wait, timeOfDay: number): WaitEnd | undefined {
  if (wait.kind === 'children') return unfinishedOf(families.of(id)) > 0 && !isOverdue(wait, timeOfDay) ? undefined : {}

  const message = mailboxes.messagesOf(id).find(({ name }) => wait.names.includes(name))
  if (message !== undefined) return { step: { name: wait.step, value: message.body, next: '' }, message }
  return isOverdue(wait, timeOfDay) ? { step: { name: wait.step, value: '', next: '' } } : undefined
}

export function isOverdue({ deadline }: Wait, timeOfDay: number): boolean {
  return deadline !== 0 && deadline <= timeOfDay
}

/**
 * Ends a wait. If its step doesn't fit, the message stays unread, and the job learns of the limit when it asks again.
 * @returns the changed job, which the caller must store.
 */
export function endWait({ jobs, mailboxes, waits }: QueueState, job: JobRecord, { step, message }: WaitEnd): JobRecord {
  waits.delete(job)
  if (step === undefined || !jobs.canAddSteps(job, [step])) return job

  if (message !== undefined) mailboxes.take(job.id, message)
  return jobs.withSteps(job, [step])
}
