import { EventType } from '@copycat/core'
import {
  bareCodec,
  booleanResult,
  countField,
  countResult,
  type FieldCodec,
  flagField,
  listField,
  noResult,
  optionalField,
  rangeField,
  recordField,
} from '@copycat/core/kit'
import { type OperationCodec, ScheduledCommand } from '@copycat/protocol'
import type { AddedJob, JobCounts, JobState } from '../job-types.ts'
import { codecOf, CommandOf, limits, nameField, noField, QueryOf, readAtMost, resultOf, unlimited } from './fields.ts'
import { inputField, type JobEnd, jobEndField, type JobInput, stateField, type StoredJob, storedJobField } from './job-records.ts'
import { type Settings, type SettingsChange, settingsChangeField, settingsField } from './settings.ts'

/** Answers an {@link AwaitEnd}. `end` is an encoded {@link JobEnd}. */
export const ended: EventType<{ request: number; end: Uint8Array }> = new EventType('ended')

/** Like `listField`, without the cost of `Array.from` for the usual list of one item. */
function jobsField<T>(item: FieldCodec<T>): FieldCodec<readonly T[]> {
  return {
    write: listField(item, limits.jobs).write,
    read(input) {
      const items: T[] = []
      for (let left = readAtMost(input, limits.jobs); left > 0; left--) items.push(item.read(input))
      return items
    },
  }
}

const addedField: FieldCodec<AddedJob> = {
  write: (out, { id, isNew }) => void out.writeVarint(id).writeVarint(Number(isNew)),
  read: (input) => ({ id: input.varint(), isNew: flagField.read(input) }),
}

export class Add extends CommandOf<readonly JobInput[], readonly AddedJob[]> {
  static readonly operation = 'add'
  static readonly codec: OperationCodec<Add, readonly AddedJob[]> = codecOf(
    Add,
    jobsField(inputField),
    resultOf(jobsField(addedField)),
  )
}

/** Selects a job by its id or, if that is 0, by its key. */
export interface JobSelector {
  readonly id: number
  readonly key: string
  /** If not 0, the job matches only while its `position` is this. So `clean` skips a job that has changed since it was listed. */
  readonly position: number
}

const selectorField = recordField<JobSelector>({ id: countField, key: nameField, position: countField })

/** Cancels a job. Returns false if the job is unknown or had already ended. */
export class Cancel extends CommandOf<JobSelector, boolean> {
  static readonly operation = 'cancel'
  static readonly allowedOverQuota = true
  static readonly codec: OperationCodec<Cancel, boolean> = codecOf(Cancel, selectorField, booleanResult)
}

/** Stops the active attempt of a job, and puts the job back at its old waiting position. Returns false if it cannot. */
export class Requeue extends CommandOf<JobSelector, boolean> {
  static readonly operation = 'requeue'
  static readonly allowedOverQuota = true
  static readonly codec: OperationCodec<Requeue, boolean> = codecOf(Requeue, selectorField, booleanResult)
}

/** Moves a failed job back to `waiting`. Returns whether the job was moved. */
export class Retry extends CommandOf<JobSelector, boolean> {
  static readonly operation = 'retry'
  /** If failed jobs fill the queue, running them again frees it. Otherwise only removing them would. */
  static readonly allowedOverQuota = 'reserve'
  static readonly codec: OperationCodec<Retry, boolean> = codecOf(Retry, selectorField, booleanResult)
}

/** Removes a job that has ended. Returns whether there was one. */
export class Remove extends CommandOf<JobSelector, boolean> {
  static readonly operation = 'remove'
  static readonly allowedOverQuota = true
  static readonly codec: OperationCodec<Remove, boolean> = codecOf(Remove, selectorField, booleanResult)
}

export class Configure extends CommandOf<SettingsChange> {
  static readonly operation = 'configure'
  /** Written to the audit log, because shortening the retention deletes jobs. */
  static readonly audited = true
  /** Allowed over quota, because resuming a queue or shortening its retention frees memory. */
  static readonly allowedOverQuota = true
  static readonly codec: OperationCodec<Configure, void> = codecOf(Configure, settingsChangeField, noResult)
}

/** Returns how a job has ended. If it has not ended, the event {@link ended} answers later. */
export class AwaitEnd extends CommandOf<{ request: number; id: number }, JobEnd | undefined> {
  static readonly operation = 'awaitEnd'
  static readonly needsOnlyRead = true
  /** A client whose job was accepted must be able to wait for it, also if that job has filled the queue. */
  static readonly allowedOverQuota = 'reserve'
  static readonly codec: OperationCodec<AwaitEnd, JobEnd | undefined> = codecOf(
    AwaitEnd,
    recordField<AwaitEnd['input']>({ request: countField, id: countField }),
    resultOf(optionalField(jobEndField)),
  )
}

/** Cancels the pending {@link AwaitEnd} with this request number. */
export class Withdraw extends CommandOf<number> {
  static readonly operation = 'withdraw'
  static readonly needsOnlyRead = true
  static readonly allowedOverQuota = true
  static readonly codec: OperationCodec<Withdraw, void> = codecOf(Withdraw, countField, noResult)
}

/**
 * Timer command on logged time. Handles attempt timeouts, worker locks, `keyTtl` and rate limits, and resumes unfinished work.
 */
export class Wake extends ScheduledCommand {
  static readonly operation = 'wake'
  static readonly allowedOverQuota = true
  static readonly codec: OperationCodec<Wake, void> = bareCodec(() => new Wake(), noResult)
}

/** Timer command on the time of day. Promotes delayed jobs that are due, and removes jobs whose retention is over. */
export class WakeAtDate extends ScheduledCommand {
  static readonly operation = 'wakeAtDate'
  static readonly allowedOverQuota = true
  static readonly codec: OperationCodec<WakeAtDate, void> = bareCodec(() => new WakeAtDate(), noResult)
}

export class GetJob extends QueryOf<JobSelector, StoredJob | undefined> {
  static readonly operation = 'get'
  static readonly codec: OperationCodec<GetJob, StoredJob | undefined> = codecOf(
    GetJob,
    selectorField,
    resultOf(optionalField(storedJobField)),
  )
}

/** Returns the id of the job that has a key, or 0. */
export class FindKey extends QueryOf<string, number> {
  static readonly operation = 'findKey'
  static readonly codec: OperationCodec<FindKey, number> = codecOf(FindKey, nameField, countResult)
}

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

/** Jobs of one state, and whether there are more. */
export interface StoredPage {
  readonly jobs: readonly StoredJob[]
  readonly hasMore: boolean
  readonly timeOfDay: number
}

export class ListJobs extends QueryOf<PageRequest, StoredPage> {
  static readonly operation = 'list'
  static readonly codec: OperationCodec<ListJobs, StoredPage> = codecOf(
    ListJobs,
    recordField<PageRequest>({
      state: stateField,
      after: rangeField(0, unlimited - 1),
      limit: rangeField(1, limits.jobs),
      reverse: flagField,
      isBrief: flagField,
    }),
    resultOf(recordField<StoredPage>({ jobs: jobsField(storedJobField), hasMore: flagField, timeOfDay: countField })),
  )
}

export class CountJobs extends QueryOf<void, JobCounts> {
  static readonly operation = 'counts'
  static readonly codec: OperationCodec<CountJobs, JobCounts> = codecOf(
    CountJobs,
    noField,
    resultOf(
      recordField<JobCounts>({
        waiting: countField,
        delayed: countField,
        retrying: countField,
        active: countField,
        completed: countField,
        failed: countField,
        cancelled: countField,
        dropped: countField,
        workers: countField,
        abandoned: countField,
        oldestWaitingAge: countField,
        isPaused: flagField,
      }),
    ),
  )
}

export class ReadSettings extends QueryOf<void, Settings> {
  static readonly operation = 'settings'
  static readonly codec: OperationCodec<ReadSettings, Settings> = codecOf(ReadSettings, noField, resultOf(settingsField))
}
