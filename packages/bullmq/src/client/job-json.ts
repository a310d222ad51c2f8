import { createHash } from 'node:crypto'
import type { JobJson, JobsOptions, KeepJobs, ParentKeyOpts } from 'bullmq'
import { ConfigurationError } from '@copycat/utils'
import type { Iteration } from '../formats/commands.ts'
import { limits } from '../formats/fields.ts'
import { type FailureRule, jsonOf, type NewJob, type StoredJob } from '../formats/records.ts'
import type { Report, Retention } from '../formats/worker-commands.ts'
import { whole } from './queue-connection.ts'

/** Maps each rule for a failed child to the flag that BullMQ sets for it in `job.parent`. */
const failureFlags = {
  failParent: 'fpof',
  continueParent: 'cpof',
  ignoreDependency: 'idof',
  removeDependency: 'rdof',
} as const

/** BullMQ's default of `limit` in `removeOnComplete` and `removeOnFail`. */
const defaultRemovalLimit = 1_000

export function newJobOf(queue: string, job: JobJson, id: string | undefined, parentOptions: ParentKeyOpts = {}): NewJob {
  const { opts, parent } = job
  if (Number.isNaN(Number(opts.delay ?? 0))) throw new ConfigurationError('delay', opts.delay, 'must be a number of milliseconds')

  const rule = (opts.deduplication ?? undefined) as (JobsOptions['deduplication'] & { reschedule?: boolean }) | undefined
  const rules = Object.keys(failureFlags) as (keyof typeof failureFlags)[]
  const onFailure: FailureRule = (parent && rules.find((name) => parent[failureFlags[name]])) ?? 'wait'

  return {
    definition: {
      queue,
      id: textOf(id),
      name: textOf(job.name),
      data: job.data ?? '{}',
      opts: optionsJsonOf(opts),
      timestamp: whole(job.timestamp),
      delay: whole(Math.ceil(opts.delay ?? 0)),
      priority: priorityOf(opts.priority),
      schedulerId: textOf(job.repeatJobKey),
      deduplicationId: textOf(rule?.id),
      parentQueue: textOf(parent?.queueKey),
      parentId: textOf(parent?.id),
      onFailure,
    },
    lifo: Boolean(opts.lifo),
    waitsForChildren: Boolean(parentOptions.addToWaitingChildren),
    deduplication:
      rule !== undefined && textOf(rule.id) !== ''
        ? {
            ttl: whole(rule.ttl),
            extend: Boolean(rule.extend),
            replace: Boolean(rule.replace),
            reschedule: Boolean(rule.reschedule),
            keepLastIfActive: Boolean(rule.keepLastIfActive),
          }
        : undefined,
  }
}

/** @throws {ConfigurationError} for a priority that servers would otherwise store as 0, which is the most urgent. */
export function priorityOf(priority: number | undefined): number {
  if (Number(priority ?? 0) >= 0) return whole(priority)
  throw new ConfigurationError('priority', priority, 'must be a number of at least 0')
}

/** Searches for infinite numbers only if one may have become `null`, because a replacer makes `JSON.stringify` much slower. */
function optionsJsonOf(opts: object): string {
  const json = JSON.stringify(opts)
  return json.includes('null') ? JSON.stringify(opts, (_, field: unknown) => finite(field)) : json
}

/** JSON turns infinite numbers into `null`, so `attempts: Infinity` would mean a single attempt. */
function finite(value: unknown): unknown {
  return value === Infinity || value === -Infinity ? Math.sign(value) * Number.MAX_SAFE_INTEGER : value
}

export function jobJsonOf(job: StoredJob): JobJson {
  const { parentQueue, parentId, onFailure } = job
  const hasParent = parentId !== ''
  const flag = onFailure === 'wait' ? {} : { [failureFlags[onFailure]]: true }

  const json = {
    id: job.id,
    name: job.name,
    data: job.data,
    opts: parsed(job.opts) ?? {},
    progress: job.progress === '' ? 0 : parsed(job.progress),
    timestamp: job.timestamp,
    delay: job.delay,
    priority: job.priority,
    attemptsMade: job.attemptsMade,
    attemptsStarted: job.attemptsStarted,
    stalledCounter: job.stalledCounter,
    processedOn: unlessEmpty(job.processedOn),
    finishedOn: unlessEmpty(job.finishedOn),
    processedBy: unlessEmpty(job.processedBy),
    returnvalue: job.state === 'completed' ? jsonOf(job.returnValue) : undefined,
    failedReason: unlessEmpty(job.failedReason),
    stacktrace: unlessEmpty(job.stacktrace),
    deferredFailure: unlessEmpty(job.deferredFailure),
    repeatJobKey: unlessEmpty(job.schedulerId),
    deduplicationId: unlessEmpty(job.deduplicationId),
    parentKey: hasParent ? `${parentQueue}:${parentId}` : undefined,
    parent: hasParent ? { id: parentId, queueKey: parentQueue, ...flag } : undefined,
  }
  return json as JobJson
}

/** Encodes a job's return value as JSON. `null` and `undefined` become `''`, which can be stored even over quota. */
export function returnValueOf(value: unknown): string {
  const json = JSON.stringify(value) as string | undefined
  return json === undefined || json === 'null' ? '' : json
}

/** Parses JSON, or returns undefined. Servers do not validate JSON, and one malformed job must not break a list of jobs. */
export function parsed(json: string): unknown {
  try {
    return JSON.parse(json)
  } catch {
    return undefined
  }
}

/** Converts a value to a string, as Redis does. JavaScript callers may pass numbers as job ids and log rows. */
export function textOf(value: string | number | null | undefined): string {
  return String(value ?? '')
}

export function tokenOf(token: string | undefined): string {
  const text = textOf(token)
  return text.length <= limits.token ? text : createHash('sha256').update(text).digest('hex')
}

export function retentionOf(keep: boolean | number | KeepJobs | undefined | null): Retention | undefined {
  let rule: { count?: number; age?: number; limit?: number } = {}
  if (typeof keep === 'object') rule = keep ?? {}
  else if (typeof keep === 'number') rule = { count: keep }
  else if (keep) rule = { count: 0 }

  const count = typeof rule.count === 'number' && rule.count >= 0 ? whole(rule.count) : undefined
  const age = typeof rule.age === 'number' ? whole(rule.age * 1000) : undefined
  return count === undefined && age === undefined ? undefined : { count, age, limit: whole(rule.limit ?? defaultRemovalLimit) }
}

/** Drops the oldest of a job's stack traces, one per failed attempt, until their JSON fits into `limits.text`. */
export function shortenedStacktrace(json: string): string {
  if (json.length <= limits.text) return json

  const traces = (JSON.parse(json) as string[]).map((trace) => String(trace).slice(0, limits.text / 8))
  let length = 0
  const first = traces.findLastIndex((trace) => {
    length += JSON.stringify(trace).length + 1
    return length >= limits.text
  })

  return JSON.stringify(traces.slice(first + 1))
}

export function iterationOf(date: number | undefined, opts: JobsOptions): Iteration {
  return { date: whole(date), opts: withoutNulls(opts), priority: priorityOf(opts.priority), lifo: Boolean(opts.lifo) }
}

/**
 * JSON without `null` fields. BullMQ sets scheduler options to `null`, and expects them to be missing when it reads them back.
 */
export function withoutNulls(value: object): string {
  return JSON.stringify(value, (_, field: unknown) => finite(field) ?? undefined)
}

export function failureOf(fields: Record<string, unknown> = {}): Pick<Report, 'failedReason' | 'stacktrace'> {
  const text = (name: string): string | undefined => (fields[name] === undefined ? undefined : textOf(fields[name] as string))
  return { failedReason: text('failedReason'), stacktrace: text('stacktrace') }
}

/** Converts 0 and `''`, which mean "not set" on the servers, to the `undefined` that BullMQ expects. */
export function unlessEmpty<T extends string | number>(value: T | undefined): T | undefined {
  return value === 0 || value === '' ? undefined : value
}
