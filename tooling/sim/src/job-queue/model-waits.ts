import { hasChildIn, hasUnfinishedChildren, waitsForItself } from './model-relatives.ts'
import type { ModelJob, ModelMessage, ModelState, ModelWait } from './model-state.ts'
import { storeStep } from './model-steps.ts'

// How jobs wait in the model, and what wakes them.

/** Milliseconds after which a job asks again, if its timeout has to wait for the timers that the cluster has missed. */
const catchUpDelay = 1_000

export function park(state: ModelState, job: ModelJob): void {
  const wait = job.wait!
  const needsChildren = wait.names.length === 0 || (state.has('inheritingChildren') && hasChildIn(state, job, job.options.group))
  job.keepsGroup &&= !needsChildren || !waitsForItself(state, job)
  job.due = [wait.deadline, wait.deadline]
  state.setState(job, 'delayed')
  wait.isParked = true

  if (mayBeHeld(state, job, wait)) job.due = [wait.deadline, Math.max(wait.deadline, state.timeOfDay + catchUpDelay)]
  else resume(state, job)
}

/** Wakes the job, if its wait is over. From revision 4 on, a wait for a message then stays until the handler asks again. */
export function resume(state: ModelState, job: ModelJob): void {
  const { wait } = job
  if (wait === undefined) return

  const isForChildren = wait.names.length === 0
  const message = findAnswer(job, wait)
  const isAnswered = isForChildren ? !hasUnfinishedChildren(job) : message !== undefined
  if (!isAnswered && wait.deadline > state.timeOfDay) return

  if (isForChildren) job.wait = undefined
  else if (!state.has('handlersEndWaits')) endWait(state, job, wait, message)

  if (wait.isParked) state.enqueue(job)
  wait.isParked = false
}

/** Stores the step of a wait for a message. @param message undefined after the timeout. */
export function endWait(state: ModelState, job: ModelJob, { step, token }: ModelWait, message: ModelMessage | undefined): void {
  job.wait = undefined
  job.unread = job.unread.filter((other) => other !== message)
  job.received.set(step, message?.body ?? '')
  storeStep(job, step, { token, outcome: 'value', isKept: message !== undefined || !state.has('histories') })

  if (message?.add !== undefined) for (const other of job.unread) other.isSpent = false
}

export function findAnswer({ unread }: ModelJob, wait: ModelWait): ModelMessage | undefined {
  return unread.find((message) => answers(message, wait))
}

export function answers({ name, step, sentAt }: ModelMessage, wait: ModelWait): boolean {
  return wait.names.includes(name) && (step ?? wait.step) === wait.step && sentAt < wait.deadline
}

/** Whether the queue may put off a timeout, because a timer that it has missed could still send the answer. */
export function mayBeHeld(state: ModelState, job: ModelJob, wait: ModelWait): boolean {
  const isUnanswered = wait.names.length > 0 && findAnswer(job, wait) === undefined
  return state.has('handlersEndWaits') && isUnanswered && wait.deadline <= state.clockJumpedTo
}
