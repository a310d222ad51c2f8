import {
  choiceField,
  type CommandType,
  countField,
  defineCommand,
  defineQuery,
  type FieldCodec,
  flagField,
  listField,
  noField,
  noResult,
  optionalField,
  type QueryType,
  rangeField,
  recordField,
} from '@copycat/kit'
import { type DetailedJob, detailedJobField } from '../failures.ts'
import { limits, nameField, unlimited } from '../fields.ts'
import {
  type FirstGroupChange,
  firstGroupChangeField,
  firstGroupSettingsField,
  groupKinds,
  type StoredGroup,
  type StoredGroups,
} from '../group-operations.ts'
import { jobField, stateField, stepsField, type StoredJob } from '../job-records.ts'
import type { Optional } from '../open-records.ts'
import {
  type JobSelector,
  type PlainCounts,
  plainCountFields,
  type QueueCounts,
  selectorField,
  stateCountFields,
} from '../operations.ts'
import { scheduleSpecField, scheduleStateField, type StoredSchedule } from '../schedule-operations.ts'
import { type FoundJobs, type PageRequest, searchFields, type SearchRequest } from '../selection-operations.ts'
import { type FirstSettings, firstSettingsChangeField, firstSettingsField } from '../settings.ts'
import { childCountsField, type LinkedJob, waitField } from '../workflow-records.ts'

// This folder is frozen. Before revision 4, each new field needed a clone of its operation, and these are the clones.
// Old logs have the commands, so they stay for good. The queries serve clusters that haven't switched to revision 4, which can
// be at any earlier revision, and clients of 0.13.0, which also use them after the switch.

const configures = { audited: true, allowedOverQuota: true } as const

// Revision 1

export const Configure: CommandType<Optional<FirstSettings>> = defineCommand(
  'configure',
  firstSettingsChangeField,
  noResult,
  configures,
)

export const ReadSettings: QueryType<void, FirstSettings> = defineQuery('settings', noField, firstSettingsField)

const storedJobField = recordField<StoredJob>({ job: jobField, steps: stepsField, session: countField })

export const GetJob: QueryType<JobSelector, StoredJob | undefined> = defineQuery(
  'get',
  selectorField,
  optionalField(storedJobField),
)

/** Jobs of one state, and whether there are more. */
interface StoredPage {
  readonly jobs: readonly StoredJob[]
  readonly hasMore: boolean
  readonly timeOfDay: number
}

export const ListJobs: QueryType<PageRequest, StoredPage> = defineQuery(
  'list',
  {
    state: stateField,
    after: rangeField(0, unlimited - 1),
    limit: rangeField(1, limits.jobs),
    reverse: flagField,
    isBrief: flagField,
  },
  recordField<StoredPage>({ jobs: listField(storedJobField, limits.jobs), hasMore: flagField, timeOfDay: countField }),
)

const countsField = recordField(plainCountFields)

export const CountJobs: QueryType<void, PlainCounts> = defineQuery('counts', noField, countsField)

export const ListSchedules: QueryType<string, readonly StoredSchedule[]> = defineQuery(
  'schedules',
  nameField,
  listField(recordField<StoredSchedule>({ spec: scheduleSpecField, state: scheduleStateField }), limits.jobs),
)

// Revision 2

export const ConfigureGroup: CommandType<FirstGroupChange> = defineCommand('configureGroup', firstGroupChangeField, noResult, {
  ...configures,
  since: 2,
})

export const ReadJob: QueryType<JobSelector, DetailedJob | undefined> = defineQuery(
  'job',
  selectorField,
  optionalField(detailedJobField),
  { since: 2 },
)

export const FindJobs: QueryType<SearchRequest, FoundJobs> = defineQuery(
  'find',
  searchFields,
  recordField<FoundJobs>({ jobs: listField(detailedJobField, limits.jobs), next: countField }),
  { since: 2 },
)

export const CountGroup: QueryType<string, PlainCounts> = defineQuery('groupCounts', nameField, countsField, { since: 2 })

const groupField = recordField<StoredGroup>({
  name: nameField,
  ...stateCountFields,
  oldestAge: countField,
  oldestWaitingAge: countField,
  settings: firstGroupSettingsField,
})

const groupsField = recordField<StoredGroups>({ groups: listField(groupField, limits.jobs), hasMore: flagField })

export const ListGroups: QueryType<{ after: string; limit: number }, StoredGroups> = defineQuery(
  'groups',
  { after: nameField, limit: rangeField(1, limits.jobs) },
  groupsField,
  { since: 2 },
)

// Revision 3

export const ConfigureWithTurns: CommandType<{ change: Optional<FirstSettings>; fairGroups: boolean }> = defineCommand(
  'configureWithTurns',
  { change: firstSettingsChangeField, fairGroups: flagField },
  noResult,
  { ...configures, since: 3 },
)

export const ReadSettingsWithTurns: QueryType<void, { settings: FirstSettings; fairGroups: boolean }> = defineQuery(
  'settingsWithTurns',
  noField,
  recordField<{ settings: FirstSettings; fairGroups: boolean }>({ settings: firstSettingsField, fairGroups: flagField }),
  { since: 3 },
)

const linksField = recordField<Pick<LinkedJob, 'wait' | 'parent' | 'children' | 'unread'>>({
  wait: optionalField(waitField),
  parent: countField,
  children: optionalField(childCountsField),
  unread: countField,
})

const linkedJobField: FieldCodec<LinkedJob> = {
  write(out, job) {
    detailedJobField.write(out, job)
    linksField.write(out, job)
  },
  read: (input) => ({ ...detailedJobField.read(input), ...linksField.read(input) }),
}

export const ReadLinkedJob: QueryType<JobSelector, LinkedJob | undefined> = defineQuery(
  'linkedJob',
  selectorField,
  optionalField(linkedJobField),
  { since: 3 },
)

export const FindLinkedJobs: QueryType<SearchRequest, FoundJobs<LinkedJob>> = defineQuery(
  'findLinked',
  searchFields,
  recordField<FoundJobs<LinkedJob>>({ jobs: listField(linkedJobField, limits.jobs), next: countField }),
  { since: 3 },
)

export const CountWithWaits: QueryType<string, QueueCounts> = defineQuery(
  'countsWithWaits',
  nameField,
  recordField<QueueCounts>({
    ...plainCountFields,
    awaitingMessage: countField,
    awaitingChildren: countField,
    oldestAwaitingAge: countField,
  }),
  { since: 3 },
)

export const FindGroups: QueryType<{ kind: (typeof groupKinds)[number]; after: string; limit: number }, StoredGroups> =
  defineQuery('findGroups', { kind: choiceField(groupKinds), after: nameField, limit: rangeField(1, limits.jobs) }, groupsField, {
    since: 3,
  })
