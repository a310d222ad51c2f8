import {
  type CommandType,
  countField,
  defineCommand,
  type FieldCodec,
  flagField,
  noResult,
  optionalField,
  rangeField,
  recordField,
} from '@copycat/kit'
import type { JobState } from '../job-types.ts'
import { limits, nameField } from './fields.ts'
import { type AddedFields, codecsOf, type OpenInput, openInput, openResult, openValue, type Optional } from './open-records.ts'

/** The settings that a group has since revision 2. A limit of 0 means that the queue's applies. */
interface FirstGroupSettings {
  readonly isPaused: boolean
  readonly concurrency: number
  readonly rateLimit: { readonly max: number; readonly duration: number }
}

/** The settings that later revisions have added. There are none so far. */
type AddedGroupSettings = object

/** What is special about one group. */
export type GroupSettings = FirstGroupSettings & Optional<AddedGroupSettings>

export const noGroupSettings: GroupSettings = Object.freeze({
  isPaused: false,
  concurrency: 0,
  rateLimit: { max: 0, duration: 1 },
})

const rateLimitField = recordField<GroupSettings['rateLimit']>({ max: countField, duration: rangeField(1, limits.duration) })

export const firstGroupSettingsField: FieldCodec<FirstGroupSettings> = recordField<FirstGroupSettings>({
  isPaused: flagField,
  concurrency: countField,
  rateLimit: rateLimitField,
})

const addedFields: AddedFields<AddedGroupSettings> = {}
const addedCodecs = codecsOf<AddedGroupSettings>(addedFields)

export const groupSettingsField: FieldCodec<GroupSettings> = openValue<FirstGroupSettings, AddedGroupSettings>(
  firstGroupSettingsField,
  addedCodecs,
)
export const groupSettingsView: FieldCodec<GroupSettings> = openResult<FirstGroupSettings, AddedGroupSettings>(
  firstGroupSettingsField,
  addedCodecs,
)

export type FirstGroupChange = { readonly group: string } & Optional<FirstGroupSettings>

/** Settings that are undefined stay as they are. */
export type GroupChange = FirstGroupChange & Optional<AddedGroupSettings>

export const firstGroupChangeField: FieldCodec<FirstGroupChange> = recordField<FirstGroupChange>({
  group: nameField,
  isPaused: optionalField(flagField),
  concurrency: optionalField(countField),
  rateLimit: optionalField(rateLimitField),
})

export const groupChangeInput: OpenInput<GroupChange> = openInput<FirstGroupChange, AddedGroupSettings>(
  firstGroupChangeField,
  addedFields,
)

/** Allowed over quota, because resuming a group frees memory. The handler then refuses a group that the queue doesn't know. */
export const ChangeGroup: CommandType<GroupChange> = defineCommand('changeGroup', groupChangeInput, noResult, {
  audited: 'configureGroup',
  allowedOverQuota: true,
  since: 4,
})

/** A group as queries return it. */
export interface StoredGroup extends Readonly<Record<JobState, number>> {
  readonly name: string
  readonly oldestAge: number
  readonly oldestWaitingAge: number
  readonly settings: GroupSettings
}

/** Groups in the order of their names, and whether there are more. */
export interface StoredGroups {
  readonly groups: readonly StoredGroup[]
  readonly hasMore: boolean
}

/** The groups that may need attention. */
export const groupKinds = ['failing', 'behind', 'paused'] as const
