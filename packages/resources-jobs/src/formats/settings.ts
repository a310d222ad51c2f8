import { countField, type FieldCodec, type Fields, flagField, optionalField, rangeField, recordField } from '@copycat/kit'
import type { JobRateLimit } from '../job-types.ts'
import { hasQueueRule, type QueueRule } from '../revisions.ts'
import { limits, unlimited } from './fields.ts'
import { type AddedFields, codecsOf, type OpenInput, openInput, openResult, type Optional } from './open-records.ts'

/** The settings that a queue has at all revisions. The value {@link unlimited} means no limit. */
export interface FirstSettings {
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

/** The settings that later revisions have added. Each is stored only once it is set, so that old states keep their hashes. */
interface AddedSettings {
  readonly fairGroups: boolean
}

const addedFields: AddedFields<AddedSettings> = {
  fairGroups: { field: flagField, rule: 'fairGroups' },
}

/** What applies until a setting is set. So each default must be what a queue did before it had the setting. */
export const addedDefaults: AddedSettings = Object.freeze({
  fairGroups: false,
})

export type AllSettings = FirstSettings & Optional<AddedSettings>

/** The settings as they are stored. `fairGroups` has its own part of a snapshot, in the `ReadyQueue`. */
export type Settings = Omit<AllSettings, 'fairGroups'>

/** Settings that are undefined stay as they are. */
export type SettingsChange = Optional<AllSettings>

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

const fields: Fields<FirstSettings> = {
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

export const firstSettingsField: FieldCodec<FirstSettings> = recordField(fields)

export const firstSettingsChangeField: FieldCodec<Optional<FirstSettings>> = recordField(
  Object.fromEntries(Object.entries<FieldCodec<unknown>>(fields).map(([name, field]) => [name, optionalField(field)])) as Fields<
    Optional<FirstSettings>
  >,
)

export const settingsView: FieldCodec<AllSettings> = openResult(firstSettingsField, codecsOf(addedFields))
export const settingsChangeInput: OpenInput<SettingsChange> = openInput(firstSettingsChangeField, addedFields)

/** Leaves out the settings that `revision` lacks, if they have their defaults, which apply there anyway. */
export function withoutEarlyDefaults(change: SettingsChange, revision: number): SettingsChange {
  const early = settingsChangeInput.earlyFields(change, revision).map(({ name }) => name as keyof AddedSettings)
  const unneeded = early.filter((name) => change[name] === addedDefaults[name])
  return { ...change, ...Object.fromEntries(unneeded.map((name) => [name, undefined])) }
}
