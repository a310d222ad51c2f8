import { type CommandType, defineCommand, noResult, rangeField } from '@copycat/kit'
import { type DetailedJob, detailedJobField } from './failures.ts'
import { limits, nameField } from './fields.ts'

const ttlField = rangeField(0, limits.duration)

/** A job from a backup. If it has ended, it keeps its key for `keyTtl` more milliseconds. */
export interface RestoredJob {
  readonly stored: DetailedJob
  readonly keyTtl: number
}

/** Adds a job in the state that it had, under a new id. */
export const RestoreJob: CommandType<RestoredJob> = defineCommand(
  'restoreJob',
  { stored: detailedJobField, keyTtl: ttlField },
  noResult,
  { since: 2 },
)

/** Reserves the key of a job that the retention had removed, unless the key is in use. */
export const RestoreKey: CommandType<{ key: string; keyTtl: number }> = defineCommand(
  'restoreKey',
  { key: nameField, keyTtl: ttlField },
  noResult,
  { since: 2 },
)
