import { countField, type FieldCodec, type Fields, flagField, optionalField, rangeField, recordField } from '@copycat/kit'
import type { JobRateLimit } from '../job-types.ts'
import { hasQueueRule, type QueueRule } from '../revisions.ts'
import { limits, unlimited } from './fields.ts'

/** The settings of a queue as they are stored. The value {@link unlimited} means no limit. */
export interface Settings {
  readonly isPaused: boolean
  readonly globalConcurrency: number
  readonly groupConcurrency: number
  readonly orderedGroups: boolean
  readonly rateLimit: JobRateLimit
  readonly groupRateLimit: JobRateLimit
  readonly completedCount: number
  readonly completedAge: number
  readonly failedCount: number
  readonly failedAge: number
}

/** Settings that are undefined stay as they are. */
export type SettingsChange = { readonly [Name in keyof Settings]?: Settings[Name] | undefined }

// Decides replicated state.
export const noRateLimit: JobRateLimit = Object.freeze({ max: unlimited, duration: 1 })

/** The defaults at revision 1. {@link convertSettings} makes those of later revisions. */
// Decides replicated state.
export const firstSettings: Settings = Object.freeze({
  isPaused: false,
  globalConcurrency: unlimited,
  groupConcurrency: unlimited,
  orderedGroups: false,
  rateLimit: noRateLimit,
  groupRateLimit: noRateLimit,
  completedCount: 1_000,
  completedAge: unlimited,
  failedCount: unlimited,
  failedAge: 30 * 86_400_000,
})

/** Makes of the settings at one revision those of a later one. Each conversion runs only at the revision that brings its rule. */
export function convertSettings(settings: Settings, from: number, to: number): Settings {
  const gains = (rule: QueueRule): boolean => hasQueueRule(to, rule) && !hasQueueRule(from, rule)

  // Stored settings don't say who chose their 30 days, so those count as the default.
  const hasDefaultAge = settings.failedAge === firstSettings.failedAge
  return gains('failedJobsStay') && hasDefaultAge ? { ...settings, failedAge: unlimited } : settings
}

// Decides replicated state.
const positiveField = rangeField(1, unlimited)
// Decides replicated state.
const rateLimitField = recordField<JobRateLimit>({ max: positiveField, duration: rangeField(1, limits.duration) })

const fields: Fields<Settings> = {
  isPaused: flagField,
  globalConcurrency: positiveField,
  groupConcurrency: positiveField,
  orderedGroups: flagField,
  rateLimit: rateLimitField,
  groupRateLimit: rateLimitField,
  completedCount: countField,
  completedAge: countField,
  failedCount: countField,
  failedAge: countField,
}

export const settingsField: FieldCodec<Settings> = recordField(fields)

export const settingsChangeField: FieldCodec<SettingsChange> = recordField(
  Object.fromEntries(
    Object.entries<FieldCodec<unknown>>(fields).map(([name, field]) => [name, optionalField(field)]),
  ) as Fields<SettingsChange>,
)
