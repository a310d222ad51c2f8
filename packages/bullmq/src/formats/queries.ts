import { EventType } from '@copycat/core'
import {
  choiceField,
  countField,
  type FieldCodec,
  flagField,
  listField,
  optionalField,
  recordField,
  signedField,
  textField,
} from '@copycat/kit'
import { type EventBatch, eventBatchField } from './events.ts'
import { type QueryType, idField, limitedText, limits, numberField, query } from './fields.ts'
import {
  childKinds,
  type JobState,
  jobStates,
  type MetaField,
  metaField,
  type Metrics,
  metricsField,
  type Scheduler,
  schedulerField,
  stateField,
  type StoredJob,
  storedJobField,
} from './records.ts'

/**
 * Event for workers with the queue's new `readyAt`, the time from which a worker has something to do. 0: a job can start now,
 * unless the rate limit forbids it. Otherwise the due time of the first delayed job, or `never`.
 */
export const ready: EventType<number> = new EventType('ready')
export const emitted: EventType<EventBatch> = new EventType('emitted')

export const readyTopic = (queue: string): string => `r${queue}`
export const emittedTopic = (queue: string): string => `e${queue}`

/** Returns the jobs with these ids. If they do not fit into one page, only the first ones are returned. */
export const GetJobs: QueryType<{ ids: readonly string[] }, readonly (StoredJob | undefined)[]> = query(
  'getJobs',
  { ids: listField(idField, limits.page) },
  listField(optionalField(storedJobField), limits.page),
)

export const GetState: QueryType<{ id: string }, JobState | undefined> = query(
  'getState',
  { id: idField },
  optionalField(stateField),
)

/** The settings and flags of a queue, without its jobs. */
export interface QueueStatus {
  readonly meta: readonly MetaField[]
  readonly isPaused: boolean
  readonly isMaxed: boolean
  /** The time from which the queue has work for a worker, as in the event {@link ready}. */
  readonly readyAt: number
  /** Jobs in the present window of the rate limit, and its remaining milliseconds. */
  readonly limiterCount: number
  readonly limiterTtl: number
  /** Whether the servers are still removing the children or parents of a removed job, in any queue of this resource. */
  readonly isRemoving: boolean
}

export const GetStatus: QueryType<object, QueueStatus> = query(
  'getStatus',
  {},
  recordField<QueueStatus>({
    meta: metaField,
    isPaused: flagField,
    isMaxed: flagField,
    readyAt: countField,
    limiterCount: countField,
    limiterTtl: countField,
    isRemoving: flagField,
  }),
)

/** Names a sorted list that can be read by range. `log` and the lists of children belong to a job, the others to a queue. */
export type ListName = JobState | 'schedulers' | 'clients' | 'log' | `${(typeof childKinds)[number]} children`

const listNameField: FieldCodec<ListName> = choiceField<ListName>([
  ...jobStates,
  'schedulers',
  'clients',
  'log',
  ...childKinds.map((kind) => `${kind} children` as const),
])

/** The entries of a list with `from` <= score < `to`. A score is a job's timestamp or priority; other entries have none. */
export interface Selection {
  readonly list: ListName
  readonly scores: { readonly from: number; readonly to: number } | undefined
}

export const Count: QueryType<{ id: string; selections: readonly Selection[] }, readonly number[]> = query(
  'count',
  {
    id: idField,
    selections: listField(
      recordField<Selection>({ list: listNameField, scores: optionalField(recordField({ from: numberField, to: numberField })) }),
      limits.page,
    ),
  },
  listField(countField, limits.page),
)

/**
 * List indexes as in Redis's `LRANGE`: `end` is inclusive, negative ones count from the end. With `after`, 0 follows that key.
 */
export interface Range {
  readonly list: ListName
  readonly id: string
  readonly start: number
  readonly end: number
  readonly isAscending: boolean
  readonly after: string | undefined
}

export interface Entry {
  readonly key: string
  readonly value: string
}

export interface Page {
  readonly entries: readonly Entry[]
  /** Number of entries in the range that did not fit into this page. */
  readonly left: number
  readonly total: number
}

const cursorField = limitedText('a cursor', 2 * limits.id)

export const GetRange: QueryType<Range, Page> = query<Range, Page>(
  'getRange',
  {
    list: listNameField,
    id: idField,
    start: signedField,
    end: signedField,
    isAscending: flagField,
    after: optionalField(cursorField),
  },
  recordField<Page>({
    entries: listField(recordField<Entry>({ key: textField, value: textField }), limits.page),
    left: countField,
    total: countField,
  }),
)

export interface StalledPage {
  readonly ids: readonly string[]
  /** Where the next page begins. Undefined: this is the last one. */
  readonly cursor: string | undefined
}

/** Scans one page of active jobs from `cursor` on, and returns those whose lock has expired. */
export const GetStalled: QueryType<{ cursor: string }, StalledPage> = query(
  'getStalled',
  { cursor: cursorField },
  recordField<StalledPage>({ ids: listField(idField, limits.page), cursor: optionalField(textField) }),
)

/** The id of the job that has this deduplication id. */
export const GetDeduplication: QueryType<{ id: string }, string | undefined> = query(
  'getDeduplication',
  { id: idField },
  optionalField(textField),
)

export const GetScheduler: QueryType<{ id: string }, Scheduler | undefined> = query(
  'getScheduler',
  { id: idField },
  optionalField(schedulerField),
)

export const GetMetrics: QueryType<{ state: JobState }, Metrics | undefined> = query(
  'getMetrics',
  { state: stateField },
  optionalField(metricsField),
)

export interface EventPage {
  readonly batches: readonly EventBatch[]
  readonly hasMore: boolean
  /** An id that is at least that of every batch so far. All later batches will have higher ids. */
  readonly latest: number
}

/** Returns a page of the queue's stored event batches, from the batch id `from` on. */
export const GetEvents: QueryType<{ from: number }, EventPage> = query(
  'getEvents',
  { from: numberField },
  recordField<EventPage>({ batches: listField(eventBatchField, limits.page), hasMore: flagField, latest: countField }),
)
