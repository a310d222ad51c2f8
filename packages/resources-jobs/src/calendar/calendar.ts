import { countField, type FieldCodec, listField, rangeField, recordField, signedField } from '@copycat/kit'

/** From the timestamp `at` on, the time zone is `seconds` ahead of UTC. */
export interface ZoneOffset {
  readonly at: number
  readonly seconds: number
}

/** The occurrences of a schedule as plain numbers. Servers need no parser, and no `Intl`, which differs between runtimes. */
export interface Calendar {
  /** Interval in milliseconds: the occurrences are its multiples since 1970. 0: the cron fields below define them. */
  readonly every: number
  /** The cron fields, each as an ascending list of matching values. Months count from 0. In `days`, {@link lastDay} means `L`. */
  readonly seconds: readonly number[]
  readonly minutes: readonly number[]
  readonly hours: readonly number[]
  readonly days: readonly number[]
  readonly months: readonly number[]
  readonly weekdays: readonly number[]
  /** The time zone's UTC offsets, sorted by `at`. The first offset also applies before its `at`. Empty: UTC. */
  readonly offsets: readonly ZoneOffset[]
}

/** Stands for a date that never comes. It is far below the largest `Date`. */
// Decides replicated state.
export const never: number = 2 ** 50

/** Stands for the last day of a month. */
// Decides replicated state.
export const lastDay = 32

const day = 86_400_000

/** How far ahead to search for an occurrence, in milliseconds. The rarest day, 29 February, comes at least every eight years. */
// Decides replicated state.
const maxSearched = 9 * 366 * day

function setField(min: number, max: number): FieldCodec<readonly number[]> {
  return listField(rangeField(min, max), max - min + 1)
}

// Decides replicated state.
export const calendarField: FieldCodec<Calendar> = recordField<Calendar>({
  every: countField,
  seconds: setField(0, 59),
  minutes: setField(0, 59),
  hours: setField(0, 23),
  days: setField(1, lastDay),
  months: setField(0, 11),
  weekdays: setField(0, 6),
  offsets: listField(recordField<ZoneOffset>({ at: rangeField(0, never), seconds: signedField }), 100),
})

/** Whether the functions of this file can work with a calendar that a client has sent. */
export function isValidCalendar({ every, seconds, minutes, hours, days, months, weekdays, offsets }: Calendar): boolean {
  // This number decides replicated state.
  if (every !== 0) return every >= 1000

  const ascends = (list: readonly number[]): boolean => list.every((value, index) => index === 0 || value > list[index - 1]!)
  return (
    [seconds, minutes, hours, days, months, weekdays].every((set) => set.length > 0 && ascends(set))
    && offsets.every(({ at, seconds }, n) => Math.abs(seconds) * 1000 < day && (n === 0 || at >= offsets[n - 1]!.at + day))
  )
}

/**
 * The first occurrence at or after `from`, or {@link never}. At a daylight saving change, a skipped local time occurs at the
 * moment of the change, and a repeated one occurs only the first time. Calendars that match all 24 hours get neither adjustment.
 */
export function firstOccurrence(calendar: Calendar, from: number): number {
  const { every, hours } = calendar
  if (every !== 0) return Math.min(never, Math.ceil(from / every) * every)

  const offsets = calendar.offsets.length > 0 ? calendar.offsets : [{ at: 0, seconds: 0 }]
  let earliest = from
  for (const [n, { at, seconds }] of offsets.entries()) {
    const end = offsets[n + 1]?.at ?? never
    if (end <= earliest) continue

    const offset = seconds * 1000
    const start = n === 0 ? 0 : at
    const before = n === 0 || hours.length === 24 ? offset : offsets[n - 1]!.seconds * 1000
    const lowest = from <= start ? start + before : Math.max(from + offset, start + before)
    const local = firstLocal(calendar, lowest)
    if (local === undefined) return never

    const date = Math.max(start, local - offset)
    if (date < end) return date

    // UTC offsets differ by less than two days, so offset periods that end over two days before `date` can be skipped.
    earliest = date - 2 * day
  }

  return never
}

/**
 * The last occurrence at or before `until`, by binary search.
 * @param first a known occurrence at or before `until`.
 */
export function lastOccurrence(calendar: Calendar, first: number, until: number): number {
  if (firstOccurrence(calendar, first + 1) > until) return first

  let found = first
  let above = until + 1
  while (found + 1 < above) {
    const middle = found + Math.ceil((above - found) / 2)
    const date = firstOccurrence(calendar, middle)
    if (date <= until) found = date
    else above = middle
  }
  return found
}

/** Like {@link firstOccurrence}, but in local time, ignoring time zone offsets and their changes. */
function firstLocal(calendar: Calendar, from: number): number | undefined {
  for (let midnight = Math.floor(from / day) * day; midnight < from + maxSearched;) {
    const date = new Date(midnight)
    if (!calendar.months.includes(date.getUTCMonth())) {
      midnight = Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1)
      continue
    }

    const second = hasDay(calendar, date) ? firstSecond(calendar, Math.ceil((from - midnight) / 1000)) : undefined
    if (second !== undefined) return midnight + second * 1000
    midnight += day
  }

  return undefined
}

/** As in cron: if both days of the month and weekdays are named, either is enough. */
function hasDay({ days, weekdays }: Calendar, date: Date): boolean {
  const isLast = new Date(date.getTime() + day).getUTCDate() === 1
  const isDay = days.includes(date.getUTCDate()) || (isLast && days.at(-1) === lastDay)
  const isWeekday = weekdays.includes(date.getUTCDay())

  // `days` is sorted, so `days[30] === 31` means that it lists every day of the month, like `*`.
  return days[30] === 31 || weekdays.length === 7 ? isDay && isWeekday : isDay || isWeekday
}

/** The first second of the day, at or after second `from`, that matches the calendar's hours, minutes and seconds. */
function firstSecond({ hours, minutes, seconds }: Calendar, from: number): number | undefined {
  for (const hour of hours) {
    if ((hour + 1) * 3600 <= from) continue
    for (const minute of minutes) {
      const start = hour * 3600 + minute * 60
      const second = start + 60 <= from ? undefined : seconds.find((each) => start + each >= from)
      if (second !== undefined) return start + second
    }
  }

  return undefined
}
