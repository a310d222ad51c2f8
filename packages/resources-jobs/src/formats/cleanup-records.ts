import { countField, type FieldCodec, flagField, recordField } from '@copycat/kit'
import { nameField } from './fields.ts'
import { type JobSpec, specField } from './job-records.ts'

/** How many clean-ups a job can have stored at a time. One command adds them all, as it does the jobs of an `addBulk`. */
// Decides replicated state.
export const maxCleanups = 1_000

/** A job that the queue adds if the one that has stored it, its *origin*, fails or is cancelled. */
export interface StoredCleanup {
  readonly step: string
  readonly spec: JobSpec
}

export const storedCleanupField: FieldCodec<StoredCleanup> = recordField<StoredCleanup>({ step: nameField, spec: specField })

/** A clean-up that is a job now. */
export interface AddedCleanup {
  /** Those of one origin run in the order of their ids, which a restore keeps. */
  readonly id: number
  readonly origin: number
  readonly step: string
  /** The origin's deduplication key, whose next job waits for this one. `''`: none. */
  readonly key: string
  /** Whether the next one may start. A retry doesn't change that. */
  readonly hasEnded: boolean
}

export const addedCleanupField: FieldCodec<AddedCleanup> = recordField<AddedCleanup>({
  id: countField,
  origin: countField,
  step: nameField,
  key: nameField,
  hasEnded: flagField,
})
