import { QuotaError } from '@copycat/protocol'
import type { Commit, DatedPosition } from '@copycat/state-machine'
import { CopycatError } from '@copycat/utils'
import { describeJob, hasEnded, type JobRecord } from '../../formats/job-records.ts'
import type { JobSelector } from '../../formats/operations.ts'
import type { FullDelivery, MessageAnswer, MessageRequest } from '../../formats/workflow-operations.ts'
import { type StoredMessage, type Wait, workflowLimits } from '../../formats/workflow-records.ts'
import type { AddedJob } from '../../job-types.ts'
import type { JobTransitions } from '../life-cycle/job-transitions.ts'
import { answers, awaitsMissedTimers, endWait, findAnswer, findWaitEnd, isOverdue } from '../life-cycle/wait-ends.ts'
import type { IgnoredAdd } from '../links/mailboxes.ts'
import { closeOpenWait } from '../life-cycle/open-waits.ts'
import type { QueueState } from '../queue-state.ts'

/** A message without its value. */
type Envelope = Omit<StoredMessage, 'body'>

type Sending = Pick<Commit<unknown>, 'session' | keyof DatedPosition>

/** What the earlier parts of a transaction will have done, which its checks can't see in the state. */
export interface EarlierParts {
  /** The keys of the jobs that they add. */
  readonly keys: Set<string>
  /** The jobs that they complete or cancel, and whether that frees the job's key. */
  readonly ended: Map<number, boolean>
  /** The messages that they send to each job, by its id or, if they add it, by its key. */
  readonly messages: Map<number | string, Envelope[]>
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
  check(delivery: FullDelivery, commit: Sending, earlier?: EarlierParts): void {
    const { mailboxes, executor } = this.state
    const { job: selector, key } = delivery
    const isBeingAdded = selector.id === 0 && earlier?.keys.has(selector.key) === true
    const job = isBeingAdded ? this.state.select(selector) : this.recipientOf(selector)
    if (job !== undefined && mailboxes.hasKey(job.id, key)) return

    // A definition's timer or hook has no caller to tell, so a failed job keeps its message for a retry.
    const hasCaller = commit.session.id !== 0
    const hasGone = hasCaller ? hasEnded : isGone
    const recipient = job !== undefined && !hasGone(job) && earlier?.ended.has(job.id) !== true ? job : undefined
    if (recipient === undefined && !isBeingAdded) {
      // A timer would be retried for ever, or until another job takes the key.
      if (!hasCaller) return
      throw undeliverable(selector, job)
    }

    const envelope = envelopeOf(delivery, commit)
    const sent = earlier?.messages.getOrInsert(recipient?.id ?? selector.key, []) ?? []
    if (envelope.step !== undefined && key !== '' && sent.some((other) => other.key === key)) return

    const refusal = this.whyWaitRefuses(recipient, envelope, sent)
    if (refusal !== undefined) {
      if (!hasCaller) return
      throw new CopycatError('COPYCAT_WAIT_OVER', `the message was not sent, because ${refusal}`, { outcome: 'not-applied' })
    }

    const ahead = sent.push(envelope) - 1
    const isFull = ahead + (recipient === undefined ? 0 : mailboxes.unreadOf(recipient.id)) >= workflowLimits.unreadMessages
    if (!isFull && !executor.isOverQuota) return

    // A message that the job is waiting for takes no place, so others can't crowd it out.
    if (recipient !== undefined && ahead === 0 && this.isAwaited(recipient, envelope)) return

    if (executor.isOverQuota)
      throw new QuotaError(
        'the queue is over quota, so a job takes only a message that it is waiting for: remove jobs or add memory',
      )
    const advice = recipient?.state === 'failed' ? 'it has failed, so retry or remove it' : 'send again once it has read some'
    throw new QuotaError(`${describe(selector)} has ${workflowLimits.unreadMessages} unread messages: ${advice}`)
  }

  /**
   * Call {@link check} first. A job that is gone gets nothing, and neither does a wait that is over.
   * @param add of the same log entry, if that has found the job's key in use.
   */
  send(delivery: FullDelivery, commit: Sending, add: IgnoredAdd | undefined): AddedJob {
    const { mailboxes, waits, executor } = this.state
    const { job: selector, message, key } = delivery
    const job = this.recipientOf(selector)
    if (job !== undefined && mailboxes.hasKey(job.id, key)) return { id: job.id, isNew: false }

    const envelope = envelopeOf(delivery, commit)
    const isReachable = job !== undefined && !isGone(job)
    const refusal = isReachable ? this.whyWaitRefuses(job, envelope, []) : `${describe(selector)} ${whyUnreachable(job)}`
    if (!isReachable || refusal !== undefined) {
      if (this.state.has('messagesHandedOn')) mailboxes.dropped += 1
      executor.warn(`the message '${message.name}' was dropped, because ${refusal}`)
      return { id: job?.id ?? 0, isNew: false }
    }

    const wait = waits.get(job.id)
    mailboxes.addKey(job.id, key)
    if (this.state.has('handlersEndWaits')) {
      // Only a message that may be handed on needs to know its key.
      mailboxes.add(job.id, { ...message, ...envelope, key: add && envelope.key }, add)
      if (wait !== undefined && answers(envelope, wait)) this.transitions.resume(job.id, commit)
    } else {
      // The timeout has won even if its timer is late, or the job is between two attempts.
      if (wait !== undefined && isOverdue(wait, commit.timeOfDay)) this.transitions.resume(job.id, commit)

      mailboxes.add(job.id, message)
      if (wait?.names.includes(message.name) === true) this.transitions.resume(job.id, commit)
    }
    return { id: job.id, isNew: true }
  }

  /** Implements `AwaitMessage`. @throws {TooLargeError} if the step doesn't fit. */
  receive(request: MessageRequest, { timeOfDay }: DatedPosition): MessageAnswer {
    const { jobs, waits } = this.state
    const { step, names, timeout, token } = request
    const job = this.state.activeJob(request)
    if (job === undefined) return { status: 'lost', body: '' }

    // The command may be repeated, or the wait may have ended after this attempt began.
    const stored = jobs.steps.find(job, step)
    if (stored !== undefined) return { status: 'done', body: stored.value }

    const earlier = waits.get(job.id)
    const isResumed = earlier?.step === step
    const deadline = timeout === undefined ? 0 : Math.max(1, timeOfDay + timeout)
    const times = isResumed ? earlier : { since: timeOfDay, deadline }
    const wait: Wait = { kind: 'message', step, names, since: times.since, deadline: times.deadline, token, isParked: false }

    // No message can be too late for a wait that only now begins, whatever the clock has done since it was sent.
    const present = isResumed ? undefined : findWaitEnd(this.state, job.id, { ...wait, deadline: 0 }, timeOfDay)
    const isHeld = awaitsMissedTimers(this.state, job.id, wait)
    const end = present ?? (isHeld ? undefined : findWaitEnd(this.state, job.id, wait, timeOfDay))
    jobs.steps.check(job, [end?.step ?? { name: step, value: '', next: '' }])
    if (earlier !== undefined && !isResumed) this.warnOfStrandedAnswer(job, earlier, step)

    if (end === undefined) {
      waits.set(job, wait)
      closeOpenWait(this.state, job)
      return { status: 'pending', body: '' }
    }

    // The job may have waited for a worker since the wait was over.
    const endedAt = Math.max(wait.since, end.message === undefined ? wait.deadline : (end.message.sentAt ?? timeOfDay))
    const note = { kind: 'message', startedAt: wait.since, endedAt, attempts: 1, isParallel: false } as const
    jobs.set(endWait(this.state, job, this.state.has('histories') ? { ...end, step: { ...end.step!, note } } : end))
    return { status: 'done', body: end.step!.value, traceContext: end.message?.traceContext }
  }

  /** Implements `EndWait`. @throws {QuotaError} if the job would begin a new wait. */
  endWait(request: MessageRequest, logEntry: DatedPosition): MessageAnswer {
    const { jobs, waits, executor } = this.state
    const job = this.state.activeJob(request)
    const isNew = job !== undefined && waits.get(job.id) === undefined && jobs.steps.find(job, request.step) === undefined
    if (isNew && executor.isOverQuota)
      throw new QuotaError('the queue is over quota, so no job can begin a wait: remove jobs or add memory')

    return this.receive(request, logEntry)
  }

  private recipientOf(selector: JobSelector): JobRecord | undefined {
    const { jobs, keys } = this.state
    const last = selector.id === 0 ? jobs.get(keys.failed.idOf(selector.key)) : undefined
    return this.state.select(selector) ?? (last?.state === 'failed' ? last : undefined)
  }

  /** Only the first answer counts, because a job may wait long for the worker that will take it. */
  private isAwaited({ id }: JobRecord, envelope: Envelope): boolean {
    const wait = this.state.waits.get(id)
    if (wait === undefined) return false
    if (!this.state.has('handlersEndWaits')) return wait.names.includes(envelope.name)

    return answers(envelope, wait) && findAnswer(this.state, id, wait) === undefined
  }

  /**
   * Why the wait that a message addresses can't take it. Undefined: it can, or the message is for any wait.
   * @param job undefined if the transaction has yet to add it.
   * @param sent by earlier parts of the transaction.
   */
  private whyWaitRefuses(job: JobRecord | undefined, envelope: Envelope, sent: readonly Envelope[]): string | undefined {
    const { jobs, mailboxes, waits } = this.state
    const { step, sentAt = 0 } = envelope
    if (step === undefined) return undefined

    const subject = `the wait '${step}' of ${job === undefined ? 'the new job' : describeJob(job)}`
    const latest = job && waits.get(job.id)
    const wait = latest?.step === step ? latest : undefined
    const isStored = job !== undefined && jobs.steps.find(job, step) !== undefined
    if (isStored || (wait !== undefined && isOverdue(wait, sentAt))) return `${subject} is over`

    // Until a wait has begun, nobody knows which names it takes.
    const isAnswer = (other: Envelope): boolean => (wait === undefined ? other.step === step : answers(other, wait))
    const hasAnswer = sent.some(isAnswer) || (job !== undefined && mailboxes.messagesOf(job.id).some(isAnswer))
    return hasAnswer ? `${subject} already has its answer` : undefined
  }

  /** The drop would be reported only when the job ends, which may be months after the deploy that has renamed its wait. */
  private warnOfStrandedAnswer(job: JobRecord, abandoned: Wait, step: string): void {
    const answer = findAnswer(this.state, job.id, abandoned)
    if (answer?.step === undefined) return

    this.state.executor.warn(
      `${describeJob(job)} has not read the message '${answer.name}' for its wait '${answer.step}', and now waits in '${step}'. `
        + 'If that wait was renamed, send the message again for the new name',
    )
  }
}

/** A timer's message counts as sent when the timer was due, because the cluster may have been off since. */
function envelopeOf(delivery: FullDelivery, { session, timeOfDay }: Sending): Envelope {
  const { message, key, step = '', dueAt = 0, traceContext } = delivery
  const sentAt = session.id === 0 && dueAt !== 0 ? Math.min(dueAt, timeOfDay) : timeOfDay
  return { name: message.name, step: step === '' ? undefined : step, key: key === '' ? undefined : key, sentAt, traceContext }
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
