import { ConfigurationError } from '@copycat/utils'
import type { ZoneOffset } from './calendar.ts'

const minute = 60_000

/** No time zone changes its clocks twice within so many milliseconds. */
const probeInterval = 4 * 86_400_000

/** Larger than the number of time zones. If the cache fills up anyway, it is cleared. */
const maxCachedZones = 1_000

/** Results of {@link zoneOffsets} by year and zone. Working out one takes about 2 ms. */
const cache = new Map<string, readonly ZoneOffset[]>()

/**
 * The UTC offsets of a time zone for at least ten years, from the start of this year. So the result is constant within a year.
 * @param now the cluster's time of day.
 * @throws {ConfigurationError} when this program does not know the zone.
 */
export function zoneOffsets(timeZone: string, now: number): readonly ZoneOffset[] {
  if (timeZone === 'UTC') return []

  const year = new Date(now).getUTCFullYear()
  const key = `${year} ${timeZone}`
  if (cache.size === maxCachedZones) cache.clear()
  if (!cache.has(key)) cache.set(key, findOffsets(timeZone, year))
  return cache.get(key)!
}

function findOffsets(timeZone: string, year: number): ZoneOffset[] {
  const offsetAt = computeOffsets(timeZone)
  const start = Date.UTC(year, 0)
  const end = Date.UTC(year + 11, 0)
  const offsets = [{ at: 0, seconds: offsetAt(start) }]

  for (let probe = start + probeInterval; probe < end; probe += probeInterval) {
    const { seconds } = offsets.at(-1)!
    if (offsetAt(probe) === seconds) continue

    let before = probe - probeInterval
    let after = probe
    while (after - before > minute) {
      const middle = before + Math.floor((after - before) / minute / 2) * minute
      if (offsetAt(middle) === seconds) before = middle
      else after = middle
    }

    offsets.push({ at: after, seconds: offsetAt(after) })
  }

  return offsets
}

/** A function that tells by how many seconds the zone is ahead of UTC at a date. */
function computeOffsets(timeZone: string): (date: number) => number {
  let format: Intl.DateTimeFormat
  try {
    format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' })
  } catch {
    throw new ConfigurationError('timeZone', timeZone, "must be the name of a time zone, such as 'Europe/Lisbon'")
  }

  return (date) => {
    const [, sign = '+', hours = '0', minutes = '0'] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(date)) ?? []
    const seconds = Number(hours) * 3600 + Number(minutes) * 60
    return sign === '+' ? seconds : -seconds
  }
}
