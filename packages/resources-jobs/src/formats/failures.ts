import { countField, type FieldCodec, listField, recordField } from '@copycat/kit'
import type { SessionId } from '@copycat/utils'
import { shortText } from './fields.ts'
import { type StoredJob, jobField, stepsField } from './job-records.ts'

/** How many failed attempts a job remembers, and how many characters of each one's error. */
// Decides replicated state.
export const failureLimits = { count: 10, errorLength: 200 } as const

/** A failed attempt in the replicated state. */
export interface Failure {
  readonly attempt: number
  /** The time of day. */
  readonly startedAt: number
  readonly duration: number
  readonly session: SessionId
  /** The error's name, code and message, and from revision 3 those of its causes, on one line. */
  readonly error: string
}

export const failureField: FieldCodec<Failure> = recordField<Failure>({
  attempt: countField,
  startedAt: countField,
  duration: countField,
  session: countField,
  error: shortText(3 * failureLimits.errorLength),
})

/** A job with its last failed attempts, oldest first. */
export interface DetailedJob extends StoredJob {
  readonly failures: readonly Failure[]
}

export const detailedJobField: FieldCodec<DetailedJob> = recordField<DetailedJob>({
  job: jobField,
  steps: stepsField,
  session: countField,
  failures: listField(failureField, failureLimits.count),
})
