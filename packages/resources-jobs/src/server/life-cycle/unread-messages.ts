import type { DatedPosition } from '@copycat/state-machine'
import { describeJob, hasEnded, type JobInput, type JobRecord } from '../../formats/job-records.ts'
import type { QueueState } from '../queue-state.ts'

// A sender that adds a job and sends to its key doesn't care which job reads the message. If its add was ignored as a duplicate,
// and the job that had the key ends without reading the message, the queue acts as if the sender had come just after that end.

/** What handing on uses of `JobTransitions`. */
interface Successors {
  add(input: JobInput, logEntry: DatedPosition): { readonly id: number }
  resume(id: number, logEntry: DatedPosition): void
}

/** Whether a job that is about to be cancelled makes way for another one with its key. `cancel` frees the key beforehand. */
export function isBeingReplaced({ keys }: QueueState, job: JobRecord): boolean {
  return job.stop !== 'cancel' && (keys.isSuperseded(job) || keys.ownerOf(job.spec.key) === job.id)
}

/** Deals with the messages of a job that has completed or was cancelled. */
export function closeMailbox(state: QueueState, job: JobRecord, isReplaced: boolean): void {
  if (!state.mailboxes.hasMessages(job.id)) return

  const mayHandOn = state.has('messagesHandedOn') && (job.state === 'completed' || isReplaced)
  if (mayHandOn) state.mailboxes.closing.push(job)
  else dropUnread(state, job)
}

/** Hands on or drops the messages of the jobs that have ended. It comes after a whole transaction, which may add a successor. */
export function handOnUnread(state: QueueState, transitions: Successors, logEntry: DatedPosition): void {
  const { closing } = state.mailboxes
  while (closing.length > 0) {
    const job = closing.shift()!
    handOn(state, transitions, job, logEntry)
    dropUnread(state, job)
  }
}

/** Drops the messages that a job still has, and reports them. */
export function dropUnread(state: QueueState, job: JobRecord): void {
  const { mailboxes, executor } = state
  if (!mailboxes.hasMessages(job.id)) return

  if (state.has('messagesHandedOn')) {
    const count = mailboxes.unreadOf(job.id)
    const { name } = mailboxes.messagesOf(job.id).next().value!
    const subject = count === 1 ? `the message '${name}' was` : `the message '${name}' and ${count - 1} more were`
    const end = job.state === 'completed' ? 'completed' : job.state === 'cancelled' ? 'was cancelled' : 'was removed'

    // The job may have been removed since it ended.
    const stored = state.jobs.get(job.id)
    if (stored !== undefined && state.histories.isKept(stored))
      for (const message of mailboxes.messagesOf(job.id)) state.histories.addMessage(job.id, message)

    mailboxes.dropped += count
    executor.warn(`${subject} dropped unread, because ${describeJob(job)} ${end}`)
  }
  mailboxes.dropMessages(job.id)
}

function handOn(state: QueueState, transitions: Successors, ended: JobRecord, logEntry: DatedPosition): void {
  const { jobs, keys, mailboxes } = state
  const isCompleted = ended.state === 'completed'

  // A handler that never reads would otherwise run for ever.
  const spentThrough = isCompleted ? mailboxes.untouchedThrough(ended.id) : 0
  const messages = [...mailboxes.messagesOf(ended.id)].filter(({ add, number }) => add !== undefined && number > spentThrough)
  if (messages.length === 0) return

  // The add is ignored again if a successor has the key, or if `keyTtl` promises that no other job runs with it yet.
  const id = isCompleted ? transitions.add(mailboxes.addOf(messages[0]!)!, logEntry).id : keys.ownerOf(ended.spec.key)
  const successor = jobs.get(id)
  if (successor === undefined || hasEnded(successor)) return

  mailboxes.handOn(ended.id, id, messages)
  transitions.resume(id, logEntry)
}
