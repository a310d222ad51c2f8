import { EventType } from '@copycat/core'
import {
  booleanResult,
  choiceField,
  type CommandType,
  countField,
  defineCommand,
  defineQuery,
  type FieldCodec,
  type Fields,
  listField,
  noResult,
  optionalField,
  type QueryType,
  rangeField,
  recordField,
} from '@copycat/kit'
import type { SessionId } from '@copycat/utils'
import type { JobState } from '../job-types.ts'
import { smallResultBytes } from './family-records.ts'
import { limits, maxWorkerNames, nameField, readAtMost, readText, shortOpaque, unlimited } from './fields.ts'
import { type Assignment, assignmentField, jobStates, type Step, stepsField, stopField, type StopReason } from './job-records.ts'
import { type OpenInput, openInput, type Optional } from './open-records.ts'

/** Identifies an attempt. */
export interface AttemptId {
  /** The id of the job. */
  readonly id: number
  readonly token: number
}

/** Identifies a worker across sessions. */
export interface WorkerName {
  /** The session in which the client started the worker. */
  readonly origin: SessionId
  /** Unique within that client. Events for the worker have it as their `request`. */
  readonly number: number
}

/** What a replay needs to know besides an assignment, whose codec can't change. */
export type ReplayHints = Optional<{
  /** The wait at which the job stands, and which it has yet to store. */
  reached: string
  /** Asks for a replay in the order of the stored steps. */
  isOrdered: boolean
  /** The positions of the steps whose notes say `isParallel`. */
  parallel: readonly number[]
  /** Some steps that have failed and aren't stored. The job stands at each of them. */
  retried: readonly string[]
}>

/**
 * Event that gives a worker an attempt. For a large job `assignment` is omitted, and the worker sends {@link ReadAssignment}.
 * `due` is the time of day for which the job has waited, if any.
 */
export const given: EventType<AttemptId & ReplayHints & { request: number; assignment?: Uint8Array; due?: number }> =
  new EventType('given')
/** The handler of an attempt should stop. */
export const stopped: EventType<{ request: number; token: number; stop: StopReason }> = new EventType('stopped')
/** Event: the queue has ended an attempt without a report, because `lockDuration` is over. `state` is the job's new state. */
export const released: EventType<{ request: number; token: number; state: JobState }> = new EventType('released')

export const attemptFields: Fields<AttemptId> = { id: countField, token: countField }
const nameFields: Fields<WorkerName> = { origin: countField, number: countField }

/** What a client says about its worker. */
export interface WorkerRegistration extends WorkerName {
  /** Maximum active jobs that the queue may give to the worker. */
  readonly capacity: number
  readonly lockDuration: number
  /** Number of the worker's handlers that are still running although their attempts have ended. */
  readonly abandoned: number
}

const registrationFields: Fields<WorkerRegistration> = {
  ...nameFields,
  capacity: rangeField(0, limits.concurrency),
  lockDuration: rangeField(1, limits.duration),
  abandoned: rangeField(0, 2 * limits.concurrency),
}

/**
 * Registers a worker or updates its registration, and binds it to the session that sends this command. Allowed over quota
 * although it adds a few bytes. Otherwise no new worker could start and empty the queue.
 */
export const StartWorker: CommandType<WorkerRegistration> = defineCommand('work', registrationFields, noResult, {
  allowedOverQuota: 'reserve',
})

export interface NamedRegistration extends WorkerRegistration {
  /** The worker gets only jobs with these names. */
  readonly names: readonly string[]
}

export const namedRegistrationInput: OpenInput<NamedRegistration> = openInput(
  recordField<NamedRegistration>({ ...registrationFields, names: listField(nameField, maxWorkerNames) }),
)

/** Like {@link StartWorker}, for a worker with a handler for each name. */
export const StartNamedWorker: CommandType<NamedRegistration> = defineCommand('workByName', namedRegistrationInput, noResult, {
  allowedOverQuota: 'reserve',
  since: 4,
})

/**
 * The stages of closing a worker, in their order.
 * - `draining`: the worker takes no more jobs. If its session ends, its jobs do not count as stalled.
 * - `interrupted`: the worker has fired the signals of its handlers. It loses their jobs after `lockDuration`.
 * - `closed`: the worker has reported all attempts that it received. Any other job assigned to it has not started.
 */
export type StopStage = 'draining' | 'interrupted' | 'closed'

export interface WorkerStop extends WorkerName {
  readonly stage: StopStage
}

export const StopWorker: CommandType<WorkerStop> = defineCommand(
  'stopWorker',
  { ...nameFields, stage: choiceField<StopStage>(['draining', 'interrupted', 'closed']) },
  noResult,
  { allowedOverQuota: true },
)

/**
 * How an attempt has ended.
 * - `failed`: it is retried after its backoff. `unrecoverable`: it is not retried.
 * - `returned`: its handler has not begun. `stopped`: its handler was interrupted on purpose.
 * - `stalled`: its worker could not keep the lock.
 */
export type AttemptOutcome = 'completed' | 'failed' | 'unrecoverable' | 'snoozed' | 'returned' | 'stopped' | 'stalled'

const outcomeField = choiceField<AttemptOutcome>([
  'completed',
  'failed',
  'unrecoverable',
  'snoozed',
  'returned',
  'stopped',
  'stalled',
])

/** What a worker reports of an attempt. */
export interface Report extends AttemptId {
  readonly outcome: AttemptOutcome
  /** Milliseconds of a snooze. With `failed` or `stopped`: the backoff of a step that has attempts of its own, or else 0. */
  readonly delay: number
  /** The encoded error of a failed attempt. For a completed attempt: why its result is missing. */
  readonly error: string
  readonly result: string
  /** For a completed attempt, the data with which its job starts afresh. Only `Restart` carries it. */
  readonly restart?: string
}

function reportField(resultBytes: number): FieldCodec<Report> {
  const resultField = shortOpaque(resultBytes)
  return {
    write(out, { id, token, outcome, delay, error, result }) {
      out.writeVarint(id).writeVarint(token)
      outcomeField.write(out, outcome)
      out.writeVarint(delay).writeString(error)
      resultField.write(out, result)
    },
    read: (input) => ({
      id: input.varint(),
      token: input.varint(),
      outcome: outcomeField.read(input),
      delay: readAtMost(input, limits.duration),
      error: readText(input, limits.errorBytes),
      result: resultField.read(input),
    }),
  }
}

/** The state that a job has after a report. `stale`: the attempt had ended without a report, or a later one has begun. */
export type ReportAnswer = JobState | 'stale'

export const answerField: FieldCodec<ReportAnswer> = choiceField<ReportAnswer>([...jobStates, 'stale'])

/** Ends an attempt. Any session may send it, and a repetition changes nothing. */
export const Finish: CommandType<Report, ReportAnswer> = defineCommand('finish', reportField(0), answerField, {
  allowedOverQuota: true,
})

/** Like {@link Finish}, with a result. */
export const FinishWithResult: CommandType<Report, ReportAnswer> = defineCommand(
  'finishWithResult',
  reportField(limits.resultBytes),
  answerField,
  { allowedOverQuota: 'reserve' },
)

/** Like {@link FinishWithResult}, for a result of more than `limits.resultBytes`. */
export const FinishWithLargeResult: CommandType<Report, ReportAnswer> = defineCommand(
  'finishWithLargeResult',
  reportField(unlimited),
  answerField,
  { allowedOverQuota: 'reserve', since: 2 },
)

/** Like {@link FinishWithResult}, for a result that a parent has room for. No quota refuses it. */
export const FinishWithSmallResult: CommandType<Report, ReportAnswer> = defineCommand(
  'finishWithSmallResult',
  reportField(smallResultBytes),
  answerField,
  { allowedOverQuota: true, since: 4 },
)

/** The command that carries a report. */
export function finishOf(report: Report): InstanceType<typeof Finish> {
  if (report.result === '') return new Finish(report)
  return report.result.length > limits.resultBytes ? new FinishWithLargeResult(report) : new FinishWithResult(report)
}

export const UpdateProgress: CommandType<AttemptId & { progress: string }> = defineCommand(
  'progress',
  { ...attemptFields, progress: shortOpaque(limits.progressBytes) },
  noResult,
)

export interface SavedSteps extends AttemptId {
  readonly steps: readonly Step[]
}

/**
 * Stores those of the steps that the job lacks. Returns false if the attempt has ended. A job waits until its step is
 * stored, so without the reserve a queue that is over quota could never be worked off.
 */
export const SaveSteps: CommandType<SavedSteps, boolean> = defineCommand(
  'steps',
  { ...attemptFields, steps: stepsField },
  booleanResult,
  { allowedOverQuota: 'reserve' },
)

/** Whether an attempt is the active one of its job, and the queue has not told it to stop. */
export const IsActive: QueryType<AttemptId, boolean> = defineQuery('isActive', attemptFields, booleanResult)

/** Returns what a worker needs to run an attempt, or undefined if {@link IsActive} is false for the attempt. */
export const ReadAssignment: QueryType<AttemptId, Assignment | undefined> = defineQuery(
  'assignment',
  attemptFields,
  optionalField(assignmentField),
)

/** An attempt that the cluster has assigned to a worker. */
export interface HeldAttempt extends AttemptId {
  readonly stop: StopReason
}

/** Returns the attempts assigned to a worker, or undefined if the worker is not registered in the calling session. */
export const ReadAttempts: QueryType<WorkerName, readonly HeldAttempt[] | undefined> = defineQuery(
  'attempts',
  nameFields,
  optionalField(listField(recordField<HeldAttempt>({ ...attemptFields, stop: stopField }), limits.concurrency)),
)
