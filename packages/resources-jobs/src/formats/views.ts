import {
  choiceField,
  countField,
  defineQuery,
  type FieldCodec,
  flagField,
  listField,
  optionalField,
  type QueryType,
  rangeField,
  recordField,
} from '@copycat/kit'
import type { JobCounts } from '../job-types.ts'
import { failureField } from './failures.ts'
import { limits, nameField, unlimited } from './fields.ts'
import { groupKinds, groupSettingsView, type StoredGroup, type StoredGroups } from './group-operations.ts'
import { jobField } from './job-records.ts'
import { type OpenInput, openInput, openResult } from './open-records.ts'
import { type JobSelector, plainCountFields, type QueueCounts, selectorField, stateCountFields } from './operations.ts'
import { scheduleSpecField, scheduleStateField, type StoredSchedule } from './schedule-operations.ts'
import {
  type FoundJobs,
  jobKinds,
  type JobRequest,
  type ListFilters,
  type ListRequest,
  searchFields,
  type SearchRequest,
  type StepWindow,
} from './selection-operations.ts'
import { type AllSettings, settingsView } from './settings.ts'
import { notedStepsField } from './step-records.ts'
import { childCountsField, type LinkedJob, storyField, waitField } from './workflow-records.ts'

// The queries that show a queue to applications and operators. Their requests and results are open records, so a new filter or
// detail is a field in the second argument of `openInput` or `openResult`, and never a new query.

/** A query whose request can gain fields. */
export type View<Request, Result> = QueryType<Request, Result> & { readonly request: OpenInput<Request> }

function defineView<Request, Result>(
  name: string,
  request: OpenInput<Request>,
  result: FieldCodec<Result>,
): View<Request, Result> {
  return Object.assign(defineQuery(name, request, result, { since: 4 }), { request })
}

// The lists have no limit of their own here, so that a revision can raise the queue's.
const jobView = openResult(
  recordField<Omit<LinkedJob, 'attempts' | 'isWrittenOff' | 'story' | 'firstStep' | 'isLeftBehind' | 'isFailedStepEarlier'>>({
    job: jobField,
    steps: notedStepsField,
    session: countField,
    failures: listField(openResult(failureField), unlimited),
    wait: optionalField(openResult(waitField)),
    parent: countField,
    children: optionalField(openResult(childCountsField)),
    unread: countField,
  }),
  {
    attempts: recordField<NonNullable<LinkedJob['attempts']>>({ total: countField, counted: countField }),
    isWrittenOff: flagField,
    story: openResult(storyField, { messageTimes: listField(countField, unlimited) }),
    firstStep: countField,
    isLeftBehind: flagField,
    isFailedStepEarlier: flagField,
  },
)

const windowField = recordField<StepWindow>({ before: countField, limit: rangeField(1, limits.steps) })

export const ViewJob: View<JobRequest, LinkedJob | undefined> = defineView(
  'viewJob',
  openInput<JobSelector, { steps: StepWindow }>(selectorField, { steps: { field: windowField, rule: 'listsById' } }),
  optionalField(jobView),
)

/** A page of jobs, and the cluster's time of day. */
export interface JobsView extends FoundJobs<LinkedJob> {
  readonly timeOfDay: number
  /** True if a bulk change may skip some jobs, because the queue has children or clean-ups. */
  readonly hasChildren?: boolean | undefined
}

export const ViewJobs: View<ListRequest, JobsView> = defineView(
  'viewJobs',
  openInput<SearchRequest, ListFilters>(recordField(searchFields), {
    hasAnyState: { field: flagField, rule: 'listsById' },
    parent: { field: countField, rule: 'listsById' },
    only: { field: choiceField(jobKinds), rule: 'listsById' },
    steps: { field: windowField, rule: 'listsById' },
  }),
  openResult(
    recordField<Omit<JobsView, 'hasChildren'>>({
      jobs: listField(jobView, limits.jobs),
      next: countField,
      timeOfDay: countField,
    }),
    { hasChildren: flagField },
  ),
)

/** The counts of a group, or for `''` of the queue. */
export const ViewCounts: View<{ group: string }, JobCounts> = defineView(
  'viewCounts',
  openInput(recordField<{ group: string }>({ group: nameField })),
  openResult(
    recordField<QueueCounts>({
      ...plainCountFields,
      awaitingMessage: countField,
      awaitingChildren: countField,
      oldestAwaitingAge: countField,
    }),
    { droppedMessages: countField },
  ),
)

/** Selects a page of groups. `after` applies only to all groups and to the paused ones, which are ordered by name. */
export interface GroupRequest {
  readonly only: (typeof groupKinds)[number] | undefined
  readonly after: string
  readonly limit: number
}

const groupView = openResult(
  recordField<StoredGroup>({
    name: nameField,
    ...stateCountFields,
    oldestAge: countField,
    oldestWaitingAge: countField,
    settings: groupSettingsView,
  }),
)

export const ViewGroups: View<GroupRequest, StoredGroups> = defineView(
  'viewGroups',
  openInput(
    recordField<GroupRequest>({
      only: optionalField(choiceField(groupKinds)),
      after: nameField,
      limit: rangeField(1, limits.jobs),
    }),
  ),
  openResult(recordField<StoredGroups>({ groups: listField(groupView, limits.jobs), hasMore: flagField })),
)

export const ViewSettings: View<object, AllSettings> = defineView('viewSettings', openInput(recordField({})), settingsView)

const scheduleView = openResult(recordField<StoredSchedule>({ spec: scheduleSpecField, state: scheduleStateField }))

/** Returns a page of the schedules whose names sort after the given name. An empty page means that there are no more. */
export const ViewSchedules: View<{ after: string }, readonly StoredSchedule[]> = defineView(
  'viewSchedules',
  openInput(recordField<{ after: string }>({ after: nameField })),
  listField(scheduleView, limits.jobs),
)
