// What revision 4 has added to the records of parents and children. Until then, a record has none of these fields.

import { countField, type FieldCodec, type Fields, flagField, recordField } from '@copycat/kit'
import { nameField } from './fields.ts'
import { openEntry, type Optional } from './open-records.ts'
import { type Child, childFields, type Family, familyFields, type Parentage, parentageFields } from './workflow-records.ts'

/** A parent gets a result of up to this many bytes even over quota, because its child was charged for that room. */
// Decides replicated state.
export const smallResultBytes = 256

/** Which outcomes of its children a parent has been told. */
export interface Horizon {
  /** Those of the first so many children. */
  readonly sealed: number
  /** Also those from before the timeout with this number. A job's timeouts count from 1. */
  readonly timeout: number
}

export const horizonField: FieldCodec<Horizon> = recordField<Horizon>({ sealed: countField, timeout: countField })

/** The latest wait of a parent for its children, which may have ended. */
export interface LastWait {
  readonly step: string
  /** The time of day at which it began. 0: unknown. */
  readonly since: number
  /** How many steps the parent had before it. */
  readonly position: number
  /** What the earlier waits have told. */
  readonly before: Horizon
  /** The time of day at which it times out. 0: never, or the parent has to ask again. */
  readonly deadline: number
  /** The attempt that has last asked. */
  readonly token: number
  /** Whether a later step has failed, perhaps after some of its work, or a later wait has begun. */
  readonly isClosed: boolean
  /** Whether the parent has since failed, and was retried. */
  readonly isParentRetried: boolean
  /** Whether a child may have been retried without the parent's copy showing it. */
  readonly isStale: boolean
}

export interface FamilyAdditions {
  /** How many of the parent's waits have timed out. */
  readonly timeouts: number
  /** The `timeout` of the parent's horizon. */
  readonly toldTimeout: number
  readonly lastWait: LastWait
}

export const familyAdditions: Fields<FamilyAdditions> = {
  timeouts: countField,
  toldTimeout: countField,
  lastWait: recordField<LastWait>({
    step: nameField,
    since: countField,
    position: countField,
    before: horizonField,
    deadline: countField,
    token: countField,
    isClosed: flagField,
    isParentRetried: flagField,
    isStale: flagField,
  }),
}

export interface ParentageAdditions {
  /** The child has its group only because its parent has it. */
  readonly inheritsGroup: boolean
  /** The child has failed, and a parent that is gone has gone on without it. */
  readonly isWrittenOff: boolean
}

export const parentageAdditions: Fields<ParentageAdditions> = { inheritsGroup: flagField, isWrittenOff: flagField }

export type StoredFamily = Family & Optional<FamilyAdditions>
export type StoredParentage = Parentage & Optional<ParentageAdditions>
/** `timeouts`: how many waits of its parent had timed out when it ended. */
export type StoredChild = Child & Optional<{ timeouts: number }>

export const storedFamilyField: FieldCodec<StoredFamily> = openEntry(familyFields, familyAdditions)
export const storedParentageField: FieldCodec<StoredParentage> = openEntry(parentageFields, parentageAdditions)
export const storedChildField: FieldCodec<StoredChild> = openEntry(childFields, { timeouts: countField })

export function horizonOf({ sealed, toldTimeout = 0 }: StoredFamily): Horizon {
  return { sealed, timeout: toldTimeout }
}

export function endedBefore(timeout: number, { state, timeouts = 0 }: StoredChild): boolean {
  return state !== 'unfinished' && timeouts < timeout
}

export function isWithin({ sealed, timeout }: Horizon, index: number, child: StoredChild): boolean {
  return index < sealed || endedBefore(timeout, child)
}
