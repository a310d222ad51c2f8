import type { JobGroup, JobInfo, ScheduleInfo } from '@copycat/resources-jobs'
import {
  childrenText,
  errorChainOf,
  framesOf,
  isHeldCleanup,
  mayHaveDroppedData,
  titleOf,
  waitText,
} from '@copycat/resources-jobs/internal'
import { displayValue } from '@copycat/utils'
import { escapeControls } from '@copycat/utils/internal'
import { line, lines, shortName, wholeLine, wholeName } from './printable.ts'

// A job's strings and values are untrusted input. So each is converted to a bounded string here, without control characters.

type AnyJob = JobInfo<unknown, unknown>

/** What a job's row and its page both have. */
interface JobLabels {
  readonly name: string | undefined
  readonly group: string | undefined
  /** The exact name of the group, encoded as in a URL. */
  readonly encodedGroup: string | undefined
  readonly mayHaveDroppedData: boolean
  readonly atMostOnce: boolean
  /** What the job waits for. `encodedName` is the first message that would end the wait, encoded as in a URL. */
  readonly wait:
    | { readonly text: string; readonly step: string; readonly since: number; readonly encodedName: string }
    | undefined
  readonly parent: number | undefined
  readonly children: string | undefined
  readonly cleanupOf: number | undefined
  /** Whether the job is a clean-up that waits for those before it. */
  readonly isHeld: boolean
}

/** A job in a list. */
export interface JobRow extends JobLabels, Pick<AnyJob, 'id' | 'state' | 'since' | 'attemptsMade' | 'dueAt' | 'session'> {
  readonly stopReason: AnyJob['stopReason']
  readonly error: string | undefined
  readonly data: string | undefined
  readonly result: string | undefined
}

/** A job on its own page. */
export interface JobDetails
  extends JobLabels, Omit<AnyJob, 'error' | 'schedule' | 'decodeFailure' | 'waitsFor' | 'steps' | 'messages' | keyof JobLabels> {
  readonly steps: readonly { readonly name: string; readonly value: string }[]
  readonly data: string | undefined
  readonly result: string | undefined
  readonly progress: string | undefined
  /** The error, and then its causes. */
  readonly errors: readonly { readonly title: string; readonly stack: string }[]
  /** The name of the schedule. */
  readonly schedule: string | undefined
  readonly decodeFailure: string | undefined
}

/** A group in a list, or above its jobs. */
export interface GroupRow extends Omit<JobGroup, 'concurrency'> {
  /** The exact name, encoded as in a URL. */
  readonly encodedName: string
  /** JSON has no Infinity. */
  readonly concurrency: number | 'unlimited' | null
}

/** Maximum characters shown for a value in the job list, for a step's value, and for a value on the job's own page. */
const maxLength = { row: 300, step: 2_000, page: 20_000 } as const

export function jobRow(job: AnyJob): JobRow {
  const { id, state, since, attemptsMade, dueAt, session, stopReason, error, result, decodeFailure } = job
  return {
    id,
    state,
    since,
    attemptsMade,
    dueAt,
    session,
    stopReason,
    ...labelsOf(job, shortName),
    error: ifPresent(error, (present) => line(titleOf(present))),
    data: ifPresent(keptDataOf(job), valueLine) ?? ifPresent(decodeFailure, () => 'cannot be decoded here'),
    result: ifPresent(result, valueLine),
  }
}

export function jobDetails(whole: AnyJob): JobDetails {
  const { error, decodeFailure, waitsFor: _waitsFor, messages: _messages, ...job } = whole
  const block = (value: unknown): string => lines(displayValue(value, maxLength.page, 2))
  return {
    ...job,
    ...labelsOf(whole, wholeName),
    key: ifPresent(job.key, wholeName),
    traceContext: ifPresent(job.traceContext, wholeLine),
    schedule: ifPresent(job.schedule?.name, wholeName),
    data: ifPresent(keptDataOf(whole), block),
    result: ifPresent(job.result, block),
    progress: ifPresent(job.progress, block),
    steps: job.steps.map(({ name, value, error }) => ({
      name: shortName(name),
      value: error ? `failed with ${line(titleOf(error))}` : escapeControls(displayValue(value, maxLength.step)),
    })),
    ...(job.failedStep !== undefined && { failedStep: wholeName(job.failedStep) }),
    ...(job.cleanups && { cleanups: job.cleanups.map(({ step, id }) => ({ step: shortName(step), id })) }),
    failures: job.failures.map((failure) => ({ ...failure, error: wholeLine(failure.error) })),
    errors: errorChainOf(error).map((each) => ({
      title: lines(titleOf(each)),
      stack: lines(framesOf(each).replace(/^ +/gm, '')),
    })),
    decodeFailure: ifPresent(decodeFailure, (failure) =>
      line(failure.error instanceof Error ? failure.error.message : 'unknown reason'),
    ),
  }
}

export function scheduleRow(schedule: ScheduleInfo<unknown>): ScheduleInfo<string> {
  return { ...schedule, name: shortName(schedule.name), data: ifPresent(schedule.data, valueLine) }
}

export function groupRow({ name, concurrency, ...group }: JobGroup): GroupRow {
  return {
    ...group,
    name: shortName(name),
    encodedName: encodeURIComponent(name),
    concurrency: concurrency === Infinity ? 'unlimited' : concurrency,
  }
}

function labelsOf(job: AnyJob, format: (text: string) => string): JobLabels {
  return {
    name: ifPresent(job.name, format),
    group: ifPresent(job.group, format),
    encodedGroup: ifPresent(job.group, encodeURIComponent),
    mayHaveDroppedData: mayHaveDroppedData(job),
    atMostOnce: job.atMostOnce === true,
    wait: job.waitsFor && {
      text: waitText(job)!,
      step: format(job.waitsFor.step),
      since: job.waitsFor.since,
      encodedName: encodeURIComponent(job.waitsFor.names[0] ?? ''),
    },
    parent: job.parent,
    children: childrenText(job),
    cleanupOf: job.cleanupOf,
    isHeld: isHeldCleanup(job),
  }
}

function keptDataOf({ data, isDataDropped = false }: AnyJob): unknown {
  return isDataDropped ? undefined : data
}

function valueLine(value: unknown): string {
  return escapeControls(displayValue(value, maxLength.row))
}

function ifPresent<T>(value: T | undefined, format: (value: T) => string): string | undefined {
  return value === undefined ? undefined : format(value)
}
