import { derivedNameOf } from '../client/child-batches.ts'
import type { JobInfo } from '../job-types.ts'
import { visibleName } from './visible-name.ts'

type AnyJob = JobInfo<unknown, unknown>

/** Whether a job is a clean-up that waits for those before it, which `promote` doesn't change. */
export function isHeldCleanup({ state, cleanupOf, dueAt, waitsFor }: AnyJob): boolean {
  return state === 'delayed' && cleanupOf !== undefined && dueAt === undefined && waitsFor === undefined
}

/** Why the queue has refused to promote a job, if that is because of a clean-up. */
export function promoteRefusal(job: AnyJob): string | undefined {
  return isHeldCleanup(job) ? `it is a clean-up of job ${job.cleanupOf}, and starts when those before it have ended` : undefined
}

/** Why the queue has refused a retry without `from`, and what to do, if that is because of the job's clean-ups. */
export function retryRefusal(job: AnyJob): string | undefined {
  const { id, state, key, steps, cleanups = [], restarts } = job
  if (state !== 'failed') return undefined

  // The job of a clean-up may have been removed since, but the step that has stored it stays until a restart.
  const names = new Set(steps.map(({ name }) => name))
  const first = steps.find(({ name, kind }) => kind === 'addCleanup' && !names.has(derivedNameOf(name, 'withdrawn')))
  const hasNoOtherReason = first === undefined && key === undefined
  if (restarts !== undefined && (hasNoOtherReason || cleanups.some(({ step }) => !names.has(step))))
    return 'its clean-up was added, which undoes work from before its restart. Add a new job instead'
  if (first === undefined) return undefined

  const start = retryStartOf(steps, steps.indexOf(first))
  const which = start === first ? 'that step' : `the step '${visibleName(start.name)}'`
  return (
    `its clean-up was added, which undoes its steps from '${visibleName(first.name)}' on. Add a new job, or wait until the `
    + `clean-up has completed, and pass ${which} to \`copycat jobs retry PATH ${id} --from STEP\``
  )
}

/** A retry that forgets the withdrawal of a clean-up must also forget the step that has stored it. */
function retryStartOf(steps: AnyJob['steps'], first: number): AnyJob['steps'][number] {
  let start = first
  for (let at = steps.length - 1; at > start; at--) {
    const { kind, value } = steps[at]!
    const stored = kind === 'withdrawCleanup' ? steps.findIndex((step) => step.kind === 'addCleanup' && step.value === value) : -1
    if (stored !== -1) start = Math.min(start, stored)
  }
  return steps[start]!
}
