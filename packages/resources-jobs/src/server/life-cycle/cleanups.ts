// A handler stores a clean-up before the effect that it undoes. When its job fails or is cancelled, all of them become jobs at
// once, so that operators and backups see them. Each is held, as a delayed job without a date, until those before it have ended.

import { TooLargeError } from '@copycat/protocol'
import type { DatedPosition } from '@copycat/state-machine'
import { maxCleanups, type StoredCleanup } from '../../formats/cleanup-records.ts'
import { describeJob, type JobRecord, type JobSpec } from '../../formats/job-records.ts'
import { move } from './move.ts'
import type { QueueState } from '../queue-state.ts'

/** What clean-ups use of `JobTransitions`. */
interface HeldJobs {
  addHeld(spec: JobSpec, logEntry: DatedPosition): number
}

/** @throws {TooLargeError} */
export function checkRoomForCleanup({ cleanups }: QueueState, job: JobRecord, step: string): void {
  const others = cleanups.storedBy(job.id).reduce((count, other) => count + Number(other.step !== step), 0)
  if (others >= maxCleanups) throw new TooLargeError(`a job can have at most ${maxCleanups} clean-ups, so withdraw some`)
}

/** It replaces one of the same name, which the job can only have stored before a restart. */
export function storeCleanup(state: QueueState, job: JobRecord, cleanup: StoredCleanup): void {
  unstore(state, job, cleanup.step)
  state.cleanups.store(job.id, state.nextNumber(), cleanup)
}

export function withdrawCleanup(state: QueueState, job: JobRecord, step: string): void {
  if (!unstore(state, job, step)) state.executor.warn(`${describeJob(job)} has no clean-up '${step}' that it could withdraw`)
}

function unstore({ cleanups }: QueueState, { id }: JobRecord, step: string): boolean {
  const stored = cleanups.storedBy(id).find((other) => other.step === step)
  if (stored !== undefined) cleanups.unstore(id, stored.number)
  return stored !== undefined
}

/** Adds or drops the clean-ups of a job that has ended, and lets the next one start if the job is one itself. */
export function settleCleanups(state: QueueState, transitions: HeldJobs, job: JobRecord, logEntry: DatedPosition): void {
  const { cleanups } = state
  if (cleanups.isEmpty) return

  const stored = cleanups.storedBy(job.id).toArray()
  for (const { number } of stored) cleanups.unstore(job.id, number)
  if (job.state !== 'failed') cleanups.setUndone(job.id, undefined)
  if (job.state !== 'completed' && stored.length > 0) addCleanups(state, transitions, { origin: job, stored }, logEntry)

  const own = cleanups.addedAs(job.id)
  if (own === undefined) return

  cleanups.setAdded({ ...own, hasEnded: true })
  startNextCleanup(state, own.origin, logEntry)
}

function addCleanups(
  state: QueueState,
  transitions: HeldJobs,
  { origin, stored }: { origin: JobRecord; stored: readonly StoredCleanup[] },
  logEntry: DatedPosition,
): void {
  const { jobs, cleanups, executor } = state
  for (const { step, spec } of stored.toReversed()) {
    const id = transitions.addHeld({ ...spec, traceContext: origin.spec.traceContext }, logEntry)
    cleanups.setAdded({ id, origin: origin.id, step, hasEnded: false })
    executor.consumeStep()
  }

  const marks = stored.map(({ step }) => (jobs.steps.numberOf(origin, step) ?? -1) + 1)
  if (origin.state === 'failed') cleanups.setUndone(origin.id, Math.min(...marks))
  startNextCleanup(state, origin.id, logEntry)
}

/** Whether a job is a clean-up that waits for its turn. */
export function isHeldCleanup({ cleanups }: QueueState, { id, state, token }: JobRecord): boolean {
  return state === 'delayed' && token === 0 && cleanups.addedAs(id) !== undefined
}

export function startNextCleanup(state: QueueState, origin: number, logEntry: DatedPosition): void {
  const next = state.cleanups.addedFor(origin).find(({ hasEnded }) => !hasEnded)
  const job = next && state.jobs.get(next.id)
  if (job !== undefined && isHeldCleanup(state, job)) move(state, job, 'waiting', logEntry)
}
