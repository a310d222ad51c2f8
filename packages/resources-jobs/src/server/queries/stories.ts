import { type JobRecord, sizeOfStep, type Step, wakeUpStep } from '../../formats/job-records.ts'
import { droppedDataMark, firstStepLimits } from '../../formats/step-records.ts'
import type { LinkedJob, StoredMessage, Story } from '../../formats/workflow-records.ts'
import type { QueueState } from '../queue-state.ts'

/** Bytes of messages after which a view leaves out the rest. It has at least one. */
const maxMessageBytes = 128 * 1024

/** Undefined for a plain job. */
export function storyOf(state: QueueState, job: JobRecord, isBrief: boolean): Story | undefined {
  const { jobs, cleanups, histories, mailboxes, restarts, tallies } = state
  const { id } = job
  const isPlain = job.stepBytes === 0 && mailboxes.unreadOf(id) === 0 && !tallies.has(id) && !histories.isLost(id)
  if (isPlain && cleanups.addedAs(id) === undefined && restarts.get(id) === undefined) return undefined

  const stored = cleanups.storedBy(id).map(({ step }) => ({ step, id: 0 }))
  const added = cleanups.addedFor(id).map((cleanup) => ({ step: cleanup.step, id: cleanup.id }))
  const unread = isBrief ? [] : firstOf(mailboxes.hasMessages(id) ? mailboxes.messagesOf(id) : histories.messagesOf(id))
  const messageTimes = unread.map(({ sentAt = 0 }) => sentAt)
  return {
    stepCount: isBrief ? 0 : jobs.steps.countOf(job),
    restarts: restarts.get(id) ?? 0,
    failedStep: tallies.culpritOf(job) ?? '',
    isHistoryLost: histories.isLost(id),
    messages: unread.map(({ name, body }) => ({ name, body })),
    cleanups: isBrief ? [] : [...added, ...stored],
    cleanupOf: cleanups.addedAs(id)?.origin ?? 0,
    ...(messageTimes.some((time) => time > 0) && { messageTimes }),
  }
}

/** What a story adds to the work of a page. */
export function bytesOfStory({ messages, cleanups }: Story): number {
  const texts = [...messages.map(({ body }) => body), ...cleanups.map(({ step }) => step)]
  return texts.reduce((sum, { length }) => sum + 64 + length, 0)
}

function firstOf(messages: Iterable<StoredMessage>): StoredMessage[] {
  const first: StoredMessage[] = []
  let bytes = 0
  for (const message of messages) {
    first.push(message)
    bytes += message.name.length + message.body.length
    if (bytes >= maxMessageBytes) break
  }
  return first
}

/** The job as the retired queries show it: without a history, and with as many steps as their codecs can carry. */
export function withoutStory({ jobs }: QueueState, linked: LinkedJob): LinkedJob {
  const { job } = linked
  const steps: Step[] = []
  let bytes = 0

  const hasSteps = linked.steps.length > 0 && job.state !== 'completed' && job.state !== 'cancelled'
  for (const step of hasSteps ? jobs.steps.from(job, 0) : []) {
    bytes += sizeOfStep(step)
    if (steps.length === firstStepLimits.count || bytes > firstStepLimits.bytes) break
    if (step.name !== wakeUpStep.name) steps.push(step)
  }

  return { ...linked, steps, job: job.spec.data === droppedDataMark ? { ...job, spec: { ...job.spec, data: '' } } : job }
}
