import { EventType } from '@copycat/core'
import {
  booleanResult,
  type CommandType,
  countField,
  countResult,
  defineCommand,
  defineQuery,
  defineScheduledCommand,
  type FieldCodec,
  type Fields,
  flagField,
  listField,
  noField,
  noResult,
  optionalField,
  type QueryType,
  recordField,
  type ScheduledCommandType,
} from '@copycat/kit'
import type { AddedJob, JobCounts, JobState } from '../job-types.ts'
import { limits, nameField, readAtMost, shortOpaque, unlimited } from './fields.ts'
import { inputField, type JobEnd, jobEndField, type JobInput } from './job-records.ts'
import { type SettingsChange, settingsChangeInput } from './settings.ts'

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

export const addedField: FieldCodec<AddedJob> = {
  write: (out, { id, isNew }) => void out.writeVarint(id).writeVarint(Number(isNew)),
  read: (input) => ({ id: input.varint(), isNew: flagField.read(input) }),
}

export const Add: CommandType<readonly JobInput[], readonly AddedJob[]> = defineCommand(
  'add',
  jobsField(inputField),
  jobsField(addedField),
)

/** Selects a job by its id or, if that is 0, by its key. */
export interface JobSelector {
  readonly id: number
  readonly key: string
  /** If not 0, the job matches only while its `position` is this. So `clean` skips a job that has changed since it was listed. */
  readonly position: number
}

export const selectorField: FieldCodec<JobSelector> = recordField<JobSelector>({
  id: countField,
  key: nameField,
  position: countField,
})

/** Cancels a job. Returns false if the job is unknown or had already ended. */
export const Cancel: CommandType<JobSelector, boolean> = defineCommand('cancel', selectorField, booleanResult, {
  allowedOverQuota: true,
})

/** Stops the active attempt of a job, and puts the job back at its old waiting position. Returns false if it cannot. */
export const Requeue: CommandType<JobSelector, boolean> = defineCommand('requeue', selectorField, booleanResult, {
  allowedOverQuota: true,
})

/**
 * Moves a failed job back to `waiting`. Returns whether the job was moved. It may use the quota's reserve, because if failed
 * jobs fill the queue, running them again frees it.
 */
export const Retry: CommandType<JobSelector, boolean> = defineCommand('retry', selectorField, booleanResult, {
  allowedOverQuota: 'reserve',
})

/** Removes a job that has ended. Returns whether there was one. */
export const Remove: CommandType<JobSelector, boolean> = defineCommand('remove', selectorField, booleanResult, {
  allowedOverQuota: true,
})

/**
 * Written to the audit log, because shortening the retention deletes jobs. Allowed over quota, because resuming a queue or
 * shortening its retention frees memory.
 */
export const ChangeSettings: CommandType<SettingsChange> = defineCommand('changeSettings', settingsChangeInput, noResult, {
  audited: 'configure',
  allowedOverQuota: true,
  since: 4,
})

const awaitedField: FieldCodec<{ request: number; id: number }> = {
  write: (out, { request, id }) => void out.writeVarint(request).writeVarint(id),
  read: (input) => ({ request: input.varint(), id: input.varint() }),
}

/**
 * Returns how a job has ended. If it has not ended, the event {@link ended} answers later. It may use the quota's reserve,
 * because a client whose job was accepted must be able to wait for it, also if that job has filled the queue.
 */
export const AwaitEnd: CommandType<{ request: number; id: number }, JobEnd | undefined> = defineCommand(
  'awaitEnd',
  awaitedField,
  optionalField(jobEndField),
  { needsOnlyRead: true, allowedOverQuota: 'reserve' },
)

/**
 * The answer to {@link AwaitEnd} if the result is large. The caller sends {@link ReadResult} and then {@link Withdraw}. A client
 * that doesn't know this answer shows its error.
 */
// Decides replicated state.
export const largeResultEnd: JobEnd = Object.freeze({
  state: 'completed',
  error: 'TooLargeError\n{"message":"this release of the client can read a result above 64 KiB only with get()"}',
  output: '',
})

/** Returns the result of the completed job with this id, if the queue has it. */
export const ReadResult: QueryType<number, string | undefined> = defineQuery(
  'result',
  countField,
  optionalField(shortOpaque(unlimited)),
  {
    since: 2,
  },
)

/** Cancels the pending {@link AwaitEnd} with this request number. */
export const Withdraw: CommandType<number> = defineCommand('withdraw', countField, noResult, {
  needsOnlyRead: true,
  allowedOverQuota: true,
})

/**
 * Timer command on logged time. Handles attempt timeouts, worker locks, `keyTtl` and rate limits, and resumes unfinished work.
 */
export const Wake: ScheduledCommandType = defineScheduledCommand('wake', noField, { allowedOverQuota: true })

/** Timer command on the time of day. Promotes delayed jobs that are due, and removes jobs whose retention is over. */
export const WakeAtDate: ScheduledCommandType = defineScheduledCommand('wakeAtDate', noField, { allowedOverQuota: true })

/** Returns the id of the job that has a key, or 0. */
export const FindKey: QueryType<string, number> = defineQuery('findKey', nameField, countResult)

export const stateCountFields: Fields<Record<JobState, number>> = {
  waiting: countField,
  delayed: countField,
  retrying: countField,
  active: countField,
  completed: countField,
  failed: countField,
  cancelled: countField,
}

/** The counts that all revisions have. */
export type PlainCounts = Pick<JobCounts, JobState | 'dropped' | 'workers' | 'abandoned' | 'oldestWaitingAge' | 'isPaused'>

/** The counts with the parked jobs. */
export type QueueCounts = PlainCounts & Pick<JobCounts, 'awaitingMessage' | 'awaitingChildren' | 'oldestAwaitingAge'>

export const plainCountFields: Fields<PlainCounts> = {
  ...stateCountFields,
  dropped: countField,
  workers: countField,
  abandoned: countField,
  oldestWaitingAge: countField,
  isPaused: flagField,
}
