import { type CommandType, countField, defineCommand, type Fields, flagField, listField, rangeField } from '@copycat/kit'
import type { JobState } from '../job-types.ts'
import type { DetailedJob } from './failures.ts'
import { limits, nameField, unlimited } from './fields.ts'
import type { JobConditions } from './job-filter.ts'
import { type JobRecord, stateField } from './job-records.ts'
import type { Optional } from './open-records.ts'
import { type JobSelector, selectorField } from './operations.ts'

/** Selects a page of the jobs in one state. */
export interface PageRequest {
  readonly state: JobState
  /** The page begins after the job with this `position`. 0: at the first job, or in reverse at the last one. */
  readonly after: number
  readonly limit: number
  readonly reverse: boolean
  /** Leaves out data, steps, error and output. */
  readonly isBrief: boolean
}

/** Selects a page of the jobs that meet some conditions. */
export interface SearchRequest extends PageRequest, JobConditions {
  /** What the jobs must contain. The answer also has those whose values the member can't decode. `''`: anything. */
  readonly text: string
}

/** Kinds of jobs that operators list. `liveParents` are the children through which a cancellation would reach other jobs. */
export const jobKinds = ['unfinished', 'awaiting', 'awaitingMessage', 'awaitingChildren', 'liveParents'] as const

export type JobKind = (typeof jobKinds)[number]

/** Selects the latest steps of a job, instead of the first page. */
export interface StepWindow {
  /** The number of the step at which the window ends. 0: after the last one. */
  readonly before: number
  readonly limit: number
}

/** Selects one job. */
export type JobRequest = JobSelector & Optional<{ steps: StepWindow }>

/** The filters that a list has gained. */
export interface ListFilters {
  /** If true, the request's `state` is ignored. */
  readonly hasAnyState: boolean
  readonly parent: number
  readonly only: JobKind
  readonly steps: StepWindow
}

export type ListRequest = SearchRequest & Optional<ListFilters>

/**
 * Whether a list is ordered by id, and has ids as its cursors. A job gets a new position with each state, so a list by position
 * would skip or repeat the jobs that move while it is read.
 */
export function isById({ hasAnyState, parent }: Optional<ListFilters>): boolean {
  return hasAnyState === true || parent !== undefined
}

/** Where a job is in a list. */
export function cursorOf(job: JobRecord, filters: Optional<ListFilters>): number {
  return isById(filters) ? job.id : job.position
}

/** A page may be empty although there are more jobs, because a member examines only so many at a time. */
export interface FoundJobs<Job = DetailedJob> {
  readonly jobs: readonly Job[]
  /** The `after` of the next page. 0: there is none. */
  readonly next: number
}

export const searchFields: Fields<SearchRequest> = {
  state: stateField,
  after: rangeField(0, unlimited - 1),
  limit: rangeField(1, limits.jobs),
  reverse: flagField,
  isBrief: flagField,
  name: nameField,
  group: nameField,
  enteredBy: countField,
  text: nameField,
}

/**
 * Changes several jobs, and returns for each whether it did. If the work budget ends first, the result is shorter than the input,
 * and the caller sends the rest again.
 */
export type BulkCommand = CommandType<readonly JobSelector[], readonly boolean[]>

const selectorsField = listField(selectorField, limits.jobs)
const answersField = listField(flagField, limits.jobs)
const frees = { allowedOverQuota: true, since: 2 } as const

export const CancelJobs: BulkCommand = defineCommand('cancelJobs', selectorsField, answersField, frees)
export const RemoveJobs: BulkCommand = defineCommand('removeJobs', selectorsField, answersField, frees)
/** Delayed jobs are already charged for the memory that they take once they wait. */
export const PromoteJobs: BulkCommand = defineCommand('promoteJobs', selectorsField, answersField, frees)
export const RetryJobs: BulkCommand = defineCommand('retryJobs', selectorsField, answersField, {
  allowedOverQuota: 'reserve',
  since: 2,
})
