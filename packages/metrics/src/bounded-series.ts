import type { Reading } from './metric-definitions.ts'

/** OpenTelemetry's SDK keeps 2,000 series of an instrument, and never forgets one. The rest is for the shared series. */
const maxSeries = 1_500

/** The attributes whose values applications choose, so that there is no end to them. */
const unbounded = ['copycat.resource.path', 'copycat.client.name', 'copycat.session.name']

/** Lets all new series of a gauge share a name once it has had too many, so that their values are still reported. */
export class BoundedSeries {
  private readonly known = new Set<string>()

  /** Returns the readings to report, by a key for their series. */
  merge(readings: readonly Reading[]): Map<string, Reading> {
    const merged = new Map<string, Reading>()
    for (const reading of readings) {
      const attributes = this.admits(reading) ? reading.attributes : shared(reading.attributes)
      const key = JSON.stringify(attributes)
      const before = merged.get(key)?.value
      merged.set(key, { attributes, value: before === undefined ? reading.value : combine(before, reading) })
    }
    return merged
  }

  private admits({ attributes }: Reading): boolean {
    const key = JSON.stringify(attributes)
    if (this.known.size < maxSeries) this.known.add(key)
    return this.known.has(key)
  }
}

function shared(attributes: Reading['attributes']): Reading['attributes'] {
  return Object.fromEntries(
    Object.entries(attributes).map(([name, value]) => [name, unbounded.includes(name) ? '(other)' : value]),
  )
}

/** The worst value stands for all, so that the thresholds of alerts keep their meaning. For a date, that is the oldest. */
function combine(before: number, { value, attributes }: Reading): number {
  return String(attributes['copycat.stat']).endsWith('Since') ? Math.min(before, value) : Math.max(before, value)
}
