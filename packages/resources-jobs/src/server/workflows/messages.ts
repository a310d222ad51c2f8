import { QuotaError } from '@copycat/protocol'
import type { DatedPosition } from '@copycat/state-machine'
import { CopycatError, type SessionId } from '@copycat/utils'
import { hasEnded, type JobRecord } from '../../formats/job-records.ts'
import type { JobSelector } from '../../formats/operations.ts'
import type { Delivery, MessageRequest, WaitStatus } from '../../formats/workflow-operations.ts'
import { type Wait, workflowLimits } from '../../formats/workflow-records.ts'
import type { AddedJob } from '../../job-types.ts'
import type { JobTransitions } from '../life-cycle/job-transitions.ts'
import type { QueueState } from '../queue-state.ts'
import { endWait, findWaitEnd, isOverdue } from '../life-cycle/wait-ends.ts'

/** What the earlier parts of a transaction will have done, which its checks can't see in the state. */
export interface EarlierParts {
  /** The keys of the jobs that they add. */
  readonly keys: Set<string>
  /** The jobs that they complete or cancel, and whether that frees the job's key. */
  readonly ended: Map<number, boolean>
  /** How many messages they send to each job, by its id or, if they add it, by its key. */
  readonly messages: Map<number | string, number>
}

/** How messages are sent to jobs, and received by their handlers. */
export class Messages {
  private readonly state: QueueState
  private readonly transitions: JobTransitions

  constructor(state: QueueState, transitions: JobTransitions) {
    this.state = state
    this.transitions = transitions
  }

  /** Throws unless the job can take the message, or has it already. */
  check({ job: selector, message, key }: Delivery, sender: SessionId, earlier?: EarlierParts): void {
    const { mailboxes, waits, executor } = this.state
    const isBeingAdded = selector.id === 0 && earlier?.keys.has(selector.key) === true
    const job = isBeingAdded ? this.state.select(selector) : this.recipientOf(selector)
    if (job !== undefined && mailboxes.hasKey(job.id, key)) return

    // A definition's timer or hook has no caller to tell, so a failed job keeps its message for a retry.
    const hasGone = sender === 0 ? isGone : hasEnded
    const isOpen = job !== undefined && !hasGone(job) && earlier?.ended.has(job.id) !== true
    if (!isOpen && !isBeingAdded) {
      // A timer would be retried for ever, or until another job takes the key.
      if (sender === 0) return
      throw undeliverable(selector, job)
    }

    const target = isOpen ? job.id : selector.key
    const sent = earlier?.messages.get(target) ?? 0
    earlier?.messages.set(target, sent + 1)

    // A message that the job is waiting for takes no place, so others can't crowd it out.
    const isAwaited = isOpen && sent === 0 && waits.get(job.id)?.names.includes(message.name) === true
    if (isAwaited) return

    if (executor.isOverQuota)
      throw new QuotaError(
        'the queue is over quota, so a job takes only a message that it is waiting for: remove jobs or add memory',
      )
    if (sent + (isOpen ? mailboxes.unreadOf(job.id) : 0) >= workflowLimits.unreadMessages) {
      const advice =
        isOpen && job.state === 'failed' ? 'it has failed, so retry or remove it' : 'send again once it has read some'
      throw new QuotaError(`${describe(selector)} has ${workflowLimits.unreadMessages} unread messages: ${advice}`)
    }
  }

  /** Call {@link check} first. A job that is gone gets nothing. */
  send({ job: selector, message, key }: Delivery, logEntry: DatedPosition): AddedJob {
    const { mailboxes, waits, executor } = this.state
    const job = this.recipientOf(selector)
    if (job !== undefined && mailboxes.hasKey(job.id, key)) return { id: job.id, isNew: false }
    if (job === undefined || isGone(job)) {
      executor.warn(`the message '${message.name}' was dropped, because ${describe(selector)} ${whyUnreachable(job)}`)
      return { id: job?.id ?? 0, isNew: false }
    }

    // The timeout has won even if its timer is late, or the job is between two attempts.
    const wait = waits.get(job.id)
    if (wait !== undefined && isOverdue(wait, logEntry.timeOfDay)) this.transitions.resume(job.id, logEntry)

    mailboxes.addKey(job.id, key)
    mailboxes.add(job.id, message)
    if (wait?.names.includes(message.name) === true) this.transitions.resume(job.id, logEntry)
    return { id: job.id, isNew: true }
  }

  /** Implements `AwaitMessage`. @throws {TooLargeError} if the step doesn't fit. */
  receive(request: MessageRequest, { timeOfDay }: DatedPosition): { status: WaitStatus; body: string } {
    const { jobs, waits } = this.state
    const { step, names, timeout, token } = request
    const job = this.state.activeJob(request)
    if (job === undefined) return { status: 'lost', body: '' }

    // The command may be repeated, or the wait may have ended after this attempt began.
    const stored = jobs.stepsOf(job).find(({ name }) => name === step)
    if (stored !== undefined) return { status: 'done', body: stored.value }

    const earlier = waits.get(job.id)
    const deadline = timeout === undefined ? 0 : Math.max(1, timeOfDay + timeout)
    const times = earlier?.step === step ? earlier : { since: timeOfDay, deadline }
    const wait: Wait = { kind: 'message', step, names, since: times.since, deadline: times.deadline, token, isParked: false }

    const end = findWaitEnd(this.state, job.id, wait, timeOfDay)
    jobs.checkSteps(job, [end?.step ?? { name: step, value: '', next: '' }])
    if (end === undefined) {
      waits.set(job, wait)
      return { status: 'pending', body: '' }
    }

    jobs.set(endWait(this.state, job, end))
    return { status: 'done', body: end.step!.value }
  }

  private recipientOf(selector: JobSelector): JobRecord | undefined {
    const { jobs, keys } = this.state
    return this.state.select(selector) ?? (selector.id === 0 ? jobs.get(keys.failed.idOf(selector.key)) : undefined)
  }
}

function isGone(job: JobRecord): boolean {
  return hasEnded(job) && job.state !== 'failed'
}

function undeliverable(selector: JobSelector, job: JobRecord | undefined): CopycatError {
  const code = job === undefined ? 'COPYCAT_JOB_NOT_FOUND' : 'COPYCAT_JOB_FINISHED'
  const message = `the message was not sent, because ${describe(selector)} ${whyUnreachable(job)}`
  return new CopycatError(code, message, { outcome: 'not-applied' })
}

function whyUnreachable(job: JobRecord | undefined): string {
  if (job === undefined) return 'does not exist, or has finished and is no longer known'
  if (!hasEnded(job)) return 'is ended by the same transaction'
  return job.state === 'cancelled' ? 'was cancelled' : `has ${job.state}`
}

function describe({ id, key }: JobSelector): string {
  return id === 0 ? `the job with the key '${key}'` : `job ${id}`
}
