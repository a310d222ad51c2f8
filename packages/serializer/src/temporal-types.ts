import { numberOf, textOf } from './builtin-classes.ts'
import type { BuiltinType } from './builtin-type.ts'
import { SerializationError } from './errors.ts'
import { builtinIds, costs } from './format.ts'

// These types are found by their tags, so that `Temporal` is only needed once there is such a value.

const common = { prototypes: [], cost: costs.collection, since: 2, check: requireTemporal }

/** A polyfill's value could be written without the global, but not read back. */
function requireTemporal(): number {
  if (globalThis.Temporal !== undefined) return 0

  throw new SerializationError(
    'this runtime has no Temporal, so it cannot write or read Temporal values: '
      + "use an official build of Node.js, or install a polyfill as a global, as with import 'temporal-polyfill/global'",
  )
}

const instant: BuiltinType = {
  ...common,
  id: builtinIds.instant,
  temporalType: 'Instant',
  takeApart: (value: Temporal.Instant, parts) => void parts.push(value.epochNanoseconds),
  make: ([, nanoseconds]) => new Temporal.Instant(bigintOf(nanoseconds)),
}

/** Its text has an offset, and would be rejected once the rules of its time zone have changed. */
const zonedDateTime: BuiltinType = {
  ...common,
  id: builtinIds.zonedDateTime,
  temporalType: 'ZonedDateTime',
  takeApart: (value: Temporal.ZonedDateTime, parts) =>
    void parts.push(value.epochNanoseconds, value.timeZoneId, value.calendarId),
  make: ([, nanoseconds, timeZone, calendar]) =>
    new Temporal.ZonedDateTime(bigintOf(nanoseconds), textOf(timeZone), textOf(calendar)),
}

const durationUnits = [
  ...(['years', 'months', 'weeks', 'days', 'hours', 'minutes', 'seconds'] as const),
  ...(['milliseconds', 'microseconds', 'nanoseconds'] as const),
]

/** Its text would turn 1,500 milliseconds into a second and a half. */
const duration: BuiltinType = {
  ...common,
  id: builtinIds.duration,
  temporalType: 'Duration',
  takeApart: (value: Temporal.Duration, parts) => void parts.push(...durationUnits.map((unit) => value[unit])),
  make: (parts) => new Temporal.Duration(...durationUnits.map((_, index) => numberOf(parts[index + 1]))),
}

type PlainType = 'PlainDate' | 'PlainDateTime' | 'PlainMonthDay' | 'PlainTime' | 'PlainYearMonth'

function plainType(id: number, temporalType: PlainType): BuiltinType {
  return {
    ...common,
    id,
    temporalType,
    takeApart: (value: Temporal.PlainDate, parts) => void parts.push(value.toString()),
    make: ([, text]) => Temporal[temporalType].from(textOf(text)),
  }
}

/** An instant has fewer bits. The engine would print a longer number into its error, which can take seconds. */
const maxBits = 80

function bigintOf(part: unknown): bigint {
  if (typeof part !== 'bigint' || BigInt.asIntN(maxBits, part) !== part)
    throw new SerializationError('the nanoseconds of an instant were expected')
  return part
}

/** All types of Temporal. */
export const temporalTypes: readonly BuiltinType[] = Object.freeze([
  instant,
  zonedDateTime,
  duration,
  plainType(builtinIds.plainDate, 'PlainDate'),
  plainType(builtinIds.plainTime, 'PlainTime'),
  plainType(builtinIds.plainDateTime, 'PlainDateTime'),
  plainType(builtinIds.plainYearMonth, 'PlainYearMonth'),
  plainType(builtinIds.plainMonthDay, 'PlainMonthDay'),
])
