import type { Restoration, Upsert } from '../src/formats/commands.ts'
import type { DeduplicationRule, JobDefinition, NewJob } from '../src/formats/records.ts'
import type { Fetch, FetchSeveral, Report } from '../src/formats/worker-commands.ts'

/** The queue and the date of most operations in these tests. */
export const at: { readonly queue: string; readonly now: number } = { queue: 'bull:q', now: 5_000 }

export function newJob(definition: Partial<JobDefinition> = {}, options: Partial<NewJob> = {}): NewJob {
  const blank = { id: '', delay: 0, priority: 0, schedulerId: '', deduplicationId: '', parentQueue: '', parentId: '' }
  return {
    definition: {
      queue: at.queue,
      name: 'n',
      data: '{}',
      opts: '{}',
      timestamp: at.now,
      onFailure: 'wait',
      ...blank,
      ...definition,
    },
    lifo: false,
    waitsForChildren: false,
    deduplication: undefined,
    ...options,
  }
}

export function parentJob(id: string, definition: Partial<JobDefinition> = {}): NewJob {
  return newJob({ id, ...definition }, { waitsForChildren: true })
}

export function childOf(parentId: string, definition: Partial<JobDefinition> = {}): NewJob {
  return newJob({ parentQueue: at.queue, parentId, ...definition })
}

export function rule(changes: Partial<DeduplicationRule> = {}): DeduplicationRule {
  return { ttl: 0, extend: false, replace: false, reschedule: false, keepLastIfActive: false, ...changes }
}

export function fetch(changes: Partial<Fetch> = {}): Fetch {
  return { token: 't', workerName: '', lockDuration: 1_000, max: 0, duration: 0, worker: 0, ...changes }
}

export function fetchOne(changes: Partial<Fetch> = {}): FetchSeveral {
  return { fetch: fetch(changes), count: 1, running: 0 }
}

/** A token as the main loop of BullMQ's `Worker` makes it. */
export function loopToken(counter: number): string {
  return `0f8fad5b-d9cb-469f-a165-70867728950e:${counter}`
}

export function report(id: string, changes: Partial<Report> = {}): Report {
  const none = { failedReason: undefined, stacktrace: undefined, retention: undefined, child: undefined, fetch: undefined }
  const flags = { isResultLost: false, skipAttempt: false, lifo: false }
  return {
    id,
    token: 't',
    to: 'completed',
    returnValue: '',
    attempts: 0,
    maxDataPoints: 0,
    delay: 0,
    ...none,
    ...flags,
    ...changes,
  }
}

export function upsert(id: string, changes: Partial<Upsert> = {}): Upsert {
  const iteration = { date: 0, opts: '{"a":1}', priority: 0, lifo: false }
  return {
    id,
    name: 'n',
    data: '{}',
    template: '{}',
    repeat: '{}',
    every: 1_000,
    offset: 0,
    startDate: 0,
    ...iteration,
    ...changes,
  }
}

export const noRestoration: Restoration = {
  job: undefined,
  successor: undefined,
  attachment: undefined,
  scheduler: undefined,
  deduplication: undefined,
}
