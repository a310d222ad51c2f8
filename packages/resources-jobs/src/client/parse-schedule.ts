import {
  checkBoolean,
  checkDuration,
  checkInteger,
  checkOptions,
  ConfigurationError,
  type OptionRules,
  toMilliseconds,
} from '@copycat/utils'
import { CronPattern } from 'croner'
import { type Calendar, firstOccurrence, lastDay, never } from '../calendar/calendar.ts'
import { limits } from '../formats/fields.ts'
import type { ScheduleSpec } from '../formats/schedule-operations.ts'
import type { CronSchedule, Schedule } from '../job-types.ts'
import { checkName, oneOf } from './job-options.ts'

const scheduleRules: OptionRules<CronSchedule> = {
  cron: checkName,
  timeZone: checkName,
  every: (option, value) => {
    // The inner check names the unit, for a value such as '2s'.
    checkInteger(option, checkDuration(option, value), 1000, limits.duration)
  },
  overlap: checkBoolean,
  missed: oneOf(['last', 'none']),
}

const emptyCalendar: Calendar = { every: 0, seconds: [], minutes: [], hours: [], days: [], months: [], weekdays: [], offsets: [] }

/** Cron list items that we support. The cron parser also accepts `5L` and `1#2`, but a `Calendar` cannot express them. */
const knownItem = /^(?:@[a-z]+|(?:\*|(?:\d+|[a-z]{3})(?:-(?:\d+|[a-z]{3}))?)(?:\/\d+)?)$/i

/** The highest value of each of the six cron fields, from second to weekday. Among weekdays, 7 is Sunday. */
const lastValues = [59, 59, 23, 31, 12, 7]

/**
 * Converts a schedule to its stored form, still without the time zone's UTC offsets.
 * @throws {ConfigurationError}
 */
export function parseSchedule(schedule: Schedule): Omit<ScheduleSpec, 'name' | 'job'> {
  checkOptions(schedule ?? null, scheduleRules, 'schedule(schedule)')
  const { cron, every, timeZone = 'UTC', overlap = false, missed = 'last' } = schedule
  if ((cron === undefined) === (every === undefined) || (every !== undefined && schedule.timeZone !== undefined))
    throw new ConfigurationError('schedule', schedule, 'must have either every, or cron with an optional timeZone')

  const calendar = cron === undefined ? { ...emptyCalendar, every: toMilliseconds('every', every) } : parseCalendar(cron)
  return { cron: cron ?? '', timeZone, calendar, mayOverlap: overlap, catchesUp: missed === 'last' }
}

export function scheduleOf({ cron, timeZone, calendar, mayOverlap, catchesUp }: ScheduleSpec): Schedule<number> {
  const rules = { overlap: mayOverlap, missed: catchesUp ? 'last' : 'none' } as const
  return calendar.every === 0 ? { cron, timeZone, ...rules } : { every: calendar.every, ...rules }
}

/** The parser has a flag for each value of a field, counted from 0. Returns the values whose flag is set. */
function chosen(flags: readonly number[]): number[] {
  return flags.flatMap((flag, value) => (flag === 0 ? [] : [value]))
}

function parseCalendar(cron: string): Calendar {
  let calendar: Calendar
  try {
    const fields = cron
      .trim()
      .split(/\s+/)
      .map((field) => field.split(','))

    // Handle `L` (last day of the month) here, not in the cron parser. If `L` was the only day, pass a dummy that is ignored
    // below.
    const dayItems = fields.at(-3) ?? []
    const numbered = dayItems.filter((item) => item.toUpperCase() !== 'L')
    const hasLastDay = numbered.length < dayItems.length
    if (hasLastDay) fields[fields.length - 3] = numbered.length === 0 ? ['1'] : numbered

    const unknown = fields.flat().find((item) => !knownItem.test(item))
    if (unknown !== undefined) throw new RangeError(`'${unknown}' is not supported`)

    // The parser refuses `0/15`, which means `0-59/15`.
    const texts = fields.map((items, index) =>
      items.map((item) => item.replace(/^(\w+)\//, `$1-${lastValues.at(index - fields.length)}/`)),
    )
    const pattern = new CronPattern(texts.join(' '), undefined, { mode: '5-or-6-parts' })

    const days = hasLastDay && numbered.length === 0 ? [] : chosen(pattern.day).map((day) => day + 1)
    calendar = {
      ...emptyCalendar,
      seconds: chosen(pattern.second),
      minutes: chosen(pattern.minute),
      hours: chosen(pattern.hour),
      days: hasLastDay ? [...days, lastDay] : days,
      months: chosen(pattern.month),
      weekdays: chosen(pattern.dayOfWeek),
    }
  } catch (error) {
    throw new ConfigurationError('cron', cron, `must be a cron expression (${(error as Error).message})`)
  }

  if (firstOccurrence(calendar, 0) === never) throw new ConfigurationError('cron', cron, 'must match at least one date')
  checkDayFields(cron, calendar)
  return calendar
}

/**
 * A date must match both day fields if one of them is unrestricted, and otherwise either. To cron, a field is unrestricted if it
 * begins with `*`, and to a `Calendar`, if it has every value. Where that leads to different dates, the line is ambiguous.
 */
function checkDayFields(cron: string, { days, weekdays }: Calendar): void {
  const [dayField, , weekdayField] = cron.trim().split(/\s+/).slice(-3)
  if (weekdayField === undefined) return

  const hasAllDays = days[30] === 31
  const hasAllWeekdays = weekdays.length === 7
  const hasStar = dayField!.startsWith('*') || weekdayField.startsWith('*')
  if (hasStar === (hasAllDays || hasAllWeekdays) || (hasAllDays && hasAllWeekdays)) return

  const advice = hasStar
    ? 'To run when either matches, write the step with a range, as in 1-31/2'
    : 'Write * for the field that has every value, or for both to run daily'
  const rule = `must not leave open whether both the day of the month and the weekday have to match. ${advice}`
  throw new ConfigurationError('cron', cron, rule)
}
