import { ConfigurationError } from './errors.ts'
import { temporalTypeOf } from './temporal-type.ts'

// Temporal's types are described by their tags, so that our declarations also compile where TypeScript doesn't know them.

/**
 * A length of time: milliseconds, or a `Temporal.Duration` without months or years. A day has 24 hours, and a fraction of a
 * millisecond in a `Temporal.Duration` is rounded up.
 */
export type Duration = number | { readonly [Symbol.toStringTag]: 'Temporal.Duration' }

/** A point in time: a `Date`, a `Temporal.Instant` or a `Temporal.ZonedDateTime`. */
export type PointInTime = Date | { readonly [Symbol.toStringTag]: 'Temporal.Instant' | 'Temporal.ZonedDateTime' }

/** Options in which each {@link Duration} is a number, and each {@link PointInTime} a `Date`. */
export type WithoutTemporal<Options> = { [Option in keyof Options]: Exclude<Options[Option], TemporalOption> }

type TemporalOption = Exclude<Duration | PointInTime, number | Date>

const millisPerDay = 86_400_000

/** As seconds, these numbers are the years 2001 to 5138. As milliseconds, they are before March 1973. */
const secondsRange = { min: 1e9, max: 1e11 }

/**
 * Converts a `Temporal.Duration` to milliseconds. Any other value is returned as it is, for the caller to check.
 * @throws {ConfigurationError} if the duration has months or years.
 */
export function toMilliseconds<T>(option: string, value: T): Exclude<T, Exclude<Duration, number>> | number {
  if (temporalTypeOf(value) !== 'Duration') return value as number

  const duration = value as Temporal.Duration
  if (duration.years !== 0 || duration.months !== 0)
    throw new ConfigurationError(option, value, 'must not have months or years, whose length varies (use days instead)')

  // `total` would want a date for weeks, because a calendar's days vary too.
  const days = duration.weeks * 7 + duration.days
  return days * millisPerDay + Math.ceil(duration.with({ weeks: 0, days: 0 }).total('milliseconds'))
}

/** Converts a {@link PointInTime} to a `Date`. Any other value is returned as it is, for the caller to check. */
export function toDate<T>(value: T): Exclude<T, Exclude<PointInTime, Date>> | Date {
  const type = temporalTypeOf(value)
  return type === 'Instant' || type === 'ZonedDateTime'
    ? new Date((value as Temporal.Instant).epochMilliseconds)
    : (value as Date)
}

/** Converts a {@link PointInTime} to milliseconds since 1970. Any other value is returned as it is, for the caller to check. */
export function toEpochMilliseconds<T>(value: T): Exclude<T, PointInTime> | number {
  const date = toDate(value)
  return Object.prototype.toString.call(date) === '[object Date]' ? (date as Date).getTime() : (value as number)
}

/**
 * Copies options, with {@link toMilliseconds} and {@link toDate} applied to each.
 * @throws {ConfigurationError} if a duration has months or years.
 */
export function withoutTemporal<Options extends object>(options: Options): WithoutTemporal<Options> {
  const entries = Object.entries(options).map(([option, value]: [string, unknown]) => [
    option,
    toDate(toMilliseconds(option, value)),
  ])
  return Object.fromEntries(entries) as WithoutTemporal<Options>
}

/**
 * Refuses a date that can only be in seconds, or a duration. Either would be in the past, and so mean "now".
 * @param now a test's clock may begin in 1970, and then any number can be a date.
 * @throws {ConfigurationError}
 */
export function checkIsDate(option: string, millis: number, now: number): void {
  if (millis <= 0 || millis >= secondsRange.max || now < secondsRange.max) return

  const mistake = millis >= secondsRange.min ? 'seconds (multiply by 1000)' : 'a duration (add the current time)'
  throw new ConfigurationError(option, millis, `must be in milliseconds since 1970, not ${mistake}`)
}

/** How far from now a number can be taken for a date. */
const maxDateDistance = 366 * 86_400_000

/**
 * Refuses a duration that is about as long as the time since 1970, because it would never end.
 * @throws {ConfigurationError}
 */
export function checkIsNoDate(option: string, millis: number, now: number): void {
  // Programs say "never" with a number of years.
  if (millis % (365 * millisPerDay) === 0 || millis % (365.25 * millisPerDay) === 0) return

  if (now >= secondsRange.max && Math.abs(millis - now) < maxDateDistance)
    throw new ConfigurationError(option, millis, 'must be a duration in milliseconds, not a date')
}
