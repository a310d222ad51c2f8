import type { ModelAttempt, ModelJob, ModelStep, StepTally } from './model-state.ts'
import type { SavedStep } from './queue-observer.ts'

// What steps, and their failures, do to the model.

export function storeStep(job: ModelJob, name: string, token: number, outcome: ModelStep['outcome'] = 'value'): void {
  job.steps.set(name, { token, outcome })
  job.interruptions = 0
}

/**
 * Stores the steps that the job lacks, and those that take the place of an unfollowed error.
 * @param dependsOnCount whether the handler may have chosen by `job.attempt` to go on after an error.
 * @returns whether this has stored the last of the steps that failed in the latest such attempt.
 */
export function saveSteps({ job, token }: ModelAttempt, steps: readonly SavedStep[], dependsOnCount: boolean): boolean {
  const { tally } = job
  const wasPending = hasPendingSteps(tally)

  for (const { name, next } of steps) {
    const outcome = next === '' ? 'value' : next === name ? 'unfollowed' : 'error'
    const before = job.steps.get(name)?.outcome
    if (before === outcome || (before ?? 'unfollowed') !== 'unfollowed') continue

    storeStep(job, name, token, outcome)
    if (outcome !== 'unfollowed') tally?.failed.delete(name)
    if (outcome === 'error' && dependsOnCount && tally !== undefined) tally.floor = countedOf(job)
  }

  return wasPending && !hasPendingSteps(tally)
}

export function restartCount(job: ModelJob): void {
  const tally = job.tally!
  const taken = Math.max(0, job.attempts - tally.floor)
  job.attempts -= taken
  tally.earlier += taken
  tally.spared = 0
}

/** A step fails at most once in each attempt. @returns how often it has failed. */
export function countFailure({ job, token }: ModelAttempt, name: string): number {
  const hasErrors = job.steps.values().some(({ outcome }) => outcome !== 'value')
  const tally = tallyOf(job, hasErrors ? job.attempts : 1)
  const tokens = tally.failed.getOrInsert(name, new Set())
  tokens.add(token)
  tally.latest = token
  return tokens.size
}

export function tallyOf(job: ModelJob, floor: number = 1): StepTally {
  job.tally ??= { earlier: 0, spared: 0, floor, latest: 0, failed: new Map() }
  return job.tally
}

/** The attempts that count toward the job's own limit. */
export function countedOf({ attempts, tally }: ModelJob): number {
  return attempts - (tally?.spared ?? 0)
}

/** `retry` gives the steps their attempts back, unless another step has followed their errors. */
export function forgetFailures(job: ModelJob): void {
  job.tally = undefined
  for (const [name, { outcome }] of job.steps) if (outcome === 'unfollowed') job.steps.delete(name)
}

function hasPendingSteps(tally: StepTally | undefined): boolean {
  return tally?.failed.values().some((tokens) => tokens.has(tally.latest)) ?? false
}
