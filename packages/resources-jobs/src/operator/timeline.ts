import { displayValue } from '@copycat/utils'
import type { JobGlance } from '../client/job-reader.ts'
import { failureLimits } from '../formats/failures.ts'
import { titleOf } from '../job-search.ts'
import type { JobInfo } from '../job-types.ts'
import type { StepInfo } from '../workflow-types.ts'
import { waitText } from './workflow-texts.ts'

type AnyJob = JobInfo<unknown, unknown>

/** A step, sleep or wait, as an operator reads it. The caller must escape the control characters of its texts. */
export interface TimelineEntry {
  readonly name: string
  /** Such as `sleep` or `wait for a message`. */
  readonly kind: string
  readonly outcome: 'completed' | 'failed' | 'timed out' | 'sleeping' | 'waiting' | 'cut short' | 'stored'
  readonly startedAt: number | undefined
  readonly endedAt: number | undefined
  /** When a sleep or a wait that is under way will end at the latest. */
  readonly dueAt: number | undefined
  readonly attempts: number | undefined
  /** True if the times and attempts cover only the failed attempts that the job remembers, and there may have been more. */
  readonly isPartial?: boolean
  /** Its value, message, counts or error. */
  readonly text: string
  /** False if the queue would refuse a retry from here, as far as these steps show. */
  readonly isRetriable: boolean
}

/** Characters of a value or an error. */
const maxTextLength = 2_000

const kinds = {
  step: 'step',
  sleep: 'sleep',
  message: 'wait for a message',
  addChildren: 'adding children',
  children: 'wait for children',
  addCleanup: 'storing a clean-up',
  withdrawCleanup: 'withdrawing a clean-up',
} as const

const noFacts = { startedAt: undefined, endedAt: undefined, dueAt: undefined, attempts: undefined }

/**
 * The job's stored steps, and then the wait or the failed step at which it stands.
 * @param window what lies outside the job's `steps`, if those are only some.
 */
export function timelineOf(job: AnyJob, window?: Pick<JobGlance, 'hasLaterSteps' | 'isFailedStepEarlier'>): TimelineEntry[] {
  const { steps, state, waitsFor, failedStep, dueAt, error } = job
  const lastKept = steps.findLastIndex(isKept)
  const entries = steps.map((step, at) => entryOf(job, step, state === 'failed' && at > lastKept))
  if (window?.hasLaterSteps === true) return entries

  if (isSleeping(job)) entries.splice(-1, 1, entryOf(job, { ...steps.at(-1)!, kind: 'sleep', outcome: 'unfinished' }, false))
  if (waitsFor !== undefined) {
    const { step: name, kind, since: startedAt } = waitsFor
    const text = `for ${waitText(job)}`
    entries.push({ ...noFacts, name, kind: kinds[kind], outcome: 'waiting', startedAt, dueAt, text, isRetriable: false })
  }

  const isStored = window?.isFailedStepEarlier === true || steps.some(({ name }) => name === failedStep)
  if (failedStep !== undefined && !isStored) {
    const text = error === undefined ? '' : titleOf(error).slice(0, maxTextLength)
    const facts = failureFactsOf(job)
    entries.push({
      ...noFacts,
      ...facts,
      name: failedStep,
      kind: kinds.step,
      outcome: 'failed',
      text,
      isRetriable: state === 'failed',
    })
  }
  return entries
}

/** Whether the job's latest step is a sleep that is under way. A worker of 0.13.0 stores only the date at which one ends. */
export function isSleeping({ state, since, waitsFor, steps }: AnyJob): boolean {
  const step = steps.at(-1)
  if (state !== 'delayed' || waitsFor !== undefined || step === undefined) return false

  return step.kind === undefined ? step.value instanceof Date && Number(step.value) > since : step.outcome === 'unfinished'
}

/**
 * A failed attempt doesn't name its step. So those since the last stored step are taken for the failed step's, with whatever
 * else the handler did in them.
 */
function failureFactsOf({ failures, steps, attemptsMade }: AnyJob): Partial<TimelineEntry> {
  const storedAt = steps.at(-1)?.endedAt ?? 0
  // A retry or a restart numbers the attempts anew.
  const runStart = failures.findLastIndex(({ attempt }, at) => attempt <= (failures[at - 1]?.attempt ?? Infinity))
  const own = failures.slice(runStart).filter(({ startedAt, duration }) => startedAt + duration >= storedAt)
  const [first] = own
  const last = own.at(-1)
  if (first === undefined || last?.attempt !== attemptsMade) return {}

  return {
    startedAt: Math.max(first.startedAt, storedAt),
    endedAt: last.startedAt + last.duration,
    attempts: own.length,
    isPartial: own.length === failureLimits.count && first.attempt > 1 && first.startedAt > storedAt,
  }
}

/** Whether a retry can't forget this step. */
function isKept({ kind, outcome }: StepInfo): boolean {
  return kind === undefined || kind === 'addChildren' || kind === 'children' || (kind === 'message' && outcome !== 'timedOut')
}

function entryOf({ state, dueAt }: AnyJob, step: StepInfo, isRetriable: boolean): TimelineEntry {
  const { name, kind = 'step', startedAt, endedAt, attempts } = step
  const unfinished = state === 'cancelled' || state === 'failed' ? 'cut short' : 'sleeping'
  // "Completed" beside the name of a clean-up would read as if that had run.
  const completed = kind === 'addCleanup' ? 'stored' : 'completed'
  const outcome = ({ completed, failed: 'failed', timedOut: 'timed out', unfinished } as const)[step.outcome]
  return {
    name,
    kind: kinds[kind],
    outcome,
    startedAt,
    endedAt,
    dueAt: outcome === 'sleeping' ? dueAt : undefined,
    attempts: kind === 'step' ? attempts : undefined,
    text: textOf(step),
    isRetriable,
  }
}

/** Only a plain step's value is the application's. The others have fields that a replay needs, which mean nothing to a person. */
function textOf({ kind = 'step', value, error }: StepInfo): string {
  if (error !== undefined) return titleOf(error).slice(0, maxTextLength)
  if (value === undefined) return ''
  if (kind === 'step') return displayValue(value, maxTextLength)

  const fields = value as Record<string, unknown>
  if (kind === 'message') return messageText({ name: String(fields['name']), value: fields['value'] })
  if (kind === 'addChildren') return `${String(fields['added'])} of ${String(fields['total'])} added`
  if (kind !== 'children') return ''

  const ends = ['completed', 'failed', 'cancelled', 'duplicate', 'unfinished'].filter((end) => Number(fields[end]) > 0)
  return ends.map((end) => `${String(fields[end])} ${end}`).join(', ')
}

export function messageText({ name, value }: { readonly name: string; readonly value: unknown }): string {
  return `'${name}'${value === undefined ? '' : ` ${displayValue(value, maxTextLength)}`}`
}
