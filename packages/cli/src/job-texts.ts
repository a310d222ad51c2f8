import type { SessionOrigin } from '@copycat/protocol'
import type { JobError, JobGroup, JobInfo, JobQueueSettings, JobState, ScheduleInfo } from '@copycat/resources-jobs'
import {
  childrenText,
  errorChainOf,
  framesOf,
  mayHaveDroppedData,
  messageText,
  queueLimitsOf,
  type TimelineEntry,
  timelineOf,
  titleOf,
  visibleName,
  waitText,
} from '@copycat/resources-jobs/internal'
import { displayValue } from '@copycat/utils'
import { escapeControls } from '@copycat/utils/internal'
import { countText, durationText, intervalText, timeText } from './quantities.ts'
import { table } from './table.ts'

// A job's strings and values are untrusted input. So each is printed with a bounded length, and without control characters.

/** A job with the client that runs it, if the job is active and the caller has the permission to list sessions. */
export type ListedJob = JobInfo<unknown, unknown> & { readonly worker?: SessionOrigin | undefined }

type Column = readonly [head: string, cell: (job: ListedJob) => string | number]

/** Maximum characters printed for a table cell, and for the data, progress or result in `jobs show`. */
const maxLength = { cell: 100, value: 20_000 } as const

const droppedData = 'None is kept. The queue drops data of more than 512 bytes when a job is completed or cancelled.'
const droppedHistory =
  'The queue has needed the room, and dropped the steps and messages of this job, and data of over 512 bytes.'

const since: Column = ['SINCE', (job) => timeText(job.since)]
const attempts: Column = ['ATTEMPTS', (job) => job.attemptsMade]
const due: Column = ['DUE', (job) => (job.dueAt === undefined ? '' : timeText(job.dueAt))]
const session: Column = ['SESSION', (job) => job.session ?? '']
const worker: Column = ['CLIENT', (job) => job.worker?.name ?? '']
const error: Column = ['ERROR', (job) => (job.error === undefined ? '' : shortened(titleOf(job.error).split('\n', 1)[0]!))]
const data: Column = ['DATA', (job) => (mayHaveDroppedData(job) ? '(not kept)' : valueCell(job.data))]
const result: Column = ['RESULT', (job) => valueCell(job.result)]

const columnsByState: Readonly<Record<JobState | 'all', readonly Column[]>> = {
  all: [['STATE', (job) => job.state], since, attempts, error, data, result],
  failed: [since, attempts, error, data],
  active: [since, attempts, session, worker, data],
  waiting: [since, attempts, data],
  delayed: [due, attempts, data],
  retrying: [due, attempts, error, data],
  completed: [since, attempts, data, result],
  cancelled: [since, attempts, data],
}

/** A table of the jobs in one state or in all, and their number. */
export function jobsText(state: JobState | 'all', jobs: readonly ListedJob[]): string {
  const labels: Column[] = [
    ['NAME', (job) => shortened(job.name ?? '')],
    ['GROUP', (job) => shortened(job.group ?? '')],
    ['PARENT', (job) => job.parent ?? ''],
    ['CLEANS UP AFTER', (job) => job.cleanupOf ?? ''],
    ['FAILED STEP', (job) => shortened(job.failedStep ?? '')],
    ['LATEST STEP', (job) => shortened(job.steps.at(-1)?.name ?? '')],
    ['WAITS IN', (job) => shortened(job.waitsFor?.step ?? '')],
    ['WAITS FOR', (job) => shortened(waitText(job) ?? '')],
    ['WAITS SINCE', (job) => (job.waitsFor === undefined ? '' : timeText(job.waitsFor.since))],
    ['STOPPING', (job) => job.stopReason ?? ''],
  ]
  const usedLabels = labels.filter(([, cell]) => jobs.some((job) => cell(job) !== ''))

  const columns: Column[] = [['ID', (job) => job.id], ...usedLabels, ...columnsByState[state]]
  const heads = columns.map(([head]) => head)
  const rows = jobs.map((job) => columns.map(([, cell]) => cell(job)))
  return `${table(heads, rows)}${countText(jobs.length, state === 'all' ? 'job' : `${state} job`)}\n`
}

/**
 * Formats one job in full. Every line of job-supplied text is indented, so that it cannot be mistaken for the CLI's own output.
 */
export function jobText(job: ListedJob): string {
  const limit = job.maxAttempts === Infinity ? '' : ` of ${job.maxAttempts}`
  const total = job.countedAttempts === undefined ? '' : ` (${job.attemptsMade} in all)`
  const interruptions = job.interruptions === 0 ? '' : `, interrupted ${countText(job.interruptions, 'time')} in a row`
  const atMostOnce = job.atMostOnce === true ? ' (atMostOnce)' : ''
  const awaited = waitText(job)
  const waitDetails = job.waitsFor ? ` since ${timeText(job.waitsFor.since)}, in the step '${job.waitsFor.step}'` : ''
  const facts = {
    id: job.id,
    name: job.name,
    state: `${job.state} since ${timeText(job.since)}`,
    stopping: job.stopReason === undefined ? undefined : `told to stop by a ${job.stopReason}, but its handler is still running`,
    waits: awaited === undefined ? undefined : `for ${awaited}${waitDetails}`,
    failed: job.failedStep === undefined ? undefined : `in the step '${job.failedStep}'`,
    unread: job.unreadMessages === undefined ? undefined : countText(job.unreadMessages, 'message'),
    parent: job.parent,
    children: childrenText(job),
    cleans: job.cleanupOf === undefined ? undefined : `up after job ${job.cleanupOf}`,
    restarts: job.restarts,
    added: timeText(job.addedAt),
    due: job.dueAt === undefined ? undefined : timeText(job.dueAt),
    attempts: `${job.countedAttempts ?? job.attemptsMade}${limit}${total}${atMostOnce}${interruptions}`,
    session: job.session,
    client: job.worker?.name,
    priority: job.priority,
    key: job.key,
    group: job.group,
    schedule: job.schedule?.name,
    trace: job.traceContext,
  }

  const value = (each: unknown): string[] => (each === undefined ? [] : displayValue(each, maxLength.value, 2).split('\n'))
  const sections = {
    Data: mayHaveDroppedData(job) ? [job.isHistoryDropped === true ? 'None is kept.' : droppedData] : value(job.data),
    Progress: value(job.progress),
    Steps: job.isHistoryDropped === true ? [droppedHistory] : timelineOf(job).flatMap(stepLines),
    'Unread messages': (job.messages ?? []).flatMap(messageLines),
    'Clean-ups': (job.cleanups ?? []).map(({ step, id }) => `${visibleName(step)}: ${id === undefined ? 'stored' : `job ${id}`}`),
    Result: value(job.result),
    'Failed attempts': job.failures.map(failureText),
    Error: errorChainOf(job.error).flatMap((each, depth) => `${depth > 0 ? 'Caused by ' : ''}${stackOf(each)}`.split('\n')),
  }

  return [
    ...Object.entries(facts).flatMap(([name, fact]) => (fact === undefined ? [] : [name.padEnd(10) + visibleName(String(fact))])),
    ...Object.entries(sections).flatMap(([head, lines]) =>
      lines.length === 0 ? [] : ['', head, ...lines.map((line) => `  ${line}`)],
    ),
  ]
    .map((line) => `${escapeControls(line)}\n`)
    .join('')
}

/** A job for `--json`, in which only `isDataDropped` stands for dropped data. */
export function jobJson(job: ListedJob): ListedJob {
  return job.isDataDropped === true ? { ...job, data: undefined } : job
}

/**
 * A table of schedules, and their number.
 * @param now milliseconds since 1970.
 */
export function schedulesText(schedules: readonly ScheduleInfo<unknown>[], now: number): string {
  const rows = schedules.map((each) => {
    const { name, schedule, next, last, skipped } = each
    return [
      shortened(name),
      schedule.cron === undefined
        ? `every ${intervalText(schedule.every)}`
        : shortened(`${schedule.cron} (${schedule.timeZone ?? 'UTC'})`),
      `${timeText(next)} (in ${durationText(Math.max(0, next - now))})`,
      last?.id ?? '',
      skipped,
      valueCell(each.data),
    ]
  })
  return `${table(['NAME', 'SCHEDULE', 'NEXT', 'LAST JOB', 'SKIPPED', 'DATA'], rows)}${countText(rows.length, 'schedule')}\n`
}

/** A table of groups, and their number. */
export function groupsText(groups: readonly JobGroup[]): string {
  const states = ['waiting', 'delayed', 'retrying', 'active', 'failed'] as const
  const rows = groups.map((group) => {
    const { name, oldestAge, isPaused, concurrency, rateLimit } = group
    return [
      shortened(name),
      ...states.map((state) => group[state]),
      oldestAge === 0 ? '' : durationText(oldestAge),
      isPaused ? 'yes' : '',
      concurrency === Infinity ? 'unlimited' : String(concurrency ?? ''),
      rateLimit === null ? '' : `${rateLimit.max} in ${durationText(rateLimit.duration)}`,
    ]
  })

  const heads = ['GROUP', ...states.map((state) => state.toUpperCase()), 'OLDEST', 'PAUSED', 'CONCURRENCY', 'RATE LIMIT']
  return `${table(heads, rows)}${countText(rows.length, 'group')}\n`
}

/** The limits of a queue in one line, or nothing if it has none. */
export function queueLimitsText(settings: JobQueueSettings): string {
  const limits = queueLimitsOf(settings)
  return limits.length === 0 ? '' : `The queue's limits: ${limits.join('; ')}.\n\n`
}

function stepLines({
  name,
  kind,
  outcome,
  startedAt,
  endedAt,
  dueAt,
  attempts: tries,
  isPartial,
  text,
}: TimelineEntry): string[] {
  const atLeast = isPartial === true ? 'at least ' : ''
  const facts = [
    kind,
    startedAt !== undefined && timeText(startedAt),
    startedAt !== undefined && endedAt !== undefined && `took ${atLeast}${durationText(Math.max(0, endedAt - startedAt))}`,
    dueAt !== undefined && `until ${timeText(dueAt)}`,
    tries !== undefined && atLeast + countText(tries, 'attempt'),
  ]
  const summary =
    outcome === 'completed' && text !== '' ? text : `${outcome}${outcome === 'failed' ? ' with' : ''} ${text}`.trimEnd()
  return [`${visibleName(name)}: ${summary}`, `  ${facts.filter(Boolean).join(', ')}`]
}

function messageLines(message: NonNullable<ListedJob['messages']>[number]): string[] {
  return [messageText(message), ...(message.sentAt === undefined ? [] : [`  sent ${timeText(message.sentAt)}`])]
}

function failureText(failure: ListedJob['failures'][number]): string {
  const when = `${timeText(failure.startedAt)} for ${durationText(failure.duration)}`
  return `${failure.attempt}. ${when} in session ${failure.session}: ${failure.error}`
}

function stackOf(thrown: JobError): string {
  return `${titleOf(thrown)}\n${framesOf(thrown)}`.trimEnd()
}

function valueCell(value: unknown): string {
  return value === undefined ? '' : displayValue(value, maxLength.cell)
}

function shortened(text: string): string {
  return text.length > maxLength.cell ? `${text.slice(0, maxLength.cell)}…` : text
}
