import { closeWait } from './model-children.ts'
import { isOpen, type ModelJob, type ModelMessage, type ModelState, type ModelWait, type TaggedOptions } from './model-state.ts'
import { answers, endWait, findAnswer, mayBeHeld, resume } from './model-waits.ts'

// What becomes of messages in the model. Each is read, handed on or counted as dropped, unless its job may yet read it.

/** @returns whether the job takes the message. */
export function send(
  state: ModelState,
  job: ModelJob,
  sent: Pick<ModelMessage, 'name' | 'body' | 'key' | 'step' | 'add'>,
): boolean {
  const onlyWakes = state.has('handlersEndWaits')
  const message = { ...sent, number: state.messages.length, sentAt: onlyWakes ? state.timeOfDay : -Infinity, isSpent: false }
  if (!isOpen(job) || job.messageKeys.has(message.key) || isWaitOver(job, message)) return false

  // A timeout that is due wins.
  if (!onlyWakes) resume(state, job)
  state.messages.push(message)
  put(job, message)
  if (job.wait !== undefined && answers(message, job.wait)) resume(state, job)
  return true
}

/**
 * Begins a wait, or asks again.
 * @param isPending what the queue has answered, which decides only while it may catch up on timers.
 */
export function receive(state: ModelState, job: ModelJob, asked: Omit<ModelWait, 'isParked'>, isPending: boolean): void {
  if (job.steps.has(asked.step)) return

  const earlier = job.wait?.step === asked.step ? job.wait : undefined
  const wait = { ...asked, deadline: (earlier ?? asked).deadline, isParked: false }
  job.wait = wait

  // No message is too late for a wait that only now begins.
  const message = findAnswer(job, earlier === undefined ? { ...wait, deadline: Infinity } : wait)
  const hasTimedOut = wait.deadline <= state.timeOfDay && !(isPending && mayBeHeld(state, job, wait))
  if (message !== undefined || hasTimedOut) endWait(state, job, wait, message)
  else closeWait(job)
}

/** Counts the unread messages of a job that will never read them. */
export function drop(state: ModelState, job: ModelJob): void {
  if (state.has('messagesHandedOn')) state.droppedMessages += job.unread.length
}

/**
 * Gives the messages of add-and-sends to the next job with the key, and drops the others.
 * @param ended has completed, or was replaced.
 * @param add lets an add take effect after all.
 */
export function handOn(state: ModelState, ended: ModelJob, add: (options: TaggedOptions) => void): void {
  const { key } = ended.options
  const isCompleted = ended.state === 'completed'
  const messages = ended.unread.filter((message) => message.add !== undefined && !(isCompleted && message.isSpent))
  if (isCompleted && messages.length > 0 && state.ownerOf(key) === 0) add(messages[0]!.add!)

  const successor = state.jobs.get(state.ownerOf(key))
  if (successor !== undefined && isOpen(successor) && messages.length > 0) {
    ended.unread = ended.unread.filter((message) => !messages.includes(message))
    for (const message of messages) if (!successor.messageKeys.has(message.key)) put(successor, { ...message, isSpent: true })
    resume(state, successor)
  }

  drop(state, ended)
}

function put(job: ModelJob, message: ModelMessage): void {
  job.unread = [...job.unread, message].sort((a, b) => a.number - b.number)
  if (message.key !== '') job.messageKeys.add(message.key)
}

/** Whether the message addresses a wait that has ended, or has its answer. */
function isWaitOver(job: ModelJob, { step, sentAt }: ModelMessage): boolean {
  const { wait, steps, unread } = job
  if (step === undefined) return false
  if (wait?.step === step) return wait.deadline <= sentAt || findAnswer(job, wait) !== undefined
  return steps.has(step) || unread.some((other) => other.step === step)
}
