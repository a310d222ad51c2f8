import {
  childOf,
  hasActedOn,
  hasUnfinishedChildren,
  isReleased,
  isWrittenOff,
  openWaitOf,
  waitsForItself,
} from './model-relatives.ts'
import { type ChildWait, isOpen, type ModelChild, type ModelJob, type ModelState, type ModelWait } from './model-state.ts'
import { forgetStepsFrom } from './model-steps.ts'
import { resume } from './model-waits.ts'

// What parents learn of their children in the model, and how a retry takes that back.

/** Begins a wait for the children, or asks again. @returns whether it is over. */
export function awaitChildren(state: ModelState, job: ModelJob, asked: Omit<ModelWait, 'isParked'>): boolean {
  const { step, token } = asked
  const position = job.steps.size
  const isOld = !state.has('mendedChildren')
  const earlier = isOld ? job.childWait : openWaitOf(state, job)
  const begun: ChildWait = { step, token, position, isOld, isStale: isOld, isParentRetried: false, isClosed: false, outcomes: [] }
  const wait = earlier?.step === step ? Object.assign(earlier, { token, position }) : begun
  job.childWait = wait
  wait.deadline ??= asked.deadline

  const isOver = !hasUnfinishedChildren(job) || wait.deadline <= state.timeOfDay
  job.wait = isOver ? undefined : { ...asked, deadline: wait.deadline, isParked: false }
  if (!isOver) return false

  for (const child of job.children) if (child.state !== 'unfinished') child.toldBy ??= wait
  wait.outcomes = job.children.map((child) => ({ ...child }))
  return true
}

/** A later step has failed, or the job waits for a message. */
export function closeWait({ childWait, steps }: ModelJob): void {
  if (childWait !== undefined && steps.size === childWait.position + 1) childWait.isClosed = true
}

/** The children of a job that restarts go on as if it had completed. */
export function disown(state: ModelState, job: ModelJob): void {
  writeOff(state, job, ({ toldBy }) => toldBy !== undefined)
  job.children.length = 0
  job.childWait = undefined
}

export function onEnded(state: ModelState, job: ModelJob): void {
  if (job.state === 'cancelled') state.cancelledParents.add(job)
  if (isReleased(job)) writeOff(state, job, ({ toldBy }) => toldBy !== undefined || job.state === 'cancelled')

  const child = childOf(state, job)
  if (child?.state !== 'unfinished') return

  copyOutcome(job, child)
  if (job.parent!.wait?.names.length === 0) resume(state, job.parent!)
}

/** Call it while the model still has the job. */
export function onRemoved(state: ModelState, job: ModelJob): void {
  if (job.state === 'failed') writeOff(state, job, (child) => isWrittenOff(state, job) || hasActedOn(state, job, child))
}

export function onRetried(state: ModelState, job: ModelJob): void {
  const own = openWaitOf(state, job)
  if (own !== undefined) Object.assign(own, { isParentRetried: true, isOld: false })
  forgetStaleWait(state, job)

  const child = childOf(state, job)
  if (child === undefined) return

  // A running handler may yet act on the failure.
  const parent = job.parent!
  const wait = openWaitOf(state, parent)
  if (wait !== undefined && wait === child.toldBy) {
    if (parent.state === 'active') Object.assign(wait, { isStale: true, isOld: false })
    else forgetWait(state, parent, wait)
  }
  catchUp(state, job)
}

/** A job that isn't active asks again if children were retried since it has learnt of their failures. */
export function forgetStaleWait(state: ModelState, job: ModelJob): void {
  const wait = openWaitOf(state, job)
  if (wait?.isStale === true && !wait.isOld) forgetWait(state, job, wait)
}

/**
 * Updates the children of a job that will ask again.
 * @returns whether the queue retries that job, because it has failed again after a retry that came before its child's.
 */
export function mend(state: ModelState, parent: ModelJob): boolean {
  for (const { id, state: known } of parent.children) {
    const job = state.jobs.get(id)
    if (known === 'failed' && job !== undefined) catchUp(state, job)
  }

  const mayRunAgain = parent.state === 'failed' && parent.options.atMostOnce !== true && !isWrittenOff(state, parent)
  return mayRunAgain && parent.childWait!.isParentRetried
}

function forgetWait(state: ModelState, parent: ModelJob, wait: ChildWait): void {
  if (parent.steps.has(wait.step)) forgetStepsFrom(parent, wait.position)
  for (const child of parent.children) if (child.toldBy === wait) child.toldBy = undefined
  Object.assign(wait, { deadline: undefined, isStale: false, isOld: false })
  state.mendedParents.add(parent)
}

/** Replaces a failure that the parent was not told by what has become of the child, unless the two would wait for each other. */
function catchUp(state: ModelState, job: ModelJob): void {
  const child = childOf(state, job)
  if (child?.state !== 'failed' || child.toldBy !== undefined) return
  if (!isOpen(job)) return copyOutcome(job, child)

  child.state = 'unfinished'
  const waitsForNobody = job.options.group === undefined && job.children.length === 0 && state.has('chargedSearches')
  if (!waitsForNobody && isOpen(job.parent!) && waitsForItself(state, job.parent!)) child.state = 'failed'
}

function copyOutcome({ state, attempt }: ModelJob, child: ModelChild): void {
  Object.assign(child, { state, token: state === 'completed' ? attempt!.token : undefined })
}

function writeOff(state: ModelState, parent: ModelJob, isSettled: (child: ModelChild) => boolean): void {
  if (!state.has('mendedChildren')) return

  for (const child of parent.children) {
    const job = state.jobs.get(child.id)
    if (job !== undefined && child.state === 'failed' && isSettled(child)) job.isWrittenOff = true
  }
}
