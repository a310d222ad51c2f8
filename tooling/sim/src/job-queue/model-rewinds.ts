import { disown } from './model-children.ts'
import type { ModelJob, ModelState } from './model-state.ts'
import { forgetStepsFrom } from './model-steps.ts'

// How a job of the model forgets steps: all of them by a restart, or some by a retry from a step.

/** The job keeps its key, its parent, its unread messages and its clean-ups. */
export function restart(state: ModelState, job: ModelJob): void {
  disown(state, job)
  job.steps.clear()
  job.received.clear()

  Object.assign(job, { attempts: 0, interruptions: 0, place: undefined, tally: undefined, wait: undefined })
  job.restarts += 1
  job.round += 1
}

/** Forgets a step of a failed job, and the later ones. @returns false if the queue must refuse that. */
export function rewind(state: ModelState, job: ModelJob, step: string): boolean {
  const { steps, firstUndone, cleanups } = job
  if (!steps.has(step) && job.attempt!.culprit !== step) return false

  const first = steps.has(step) ? [...steps.keys()].indexOf(step) : steps.size
  const isCleaningUp = cleanups.some(({ id, state: now }) => state.jobs.has(id) && now !== 'completed' && now !== 'cancelled')
  if (firstUndone !== undefined && (first > firstUndone || isCleaningUp)) return false

  // No step may run again without the clean-up that it had.
  const forgotten = new Map([...steps].slice(first))
  if (forgotten.values().some(({ isKept, withdrawn }) => isKept || (withdrawn !== undefined && !forgotten.has(withdrawn))))
    return false

  if (steps.has(step)) job.wait = undefined
  job.firstUndone = undefined
  forgetStepsFrom(job, first)
  return true
}
