import {
  type CommandType,
  countField,
  defineCommand,
  defineQuery,
  type Fields,
  flagField,
  listField,
  optionalField,
  type QueryType,
  rangeField,
  recordField,
} from '@copycat/kit'
import { type DetailedJob, detailedJobField } from './failures.ts'
import { limits, nameField, unlimited } from './fields.ts'
import type { JobConditions } from './job-filter.ts'
import { stateField } from './job-records.ts'
import { type JobSelector, type PageRequest, selectorField } from './operations.ts'

export const ReadJob: QueryType<JobSelector, DetailedJob | undefined> = defineQuery(
  'job',
  selectorField,
  optionalField(detailedJobField),
  { since: 2 },
)

/** Selects a page of the jobs that meet some conditions. */
export interface SearchRequest extends PageRequest, JobConditions {
  /** What the jobs must contain. The answer also has those whose values the member can't decode. `''`: anything. */
  readonly text: string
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

export const FindJobs: QueryType<SearchRequest, FoundJobs> = defineQuery(
  'find',
  searchFields,
  recordField<FoundJobs>({ jobs: listField(detailedJobField, limits.jobs), next: countField }),
  { since: 2 },
)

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
