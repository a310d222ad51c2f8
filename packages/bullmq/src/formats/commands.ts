import {
  choiceField,
  countField,
  defineScheduledCommand,
  type FieldCodec,
  type Fields,
  flagField,
  listField,
  noField,
  optionalField,
  rangeField,
  recordField,
  type ScheduledCommandType,
  signedField,
  textField,
} from '@copycat/kit'
import { always, type CommandType, command, idField, limitedText, limits, numberField, reserve, tokenField } from './fields.ts'
import {
  dataField,
  type JobState,
  type MetaField,
  metaField,
  metaNameField,
  type NewJob,
  newJobField,
  progressField,
  returnValueField,
  type Scheduler,
  type SchedulerDefinition,
  schedulerField,
  schedulerFields,
  stateField,
  type StoredJob,
  storedJobField,
} from './records.ts'

const audited = { allowedOverQuota: true, audited: true } as const

/** Codec of a result that is a negative `ErrorCode`, or a non-negative number that the command documents. */
const codeField = signedField
const idsField = listField(idField, limits.page)

interface WithId {
  readonly id: string
}

/** The result of adding a job: its id, or a negative `ErrorCode` in `code`. */
export interface Added extends WithId {
  readonly code: number
}

const addedField = recordField<Added>({ code: codeField, id: idField })

/** Adds jobs to any queues. A parent comes before its children. */
export const Add: CommandType<{ jobs: readonly NewJob[] }, readonly Added[]> = command(
  'add',
  { jobs: listField(newJobField, limits.flow) },
  listField(addedField, limits.flow),
)

interface Lock extends WithId {
  readonly token: string
}

/** Extends the locks of active jobs. Returns the ids of the jobs whose locks were already lost. */
export const ExtendLocks: CommandType<{ locks: readonly Lock[]; duration: number }, readonly string[]> = command(
  'extendLocks',
  { locks: listField(recordField<Lock>({ id: idField, token: tokenField }), limits.page), duration: numberField },
  idsField,
  always,
)

/** Moves stalled jobs, which are active with an expired lock, back to `waiting`. Returns the ids of those that it moved. */
export const MoveStalled: CommandType<{ ids: readonly string[]; maxStalledCount: number }, readonly string[]> = command(
  'moveStalled',
  { ids: idsField, maxStalledCount: numberField },
  idsField,
  always,
)

const inactiveStates = ['completed', 'failed', 'delayed'] as const
type InactiveState = (typeof inactiveStates)[number]

interface Requeueing extends WithId {
  readonly from: InactiveState
  readonly lifo: boolean
  readonly resetAttemptsMade: boolean
  readonly resetAttemptsStarted: boolean
}

/** Promotes a delayed job, or retries a finished one. */
export const MoveToWait: CommandType<Requeueing, number> = command<Requeueing, number>(
  'moveToWait',
  {
    id: idField,
    from: choiceField(inactiveStates),
    lifo: flagField,
    resetAttemptsMade: flagField,
    resetAttemptsStarted: flagField,
  },
  codeField,
  always,
)

/** Like `MoveToWait`, for up to `count` jobs of a state with a timestamp up to `through`. Returns whether more remain. */
export const MoveAllToWait: CommandType<{ from: InactiveState; through: number; count: number }, boolean> = command(
  'moveAllToWait',
  { from: choiceField(inactiveStates), through: numberField, count: rangeField(1, limits.page) },
  flagField,
  always,
)

export const ChangeDelay: CommandType<WithId & { delay: number }, number> = command(
  'changeDelay',
  { id: idField, delay: numberField },
  codeField,
  always,
)

export const ChangePriority: CommandType<WithId & { priority: number; lifo: boolean }, number> = command(
  'changePriority',
  { id: idField, priority: numberField, lifo: flagField },
  codeField,
  always,
)

export const UpdateData: CommandType<WithId & { data: string }, number> = command(
  'updateData',
  { id: idField, data: dataField },
  codeField,
  reserve,
)

export const UpdateProgress: CommandType<WithId & { progress: string }, number> = command(
  'updateProgress',
  { id: idField, progress: progressField },
  codeField,
)

/** Appends a row to a job's log, and keeps the last `keep` rows (0: all). Returns the number of rows. */
export const AddLog: CommandType<WithId & { row: string; keep: number }, number> = command(
  'addLog',
  { id: idField, row: limitedText('a row of the log', limits.text), keep: numberField },
  codeField,
)

export const ClearLogs: CommandType<WithId & { keep: number }, number> = command(
  'clearLogs',
  { id: idField, keep: numberField },
  codeField,
  always,
)

/** Removes a job. Returns 1, or 0 if the job or one of its descendants is locked. */
export const Remove: CommandType<WithId & { withChildren: boolean }, number> = command(
  'remove',
  { id: idField, withChildren: flagField },
  codeField,
  always,
)

export const RemoveUnprocessedChildren: CommandType<WithId, number> = command(
  'removeUnprocessedChildren',
  { id: idField },
  codeField,
  always,
)

/** Detaches a child job from its parent. Returns 1 if the parent was still waiting for it, and otherwise 0. */
export const RemoveChildDependency: CommandType<WithId, number> = command(
  'removeChildDependency',
  { id: idField },
  codeField,
  always,
)

/** Frees a deduplication id. If `jobId` is given, only if that job owns the id. */
export const RemoveDeduplication: CommandType<WithId & { jobId: string }, boolean> = command(
  'removeDeduplication',
  { id: idField, jobId: idField },
  flagField,
  always,
)

/** Where a paged `clean` or `drain` continues. It stops at `through`, the position of the last job when it began. */
export interface CleanCursor {
  readonly after: string
  readonly through: string
  readonly removed: number
}

export interface Cleaning {
  readonly state: JobState
  /** Removes only jobs with a timestamp up to this. Undefined: the call is `drain`, which emits no `cleaned` event. */
  readonly olderThan: number | undefined
  readonly limit: number
  readonly cursor: CleanCursor | undefined
}

export interface Cleaned {
  readonly ids: readonly string[]
  readonly cursor: CleanCursor | undefined
}

const positionField = limitedText('a position', limits.token)
const cursorField = optionalField(
  recordField<CleanCursor>({ after: positionField, through: positionField, removed: numberField }),
)

const cleaningFields: Fields<Cleaning> = {
  state: stateField,
  olderThan: optionalField(numberField),
  limit: numberField,
  cursor: cursorField,
}
const cleanedField = recordField<Cleaned>({ ids: idsField, cursor: cursorField })

/** Only the first page (`Clean`) is audited. Hundreds of `CleanMore` pages would use up the client's audit lines. */
export const Clean: CommandType<Cleaning, Cleaned> = command('clean', cleaningFields, cleanedField, audited)
export const CleanMore: CommandType<Cleaning, Cleaned> = command('cleanMore', cleaningFields, cleanedField, always)

const obliterations = ['done', 'more', 'notPaused', 'hasActiveJobs'] as const
export type Obliteration = (typeof obliterations)[number]

type ObliterateType = CommandType<{ force: boolean }, Obliteration>

export const Obliterate: ObliterateType = command('obliterate', { force: flagField }, choiceField(obliterations), audited)
export const ObliterateMore: ObliterateType = command('obliterateMore', { force: flagField }, choiceField(obliterations), always)

export const Pause: CommandType<{ isPaused: boolean }> = command('pause', { isPaused: flagField }, noField, always)

/** Sets fields of the queue's metadata. Returns how many of the fields are new. */
export const SetMeta: CommandType<{ fields: readonly MetaField[] }, number> = command(
  'setMeta',
  { fields: metaField },
  countField,
  reserve,
)

export const RemoveMeta: CommandType<{ names: readonly string[] }, number> = command(
  'removeMeta',
  { names: listField(metaNameField, limits.metaFields) },
  countField,
  always,
)

/** Rate-limits the queue for `duration` milliseconds; 0 lifts the limit. Returns whether a rate limit window was open. */
export const SetRateLimit: CommandType<{ duration: number }, boolean> = command(
  'setRateLimit',
  { duration: numberField },
  flagField,
  always,
)

/** Removes a page of the oldest events, but keeps `maxLength`. Returns how many it removed; 0: there are no more to remove. */
export const TrimEvents: CommandType<{ maxLength: number }, number> = command(
  'trimEvents',
  { maxLength: numberField },
  countField,
  always,
)

/** Publishes a custom event of a queue. Returns the id of the event's batch. */
export const PublishEvent: CommandType<{ event: readonly string[]; maxLength: number }, number> = command(
  'publishEvent',
  { event: listField(limitedText('a field of an event', limits.text), limits.page), maxLength: numberField },
  countField,
)

/** The next job of a scheduler. */
export interface Iteration {
  /** When the job is due, as the client computed it from the cron pattern. Unused for a scheduler with `every`. */
  readonly date: number
  readonly opts: string
  readonly priority: number
  readonly lifo: boolean
}

export interface Upsert extends SchedulerDefinition, Iteration {
  readonly offset: number
  readonly startDate: number
}

export interface Scheduled extends Added {
  readonly delay: number
}

/** Only half of the usual limit, because the server adds `jobId` and `delay` to these options. */
const iterationOptionsField = limitedText('the options of a job', limits.text / 2)
const iterationFields: Fields<Iteration> = {
  date: numberField,
  opts: iterationOptionsField,
  priority: numberField,
  lifo: flagField,
}

export const UpsertScheduler: CommandType<Upsert, Scheduled> = command<Upsert, Scheduled>(
  'upsertScheduler',
  { ...schedulerFields, ...iterationFields, offset: numberField, startDate: numberField },
  recordField<Scheduled>({ code: codeField, id: idField, delay: countField }),
  reserve,
)

export interface Advance extends WithId, Iteration {
  /** The job that has started. Only the scheduler's latest one adds the next, so a retry adds none. */
  readonly producerId: string
  /**
   * Any text. The leader expects a command to add at most 128 times its size to the state, and the next job copies the template's
   * data. So a large template needs a longer command, as QUIC pads packets against amplification (RFC 9000, §8.1).
   */
  readonly padding: string
}

export interface Advanced {
  /** The new job's id, or `''`. */
  readonly id: string
  /** If not 0, the command had no effect, and must be sent again with this many characters of padding. */
  readonly neededPadding: number
}

/** Adds a scheduler's next job. */
export const AdvanceScheduler: CommandType<Advance, Advanced> = command<Advance, Advanced>(
  'advanceScheduler',
  { id: idField, producerId: idField, ...iterationFields, padding: textField },
  recordField<Advanced>({ id: textField, neededPadding: countField }),
  reserve,
)

export const RemoveScheduler: CommandType<WithId, boolean> = command('removeScheduler', { id: idField }, flagField, always)

/** Adds a `Worker` or `QueueEvents` to the queue's client list, until it disconnects or its session ends. */
export const Connect: CommandType<{ request: number; name: string }> = command(
  'connect',
  { request: countField, name: limitedText('the name of a client', limits.id) },
  noField,
  reserve,
)

export const Disconnect: CommandType<{ request: number }> = command('disconnect', { request: countField }, noField, always)

/** One record of a backup. An `attachment` (a log row or a child's record) belongs to the job that was restored just before. */
export interface Restoration {
  readonly job: StoredJob | undefined
  /** The job that `keepLastIfActive` adds when `job` has finished. */
  readonly successor: NewJob | undefined
  readonly attachment: { readonly key: string; readonly value: string } | undefined
  readonly scheduler: Scheduler | undefined
  readonly deduplication: { readonly id: string; readonly jobId: string; readonly ttl: number } | undefined
}

const attachmentKeyField: FieldCodec<string> = limitedText('the key of a child', 2 * limits.id)

export const Restore: CommandType<Restoration> = command<Restoration, void>(
  'restore',
  {
    job: optionalField(storedJobField),
    successor: optionalField(newJobField),
    attachment: optionalField(recordField({ key: attachmentKeyField, value: returnValueField })),
    scheduler: optionalField(schedulerField),
    deduplication: optionalField(recordField({ id: idField, jobId: idField, ttl: numberField })),
  },
  noField,
)

/** Timer command that keeps logged time advancing while a deduplication `ttl` or a rate limit window is running. */
export const Tick: ScheduledCommandType = defineScheduledCommand('tick', noField)
