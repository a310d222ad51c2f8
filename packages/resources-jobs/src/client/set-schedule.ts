import type { ResourceContext } from '@copycat/core'
import { encodeField, opaqueText } from '@copycat/kit'
import { zoneOffsets } from '../calendar/zone-offsets.ts'
import type { JobSpec } from '../formats/job-records.ts'
import {
  type CurrentSchedule,
  type ScheduleSpec,
  scheduleSpecField,
  type StoredSchedule,
} from '../formats/schedule-operations.ts'
import type { Schedule, ScheduleInfo } from '../job-types.ts'
import { readableValue } from './job-values.ts'
import { parseSchedule, scheduleOf } from './parse-schedule.ts'

/** The calls by which {@link setSchedule} reaches the queue. */
export interface ScheduleCalls {
  read(): Promise<CurrentSchedule>
  write(spec: ScheduleSpec): Promise<void>
}

/**
 * Writes a schedule unless the queue already has it.
 * @throws (rejects) {ConfigurationError}
 */
export async function setSchedule(
  { logger, path }: ResourceContext,
  { name, schedule, job }: { readonly name: string; readonly schedule: Schedule; readonly job: JobSpec },
  calls: ScheduleCalls,
): Promise<void> {
  const parsed = parseSchedule(schedule)
  const { spec: old, timeOfDay } = await calls.read()
  const spec = { name, ...parsed, calendar: { ...parsed.calendar, offsets: zoneOffsets(parsed.timeZone, timeOfDay) }, job }
  if (old !== undefined && bytesOf(old) === bytesOf(spec)) return

  await calls.write(spec)

  // Warn only about a real change. The stored time zone offsets change every year, although the schedule is the same.
  if (old === undefined || bytesOf({ ...old, calendar: { ...old.calendar, offsets: spec.calendar.offsets } }) === bytesOf(spec))
    return

  const [before, after] = [old, spec].map((one) => JSON.stringify(scheduleOf(one)))
  const isSameJob = bytesOf({ ...spec, job: old.job }) === bytesOf(spec)
  logger.warn(
    `the schedule '${name}' of '${path}' was replaced: it was ${before}, and is now ${after}`
      + (isSameJob ? '' : `, with different ${old.job.data === job.data ? 'options' : 'data'} for its jobs`),
  )
}

export function scheduleInfoOf<T>(context: ResourceContext, { spec, state }: StoredSchedule): ScheduleInfo<T> {
  const { next, lastJob, lastScheduledAt, skipped } = state
  const last = lastJob === 0 ? undefined : { id: lastJob, scheduledAt: lastScheduledAt }
  return { name: spec.name, schedule: scheduleOf(spec), data: readableValue(context, spec.job.data), next, last, skipped }
}

function bytesOf(spec: ScheduleSpec): string {
  return opaqueText(encodeField(scheduleSpecField, spec))
}
