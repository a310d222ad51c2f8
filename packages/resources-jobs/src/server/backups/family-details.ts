import type { JobRecord } from '../../formats/job-records.ts'
import type { Optional } from '../../formats/open-records.ts'
import type { AddedLinks } from '../../formats/restore-operations.ts'
import type { QueueState } from '../queue-state.ts'

/** What a job's links to its parent and its children have gained with revision 4. */
export function* familyDetailsOf(
  { families }: QueueState,
  { id, state }: JobRecord,
): Generator<Optional<AddedLinks>, void, undefined> {
  const { inheritsGroup = false } = families.parentageOf(id) ?? {}
  const isWrittenOff = state !== 'completed' && state !== 'cancelled' && families.isWrittenOff(id)
  if (inheritsGroup || isWrittenOff) yield { parentage: { inheritsGroup, isWrittenOff } }

  const { isReleased, timeouts, toldTimeout, lastWait } = families.of(id)
  if (isReleased || lastWait === undefined) return

  // A backup has no sweeps, so one that is under way must begin again.
  yield { family: { timeouts, toldTimeout, lastWait: { ...lastWait, isStale: lastWait.isStale || families.isMending(id) } } }
  for (const { index, child } of families.childrenOf(id))
    if (child.timeouts !== undefined) yield { childEnd: { index, timeouts: child.timeouts } }
}

export function restoreFamilyDetail(
  { families }: QueueState,
  id: number,
  { family, parentage, childEnd }: Optional<AddedLinks>,
): void {
  if (family !== undefined) families.update(id, family)
  if (parentage !== undefined) families.updateParentage(id, parentage)
  if (childEnd !== undefined) families.updateChild({ parent: id, index: childEnd.index }, { timeouts: childEnd.timeouts })
}
