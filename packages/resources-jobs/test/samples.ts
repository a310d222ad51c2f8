import type { Calendar } from '../src/calendar/calendar.ts'
import type { JobInput, JobSpec } from '../src/formats/job-records.ts'
import type { JobSelector } from '../src/formats/operations.ts'
import type { PageRequest } from '../src/formats/selection-operations.ts'
import type { ScheduleSpec } from '../src/formats/schedule-operations.ts'
import { type Report, StartWorker } from '../src/formats/worker-operations.ts'
import type { JobState } from '../src/index.ts'

const spec: JobSpec = {
  data: 'd\xff',
  name: '',
  group: '',
  key: '',
  keyTtl: 0,
  priority: 0,
  maxAttempts: 2,
  backoffDelay: 50,
  backoffFactor: 2000,
  backoffMaxDelay: 300,
  attemptTimeout: 0,
  maxInterruptions: 10,
  atMostOnce: false,
  traceContext: '',
  schedule: '',
  scheduledAt: 0,
}

export function input(changes: Partial<JobSpec> = {}, others: Partial<JobInput> = {}): JobInput {
  return { spec: { ...spec, ...changes }, delay: 0, runAt: 0, replaces: false, steps: [], ...others }
}

export function report(changes: Partial<Report>): Report {
  return { id: 0, token: 0, outcome: 'completed', delay: 0, error: '', result: '', ...changes }
}

export function byId(id: number): JobSelector {
  return { id, key: '', position: 0 }
}

export function page(state: JobState): PageRequest {
  return { state, after: 0, limit: 10, reverse: false, isBrief: false }
}

export function startWorker(number: number, capacity: number = 1): InstanceType<typeof StartWorker> {
  return new StartWorker({ origin: 1, number, capacity, lockDuration: 200, abandoned: 0 })
}

/** A schedule at 03:00:00 on the first of January and on Mondays, with one change of the clocks. */
export function schedule(name: string, changes: Partial<Calendar> = {}): ScheduleSpec {
  const offsets = [0, 1].map((n) => ({ at: n * 100_000_000, seconds: -3600 * n + 60 }))
  const calendar = {
    every: 0,
    seconds: [0],
    minutes: [0],
    hours: [3],
    days: [1],
    months: [0],
    weekdays: [1],
    offsets,
    ...changes,
  }
  return { name, cron: '0 3 1 1 1', timeZone: 'A/B', calendar, mayOverlap: false, catchesUp: true, job: spec }
}
