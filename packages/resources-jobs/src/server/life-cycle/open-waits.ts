// A wait for children is *open* until the parent stores or fails a later step, or begins another wait. Until then it can be
// repeated, so a failed child can still be mended. Afterwards the parent has *acted on* the outcomes, and every replay must get
// the same ones.

import { opaqueBytes } from '@copycat/kit'
import { Serializer } from '@copycat/serializer'
import { type Horizon, horizonOf, isWithin, type LastWait } from '../../formats/family-records.ts'
import type { JobRecord, Step } from '../../formats/job-records.ts'
import { childEnds } from '../../formats/workflow-records.ts'
import type { QueueState } from '../queue-state.ts'
import { allChildren } from '../links/families.ts'

/** How many failed ancestors of a job are asked whether their own parents have gone on without them. */
// Decides replicated state.
const maxFailedAncestors = 100

/** A step with a longer value doesn't hold the counts of a wait. */
// Decides replicated state.
const maxCountsBytes = 128

const serializer = /* @__PURE__ */ new Serializer()

/** The parent's latest wait for children, unless it has acted on it. */
export function openWaitOf(state: QueueState, parent: JobRecord): LastWait | undefined {
  const wait = unfollowedWaitOf(state, parent)

  // An interrupted attempt may have been in the middle of the next step.
  return wait !== undefined && parent.interruptions > 0 && state.jobs.steps.countOf(parent) > wait.position ? undefined : wait
}

/** The parent's latest wait for children, unless it is closed or a later step is stored. */
function unfollowedWaitOf(state: QueueState, parent: JobRecord): LastWait | undefined {
  const { jobs, families } = state
  const family = families.of(parent.id)
  if (family.isReleased || !state.has('mendedChildren')) return undefined

  const wait = family.lastWait ?? unrecordedWaitOf(state, parent, family.sealed)
  if (wait === undefined || wait.isClosed || state.cleanups.undoneOf(parent.id) !== undefined) return undefined

  return jobs.steps.countOf(parent) > wait.position + 1 ? undefined : wait
}

/** Called when a step of a job has failed, or when it begins a wait for a message. */
export function closeOpenWait(state: QueueState, job: JobRecord): void {
  const wait = state.families.has(job.id) ? unfollowedWaitOf(state, job) : undefined
  const isOver = wait !== undefined && state.jobs.steps.countOf(job) > wait.position
  if (isOver) state.families.update(job.id, { lastWait: { ...wait, isClosed: true } })
}

/** Whether a bulk retry skips this failed job, because its parent, or that of a failed ancestor, has gone on without it. */
export function isWrittenOff(state: QueueState, id: number): boolean {
  const { jobs, families } = state
  if (!state.has('mendedChildren')) return false

  let child = id
  for (let level = 0; level <= maxFailedAncestors; level++) {
    if (families.isWrittenOff(child)) return true

    const link = families.linkOf(child)
    const parent = link && jobs.get(link.parent)
    if (link === undefined || parent === undefined) return false
    if (parent.stop === 'cancel' || isWithin(actedOnBy(state, parent), link.index, link.child)) return true
    if (parent.state !== 'failed') return false

    child = parent.id
  }
  return false
}

/** The children whose failures a job leaves written off when it is removed. Undefined: none. */
export function writtenOffBy(state: QueueState, job: JobRecord): Horizon | undefined {
  if (job.state !== 'failed' || !state.families.has(job.id) || !state.has('mendedChildren')) return undefined

  return isWrittenOff(state, job.id) ? allChildren : actedOnBy(state, job)
}

/** Includes what the parent is acting on: the attempt that has just learnt of a failure may be in the middle of a rollback. */
function actedOnBy(state: QueueState, parent: JobRecord): Horizon {
  if (state.cleanups.undoneOf(parent.id) !== undefined) return allChildren

  const wait = openWaitOf(state, parent)
  const isActing = parent.state === 'active' && parent.token === wait?.token && !wait.isParentRetried
  return wait === undefined || isActing ? horizonOf(state.families.of(parent.id)) : wait.before
}

/** A wait that ended before revision 4 has left nothing but its step, whose value is the counts. Finds it if it is the last. */
function unrecordedWaitOf({ jobs, waits }: QueueState, parent: JobRecord, sealed: number): LastWait | undefined {
  const last = sealed === 0 ? undefined : jobs.steps.lastOf(parent)
  if (last === undefined || totalIn(last) !== sealed) return undefined

  const earlier = jobs.steps.of(parent).slice(0, -1)
  const before = { sealed: Math.max(0, ...earlier.map(totalIn)), timeout: 0 }
  // Until revision 4, a parent didn't learn that a child was retried after the wait.
  const unknown = { since: 0, deadline: 0, token: 0 }
  return {
    step: last.name,
    position: earlier.length,
    before,
    ...unknown,
    isClosed: waits.get(parent.id) !== undefined,
    isParentRetried: false,
    isStale: true,
  }
}

/** How many children a step counts, if it is that of a wait. Otherwise 0. */
function totalIn({ value, next }: Step): number {
  if (next !== '' || value.length > maxCountsBytes || !value.includes('duplicate')) return 0

  try {
    const counts = serializer.readObject<Record<string, unknown>>(opaqueBytes(value))
    const isCounts = ['total', ...childEnds].every((name) => Number.isSafeInteger(counts[name]))
    return isCounts ? (counts['total'] as number) : 0
  } catch {
    return 0
  }
}
