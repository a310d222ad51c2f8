import type { MetricEvent } from './measurement.ts'

/** A row whose median is below its floor. */
export interface Miss {
  readonly row: string
  readonly median: number
  /** The floor, adapted to the speed of this machine. */
  readonly floor: number
}

/**
 * Returns the target of a row in operations a second, if it has one. Some targets are a part of the result of the leader's row.
 */
export function targetOf({ system, row }: MetricEvent, all: readonly MetricEvent[]): number | undefined {
  if (row.targetOfLeader === undefined) return row.target
  const own = all.find(
    (other) =>
      other.system === system
      && other.row.connection === 'leader'
      && other.row.isEmbedded === row.isEmbedded
      && other.row.operation === row.operation
      && other.row.inFlight === row.inFlight,
  )
  return own === undefined ? undefined : own.median * row.targetOfLeader
}

/**
 * Returns the rows of `system` whose median is below their floor. @param speed speed of the machine, 0 to 1; it reduces the
 * floors.
 */
export function missesOf(system: string, measurements: readonly MetricEvent[], speed: number): Miss[] {
  const misses: Miss[] = []
  for (const { system: measured, row, median } of measurements) {
    if (measured !== system || row.floor === undefined) continue
    const floor = row.floor * speed
    if (median < floor) misses.push({ row: row.id, median, floor })
  }

  return misses
}
