import type { ModelAttempt, ModelJob, ModelStep, StepTally } from './model-state.ts'
import type { SavedSteps } from './queue-observer.ts'

// What steps, and their failures, do to the model.

/** The beginning of the name of a mark that `promote` leaves among the steps. */
const promotion = 'promotion '

export function storeStep(job: ModelJob, name: string, step: ModelStep): void {
  job.steps.set(name, step)
  job.interruptions = 0
}

export function markPromotion({ steps }: ModelJob): void {
  if ([...steps.keys()].at(-1)?.startsWith(promotion) === false)
    steps.set(`${promotion}${steps.size}`, { token: 0, outcome: 'value', isKept: false })
}

/** The steps that users see. */
export function stepNamesOf({ steps }: ModelJob): string[] {
  return [...steps.keys()].filter((name) => !name.startsWith(promotion))
}

export function forgetStepsFrom({ steps }: ModelJob, first: number): void {
  for (const name of [...steps.keys()].slice(first)) steps.delete(name)
}

/**
 * Stores the steps that the job lacks, and those that take the place of an unfollowed error.
 * @returns whether the count must restart: the steps that failed in the latest such attempt are stored now, or it is too low.
 */
export function saveSteps({ job, token }: ModelAttempt, { steps, seenCount, believesLast, withdrawn }: SavedSteps): boolean {
  const { tally } = job
  const wasPending = hasPendingSteps(tally)
  let mayHaveUsedCount = believesLast

  for (const { name, next, kind = 'unknown' } of steps) {
    const outcome = next === '' ? 'value' : next === name ? 'unfollowed' : 'error'
    const before = job.steps.get(name)?.outcome
    if (before === outcome || (before ?? 'unfollowed') !== 'unfollowed') continue

    storeStep(job, name, { token, outcome, isKept: kind === 'unknown' || kind === 'children', withdrawn })
    if (outcome !== 'unfollowed') tally?.failed.delete(name)
    mayHaveUsedCount ||= outcome === 'error'
  }
  if (tally === undefined) return false

  // A replay must take the same path, so the count never falls below one by which the handler may have chosen.
  const floor = mayHaveUsedCount ? Math.min(seenCount - tally.spared, job.options.attempts) : 0
  const isTooLow = floor > Math.max(tally.floor, job.attempts)
  tally.floor = Math.max(tally.floor, floor)
  return isTooLow || (wasPending && !hasPendingSteps(tally))
}

export function restartCount(job: ModelJob): void {
  const tally = job.tally!
  const total = tally.earlier + job.attempts
  job.attempts = Math.min(total, tally.floor)
  tally.earlier = total - job.attempts
  tally.spared = 0
}

/** Begins to count the failures of a job's steps. Nobody has noted by which count its handler went on after earlier errors. */
export function openTally(job: ModelJob): StepTally {
  const hasErrors = job.steps.values().some(({ outcome }) => outcome !== 'value')
  return tallyOf(job, hasErrors ? job.attempts : 1)
}

/** A step fails at most once in each attempt. @returns how often it has failed. */
export function countFailure({ job, token }: ModelAttempt, name: string): number {
  const tally = openTally(job)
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
