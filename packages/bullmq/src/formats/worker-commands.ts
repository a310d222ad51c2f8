// The commands with which workers fetch and finish jobs. Every job needs at least one, so their codecs are written out.

import {
  choiceField,
  countField,
  type FieldCodec,
  flagField,
  listField,
  optionalField,
  rangeField,
  recordField,
  signedField,
} from '@copycat/kit'
import {
  type Address,
  always,
  type CommandType,
  command,
  idField,
  limitedText,
  limits,
  numberField,
  queueField,
  reserve,
  tokenField,
} from './fields.ts'
import { errorField, returnValueField, type StoredJob, storedJobField, workerNameField } from './records.ts'

/** A worker asks for a job. */
export interface Fetch {
  readonly token: string
  readonly workerName: string
  readonly lockDuration: number
  /** `max` and `duration` of the worker's `limiter` option. 0: no limiter. */
  readonly max: number
  readonly duration: number
  /** The `request` of the worker's `Connect`, by which the queue tracks idle workers. 0: the caller is no main loop. */
  readonly worker: number
}

/** A worker asks for a job for each of its free slots. */
export interface FetchSeveral {
  readonly fetch: Fetch
  readonly count: number
  /** Jobs that the worker has already. They count towards its share. */
  readonly running: number
}

/** The job that a worker gets, or when it should ask again. */
export interface Fetched {
  readonly job: StoredJob | undefined
  /** Milliseconds for which the rate limit holds back all jobs. */
  readonly limitedFor: number
  /** The time from which the queue has work for a worker, as in the event `ready`. 0: now. */
  readonly readyAt: number
}

const fetchField: FieldCodec<Fetch> = {
  write(out, fetch) {
    tokenField.write(out, fetch.token)
    workerNameField.write(out, fetch.workerName)
    numberField.write(out, fetch.lockDuration)
    numberField.write(out, fetch.max)
    numberField.write(out, fetch.duration)
    countField.write(out, fetch.worker)
  },
  read: (input) => ({
    token: tokenField.read(input),
    workerName: workerNameField.read(input),
    lockDuration: numberField.read(input),
    max: numberField.read(input),
    duration: numberField.read(input),
    worker: countField.read(input),
  }),
}
const fetchedField = recordField<Fetched>({ job: optionalField(storedJobField), limitedFor: countField, readyAt: countField })

/**
 * Locks up to `count` jobs. Returns the answers to that many consecutive calls of BullMQ, or to fewer, but at least to one. Only
 * the last answer can be without a job. Each further job is locked with the `tokenAfter` the previous one.
 */
export const MoveToActive: CommandType<FetchSeveral, readonly Fetched[]> = command(
  'moveToActive',
  { fetch: fetchField, count: rangeField(1, limits.page), running: numberField },
  listField(fetchedField, limits.page),
  always,
)

/** Which finished jobs are kept: BullMQ's `removeOnComplete` or `removeOnFail`. */
export interface Retention {
  readonly count: number | undefined
  /** Maximum age of a finished job in milliseconds. */
  readonly age: number | undefined
  /** Most jobs that one command removes for their age. */
  readonly limit: number
}

export const destinations = ['completed', 'failed', 'delayed', 'retry', 'waiting', 'unstarted', 'waiting-children'] as const

/** A worker's request to move an active job to another state. Which fields apply depends on `to`. */
export interface Report {
  readonly id: string
  readonly token: string
  /**
   * The target state. `retry`: back of the waiting list, counts as an attempt. `waiting`: front of the list, does not count.
   * `unstarted`: like `waiting`, for a job that was fetched ahead, so it does not count as started either.
   */
  readonly to: (typeof destinations)[number]
  readonly returnValue: string
  readonly failedReason: string | undefined
  readonly stacktrace: string | undefined
  /** Whether the job's return value was dropped because it is too large, or the resource is over quota. */
  readonly isResultLost: boolean
  readonly retention: Retention | undefined
  readonly attempts: number
  readonly maxDataPoints: number
  readonly delay: number
  readonly skipAttempt: boolean
  readonly lifo: boolean
  /** For `waiting-children`: move the job only if this child is still unprocessed. */
  readonly child: { readonly queue: string; readonly id: string } | undefined
  readonly fetch: Fetch | undefined
}

export interface Reported {
  /**
   * Negative: an `ErrorCode`. For `waiting-children`, 1: no child to wait for. For `waiting`: milliseconds left of the rate
   * limit.
   */
  readonly code: number
  readonly next: Fetched | undefined
}

const destinationField = choiceField(destinations)
const retentionField = optionalField(
  recordField<Retention>({ count: optionalField(numberField), age: optionalField(numberField), limit: numberField }),
)
const dataPointsField = rangeField(0, limits.dataPoints)
const childField = optionalField(recordField({ queue: idField, id: idField }))
const nextField = optionalField(fetchField)

/** The codec of a report whose texts have these codecs. */
function reportField(
  returnValue: FieldCodec<string>,
  reason: FieldCodec<string>,
  trace: FieldCodec<string>,
): FieldCodec<Report & Address> {
  const failedReason = optionalField(reason)
  const stacktrace = optionalField(trace)

  return {
    write(out, report) {
      queueField.write(out, report.queue)
      numberField.write(out, report.now)
      idField.write(out, report.id)
      tokenField.write(out, report.token)
      destinationField.write(out, report.to)

      returnValue.write(out, report.returnValue)
      failedReason.write(out, report.failedReason)
      stacktrace.write(out, report.stacktrace)
      flagField.write(out, report.isResultLost)

      retentionField.write(out, report.retention)
      numberField.write(out, report.attempts)
      dataPointsField.write(out, report.maxDataPoints)

      numberField.write(out, report.delay)
      flagField.write(out, report.skipAttempt)
      flagField.write(out, report.lifo)
      childField.write(out, report.child)
      nextField.write(out, report.fetch)
    },
    read: (input) => ({
      queue: queueField.read(input),
      now: numberField.read(input),
      id: idField.read(input),
      token: tokenField.read(input),
      to: destinationField.read(input),
      returnValue: returnValue.read(input),
      failedReason: failedReason.read(input),
      stacktrace: stacktrace.read(input),
      isResultLost: flagField.read(input),
      retention: retentionField.read(input),
      attempts: numberField.read(input),
      maxDataPoints: dataPointsField.read(input),
      delay: numberField.read(input),
      skipAttempt: flagField.read(input),
      lifo: flagField.read(input),
      child: childField.read(input),
      fetch: nextField.read(input),
    }),
  }
}

const reportedField = recordField<Reported>({ code: signedField, next: optionalField(fetchedField) })

/** Moves an active job without storing a return value or stack trace. So it is allowed over quota. */
export const MoveFromActive: CommandType<Report, Reported> = command<Report, Reported>(
  'moveFromActive',
  reportField(
    limitedText('the return value of a short report', 0),
    limitedText('the reason of a short report', limits.shortReason),
    limitedText('the stack trace of a short report', 0),
  ),
  reportedField,
  always,
)

export const MoveFromActiveWithOutput: CommandType<Report, Reported> = command<Report, Reported>(
  'moveFromActiveWithOutput',
  reportField(returnValueField, errorField, errorField),
  reportedField,
  reserve,
)
