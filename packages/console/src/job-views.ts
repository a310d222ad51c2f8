import type { JobGroup, JobInfo, ScheduleInfo } from '@copycat/resources-jobs'
import {
  childCountsOf,
  childrenText,
  errorChainOf,
  framesOf,
  type glanceAt,
  isHeldCleanup,
  isSleeping,
  mayHaveDroppedData,
  messageText,
  type TimelineEntry,
  timelineOf,
  titleOf,
  waitText,
} from '@copycat/resources-jobs/internal'
import { displayValue } from '@copycat/utils'
import { escapeControls } from '@copycat/utils/internal'
import { line, lines, shortName, wholeLine, wholeName } from './printable.ts'

// A job's strings and values are untrusted input. So each is converted to a bounded string here, without control characters.

type AnyJob = JobInfo<unknown, unknown>

type Glance = NonNullable<Awaited<ReturnType<typeof glanceAt>>>

/** The wait that a job is in. What a request must name exactly is also encoded as in a URL. */
interface WaitView {
  readonly text: string
  readonly step: string
  readonly encodedStep: string
  readonly since: number
  /** The messages that would end the wait. */
  readonly messages: readonly { readonly name: string; readonly encodedName: string }[]
  /** How often the job had restarted, because its next run may have a wait of the same name. */
  readonly restarts: number
}

/** What a job's row and its page both have. */
interface JobLabels {
  readonly name: string | undefined
  readonly group: string | undefined
  /** The exact name of the group, encoded as in a URL. */
  readonly encodedGroup: string | undefined
  readonly mayHaveDroppedData: boolean
  readonly atMostOnce: boolean
  readonly wait: WaitView | undefined
  readonly parent: number | undefined
  readonly children: string | undefined
  readonly cleanupOf: number | undefined
  readonly failedStep: string | undefined
  /** Whether the job is a clean-up that waits for those before it. */
  readonly isHeld: boolean
}

/** A job in a list. */
export interface JobRow extends JobLabels, Pick<AnyJob, 'id' | 'state' | 'since' | 'attemptsMade' | 'dueAt' | 'session'> {
  readonly stopReason: AnyJob['stopReason']
  readonly latestStep: { readonly name: string; readonly isSleeping: boolean } | undefined
  readonly error: string | undefined
  readonly data: string | undefined
  readonly result: string | undefined
}

/** A job on its own page. */
export interface JobDetails
  extends JobLabels, Omit<AnyJob, 'error' | 'schedule' | 'decodeFailure' | 'waitsFor' | 'steps' | 'messages' | keyof JobLabels> {
  readonly timeline: readonly (TimelineEntry & { readonly encodedName: string })[]
  /** How many steps come before those of the timeline. */
  readonly earlierSteps: number
  readonly childCounts: AnyJob['children']
  /** The first of the unread messages. */
  readonly messages: readonly { readonly text: string; readonly sentAt: number | undefined }[]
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

/** Maximum characters shown for a value in the job list, and for a value on the job's own page. */
const maxLength = { row: 300, page: 20_000 } as const

export function jobRow(job: AnyJob): JobRow {
  const { id, state, since, attemptsMade, dueAt, session, stopReason, error, result, decodeFailure } = job
  const step = job.steps.at(-1)
  return {
    id,
    state,
    since,
    attemptsMade,
    dueAt,
    session,
    stopReason,
    ...labelsOf(job, shortName),
    latestStep: step && { name: shortName(step.name), isSleeping: isSleeping(job) },
    error: ifPresent(error, (present) => line(titleOf(present))),
    data: ifPresent(keptDataOf(job), valueLine) ?? ifPresent(decodeFailure, () => 'cannot be decoded here'),
    result: ifPresent(result, valueLine),
  }
}

export function jobDetails(glance: Glance): JobDetails {
  const { job: whole, firstStep } = glance
  const { error, decodeFailure, waitsFor: _waitsFor, steps: _steps, messages = [], ...job } = whole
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
    timeline: timelineOf(whole, glance).map((entry) => ({
      ...entry,
      name: wholeName(entry.name),
      encodedName: encodeURIComponent(entry.name),
      text: wholeLine(entry.text),
    })),
    earlierSteps: firstStep,
    childCounts: childCountsOf(whole),
    messages: messages.map((message) => ({ text: wholeLine(messageText(message)), sentAt: message.sentAt })),
    ...(job.cleanups && { cleanups: job.cleanups.map(({ step, id }) => ({ step: wholeName(step), id })) }),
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
      encodedStep: encodeURIComponent(job.waitsFor.step),
      since: job.waitsFor.since,
      messages: job.waitsFor.names.map((name) => ({ name: format(name), encodedName: encodeURIComponent(name) })),
      restarts: job.restarts ?? 0,
    },
    parent: job.parent,
    children: childrenText(job),
    cleanupOf: job.cleanupOf,
    failedStep: ifPresent(job.failedStep, format),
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
