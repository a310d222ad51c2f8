import {
  choiceField,
  type CommandType,
  countField,
  defineCommand,
  defineQuery,
  type FieldCodec,
  flagField,
  listField,
  noResult,
  optionalField,
  type QueryType,
  rangeField,
  recordField,
} from '@copycat/kit'
import type { JobState } from '../job-types.ts'
import { limits, nameField } from './fields.ts'
import { countsField, type PlainCounts, stateCountFields } from './operations.ts'

/** What is special about one group. A limit of 0 means that the queue's applies. */
export interface GroupSettings {
  readonly isPaused: boolean
  readonly concurrency: number
  readonly rateLimit: { readonly max: number; readonly duration: number }
}

export const noGroupSettings: GroupSettings = Object.freeze({
  isPaused: false,
  concurrency: 0,
  rateLimit: { max: 0, duration: 1 },
})

const rateLimitField = recordField<GroupSettings['rateLimit']>({ max: countField, duration: rangeField(1, limits.duration) })

export const groupSettingsField: FieldCodec<GroupSettings> = recordField<GroupSettings>({
  isPaused: flagField,
  concurrency: countField,
  rateLimit: rateLimitField,
})

/** Settings that are undefined stay as they are. */
export type GroupChange = { readonly group: string } & {
  readonly [Name in keyof GroupSettings]?: GroupSettings[Name] | undefined
}

/** Allowed over quota, because resuming a group frees memory. The handler then refuses a group that the queue doesn't know. */
export const ConfigureGroup: CommandType<GroupChange> = defineCommand(
  'configureGroup',
  recordField<GroupChange>({
    group: nameField,
    isPaused: optionalField(flagField),
    concurrency: optionalField(countField),
    rateLimit: optionalField(rateLimitField),
  }),
  noResult,
  { audited: true, allowedOverQuota: true, since: 2 },
)

export const CountGroup: QueryType<string, PlainCounts> = defineQuery('groupCounts', nameField, countsField, { since: 2 })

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

const groupField = recordField<StoredGroup>({
  name: nameField,
  ...stateCountFields,
  oldestAge: countField,
  oldestWaitingAge: countField,
  settings: groupSettingsField,
})

const groupsField = recordField<StoredGroups>({ groups: listField(groupField, limits.jobs), hasMore: flagField })

export const ListGroups: QueryType<{ after: string; limit: number }, StoredGroups> = defineQuery(
  'groups',
  { after: nameField, limit: rangeField(1, limits.jobs) },
  groupsField,
  { since: 2 },
)

export const groupKinds = ['failing', 'behind', 'paused'] as const

/** The groups that may need attention. `after` applies only to the paused ones, which are in the order of their names. */
export const FindGroups: QueryType<{ kind: (typeof groupKinds)[number]; after: string; limit: number }, StoredGroups> =
  defineQuery('findGroups', { kind: choiceField(groupKinds), after: nameField, limit: rangeField(1, limits.jobs) }, groupsField, {
    since: 3,
  })
