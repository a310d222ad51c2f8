import { ConfigurationError } from '@copycat/utils'
import type { ZoneOffset } from './calendar.ts'

/**
 * The UTC offsets of a time zone for at least ten years, from the start of this year. So the result is constant within a year.
 * @param now the cluster's time of day.
 * @throws {ConfigurationError} when the time zone database doesn't have the zone, or the runtime has no `Temporal`.
 */
export function zoneOffsets(timeZone: string, now: number): readonly ZoneOffset[] {
  if (timeZone === 'UTC') return []
  if (globalThis.Temporal === undefined) throw missingTemporal(timeZone)

  const year = new Date(now).getUTCFullYear()
  const start = inZone(Date.UTC(year, 0), timeZone)
  const end = Date.UTC(year + 11, 0)
  const offsets = [{ at: 0, seconds: start.offsetNanoseconds / 1e9 }]

  let change = start.getTimeZoneTransition('next')
  while (change !== null && change.epochMilliseconds < end) {
    offsets.push({ at: change.epochMilliseconds, seconds: change.offsetNanoseconds / 1e9 })
    change = change.getTimeZoneTransition('next')
  }

  return offsets
}

/** Unlike `Intl`, which takes `BST` for Dhaka, Temporal knows only the names of the time zone database. */
function inZone(date: number, timeZone: string): Temporal.ZonedDateTime {
  try {
    return new Temporal.ZonedDateTime(BigInt(date) * 1_000_000n, timeZone)
  } catch (error) {
    // Under Jest, Temporal's errors are from another realm, so `instanceof` would miss them.
    if ((error as Error).name !== 'RangeError') throw error
    throw new ConfigurationError('timeZone', timeZone, "must be a name from the time zone database, such as 'Europe/Lisbon'")
  }
}

function missingTemporal(timeZone: string): ConfigurationError {
  const message =
    'this runtime has no Temporal, which option timeZone needs: '
    + "use an official build of Node.js, or install a polyfill as a global, as with import 'temporal-polyfill/global'"
  return new ConfigurationError('timeZone', timeZone, 'needs Temporal', message)
}
