import type { JobInfo, ScheduleInfo } from '@copycat/resources-jobs'
import { errorChainOf, framesOf, titleOf } from '@copycat/resources-jobs/internal'
import { formatValue } from '@copycat/utils'
import { escapeControls } from '@copycat/utils/internal'

// A job's strings and values are untrusted input. So each is converted to a bounded string here, without control characters.

type AnyJob = JobInfo<unknown, unknown>

/** A job in a list. */
export interface JobRow extends Pick<AnyJob, 'id' | 'state' | 'name' | 'since' | 'attemptsMade' | 'dueAt' | 'session'> {
  readonly error: string | undefined
  readonly data: string | undefined
  readonly result: string | undefined
}

/** A job on its own page. */
export interface JobDetails extends Omit<AnyJob, 'error' | 'schedule' | 'decodeFailure'> {
  readonly data: string | undefined
  readonly result: string | undefined
  readonly progress: string | undefined
  /** The error, and then its causes. */
  readonly errors: readonly { readonly title: string; readonly stack: string }[]
  /** The name of the schedule. */
  readonly schedule: string | undefined
  readonly decodeFailure: string | undefined
}

/** Maximum characters shown for a cell in the job list, for a step's value, and for a value on the job's own page. */
const maxLength = { row: 300, step: 2_000, page: 20_000 } as const

export function jobRow(job: AnyJob): JobRow {
  const { id, state, name, since, attemptsMade, dueAt, session, error, data, result, decodeFailure } = job
  return {
    id,
    state,
    since,
    attemptsMade,
    dueAt,
    session,
    name: ifPresent(name, line),
    error: ifPresent(error, (present) => line(titleOf(present))),
    data: ifPresent(data, valueLine) ?? ifPresent(decodeFailure, () => 'cannot be decoded here'),
    result: ifPresent(result, valueLine),
  }
}

export function jobDetails({ error, decodeFailure, ...job }: AnyJob): JobDetails {
  const block = (value: unknown): string => lines(formatValue(value, maxLength.page, 2))
  return {
    ...job,
    name: ifPresent(job.name, escapeControls),
    key: ifPresent(job.key, escapeControls),
    group: ifPresent(job.group, escapeControls),
    traceContext: ifPresent(job.traceContext, escapeControls),
    schedule: ifPresent(job.schedule?.name, escapeControls),
    data: ifPresent(job.data, block),
    result: ifPresent(job.result, block),
    progress: ifPresent(job.progress, block),
    steps: job.steps.map(({ name, value, error }) => ({
      name: line(name),
      value: (error ? 'failed with ' : '') + escapeControls(formatValue(error ?? value, maxLength.step)),
    })),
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
  return { ...schedule, name: line(schedule.name), data: ifPresent(schedule.data, valueLine) }
}

function line(text: string): string {
  return escapeControls(text.length > maxLength.row ? `${text.slice(0, maxLength.row)}…` : text)
}

function lines(text: string): string {
  return text.split('\n').map(escapeControls).join('\n')
}

function valueLine(value: unknown): string {
  return escapeControls(formatValue(value, maxLength.row))
}

function ifPresent<T>(value: T | undefined, format: (value: T) => string): string | undefined {
  return value === undefined ? undefined : format(value)
}
