// A handler stores a clean-up before the effect that it undoes. When its job fails or is cancelled, all of them become jobs at
// once, so that operators and backups see them. Each is held, as a delayed job without a date, until those before it have ended.
// The next job with the key of their origin is blocked until they all have, so that they can't undo its work. `awaitsCleanups`
// has the exceptions.

import { TooLargeError } from '@copycat/protocol'
import type { DatedPosition } from '@copycat/state-machine'
import { type AddedCleanup, maxCleanups, type StoredCleanup } from '../../formats/cleanup-records.ts'
import { describeJob, type JobRecord, type JobSpec } from '../../formats/job-records.ts'
import { move } from './move.ts'
import { phaseOf } from './phases.ts'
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
  const stored = cleanups.storedBy(job.id).toArray()
  for (const { number } of stored) cleanups.unstore(job.id, number)
  if (job.state !== 'failed') cleanups.setUndone(job.id, undefined)
  if (job.state !== 'completed' && stored.length > 0) addCleanups(state, transitions, { origin: job, stored }, logEntry)

  const own = cleanups.addedAs(job.id)
  if (own !== undefined) endCleanup(state, own, logEntry)
}

/** Lets the next clean-up start, or after the last one, the next job with the key. */
export function endCleanup(state: QueueState, cleanup: AddedCleanup, logEntry: DatedPosition): void {
  setCleanup(state, { ...cleanup, hasEnded: true })
  startNextCleanup(state, cleanup.origin, logEntry)
}

/** Stores a clean-up that is a job, and blocks or unblocks the job that has its origin's key. */
export function setCleanup(state: QueueState, cleanup: AddedCleanup): void {
  const { keys, cleanups } = state
  const { id, key, hasEnded } = cleanup
  cleanups.setAdded(cleanup)
  if (key !== '') changeBlocking(state, [keys.ownerOf(key)], () => keys.setCleanup(key, id, !hasEnded))
}

/** For each clean-up that blocks a key, the id of the job that has this key now, or 0. */
export function successorsOfCleanups({ keys, cleanups }: QueueState): IteratorObject<number, undefined> {
  return keys.blockingCleanups().map((id) => keys.ownerOf(cleanups.addedAs(id)!.key))
}

/** Makes a change that may decide whether these jobs await clean-ups, and takes them into or out of the line. */
export function changeBlocking(state: QueueState, ids: Iterable<number>, change: () => void): void {
  const { jobs, ready } = state
  const affected = [...new Set(ids)].flatMap((id) => jobs.get(id) ?? [])
  const isInLine = (job: JobRecord): boolean => phaseOf(state, job) === 'waiting'
  const wasInLine = affected.map(isInLine)
  change()

  for (const [index, job] of affected.entries()) {
    if (isInLine(job) === wasInLine[index]) continue

    if (wasInLine[index]) ready.remove(job)
    else ready.add(job)
  }
}

function addCleanups(
  state: QueueState,
  transitions: HeldJobs,
  { origin, stored }: { origin: JobRecord; stored: readonly StoredCleanup[] },
  logEntry: DatedPosition,
): void {
  const { jobs, cleanups, executor } = state
  // A clean-up has no key, but its own clean-ups are part of its work.
  const outer = cleanups.addedAs(origin.id)
  const key = outer?.hasEnded === false ? outer.key : origin.spec.key

  for (const { step, spec } of stored.toReversed()) {
    const id = transitions.addHeld({ ...spec, traceContext: origin.spec.traceContext }, logEntry)
    setCleanup(state, { id, origin: origin.id, step, key, hasEnded: false })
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
