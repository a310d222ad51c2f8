import {
  booleanResult,
  type CommandType,
  countField,
  defineCommand,
  defineQuery,
  defineScheduledCommand,
  type FieldCodec,
  flagField,
  noField,
  noResult,
  optionalField,
  type QueryType,
  recordField,
  type ScheduledCommandType,
} from '@copycat/kit'
import { type Calendar, calendarField } from '../calendar/calendar.ts'
import { nameField } from './fields.ts'
import { type JobSpec, specField } from './job-records.ts'

/** A schedule as a client sets it. */
export interface ScheduleSpec {
  readonly name: string
  /** `cron` and `timeZone` as the application wrote them, for display only. Servers compute occurrences from `calendar`. */
  readonly cron: string
  readonly timeZone: string
  readonly calendar: Calendar
  readonly mayOverlap: boolean
  /** Whether the latest missed occurrence still adds a job after an outage (the option `missed: 'last'`). */
  readonly catchesUp: boolean
  /** Each occurrence adds a job with this data and these options. */
  readonly job: JobSpec
}

export const scheduleSpecField: FieldCodec<ScheduleSpec> = recordField<ScheduleSpec>({
  name: nameField,
  cron: nameField,
  timeZone: nameField,
  calendar: calendarField,
  mayOverlap: flagField,
  catchesUp: flagField,
  job: specField,
})

/** What a schedule has done, and when it is due next. Dates are times of day. */
export interface ScheduleState {
  readonly next: number
  /** The time of the latest occurrence that was processed, whether it added a job or was skipped. 0: none. */
  readonly through: number
  /** The occurrence time and the id of the latest job that the schedule added. 0: none. */
  readonly lastScheduledAt: number
  readonly lastJob: number
  readonly skipped: number
  /** The time of the first occurrence that was skipped because the schedule's current job has not ended. 0: none skipped. */
  readonly skippingSince: number
}

export const scheduleStateField: FieldCodec<ScheduleState> = recordField<ScheduleState>({
  next: countField,
  through: countField,
  lastScheduledAt: countField,
  lastJob: countField,
  skipped: countField,
  skippingSince: countField,
})

/**
 * Adds or replaces a schedule. Instances call `schedule` at startup, which must work over quota too. Only a new or larger
 * schedule is refused then.
 */
export const SetSchedule: CommandType<ScheduleSpec> = defineCommand('schedule', scheduleSpecField, noResult, {
  allowedOverQuota: 'reserve',
})

/** Returns whether the schedule existed. */
export const Unschedule: CommandType<string, boolean> = defineCommand('unschedule', nameField, booleanResult, {
  allowedOverQuota: true,
})

/** Timer command that adds the jobs of the schedules that are due. */
export const RunSchedules: ScheduledCommandType = defineScheduledCommand('runSchedules', noField)

/** The stored schedule with the requested name, if there is one, and the cluster's time of day. */
export interface CurrentSchedule {
  readonly spec: ScheduleSpec | undefined
  readonly timeOfDay: number
}

export const ReadSchedule: QueryType<string, CurrentSchedule> = defineQuery(
  'getSchedule',
  nameField,
  recordField<CurrentSchedule>({ spec: optionalField(scheduleSpecField), timeOfDay: countField }),
)

/** A schedule as queries return it. */
export interface StoredSchedule {
  readonly spec: ScheduleSpec
  readonly state: ScheduleState
}
