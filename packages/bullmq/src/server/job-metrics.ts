import { versionedMapOf } from '@copycat/kit'
import type { Executor, VersionedMap } from '@copycat/state-machine'
import { type JobState, type Metrics, metricsField } from '../formats/records.ts'
import { keyOf } from './store/tables.ts'

const minute = 60_000

/** Processing this many characters of `Metrics.points` is charged as one step of the command's work budget. */
const charactersPerStep = 256

/** How many jobs have completed and failed in each minute, for workers with the option `metrics`. */
export class JobMetrics {
  /** The metrics, keyed by queue and state (`completed` or `failed`). */
  readonly table: VersionedMap<Metrics> = versionedMapOf(metricsField)

  get(queue: string, state: JobState): Metrics | undefined {
    return this.table.get(keyOf(queue, state))
  }

  /** Counts a finished job. The first job of a new minute also records the data points of the minutes that have passed. */
  count(queue: string, state: JobState, now: number, maxDataPoints: number, executor: Executor): void {
    const { isOverQuota } = executor
    const before = this.get(queue, state)
    if (before === undefined && isOverQuota) return

    let metrics = before ?? { count: 0, previousDate: now, previousCount: 0, points: '' }
    const minutes = Math.min(Math.floor(now / minute) - Math.floor(metrics.previousDate / minute), maxDataPoints)

    // If the command's work budget is used up, the next finished job records the data points instead.
    if (minutes > 0 && !isOverQuota && executor.consumeStep()) {
      const idleMinutes = minutes > 1 ? `-${minutes - 1},` : ''
      const points = `${idleMinutes}${metrics.count - metrics.previousCount},${metrics.points}`
      for (let spent = charactersPerStep; spent < points.length; spent += charactersPerStep) executor.consumeStep()
      metrics = { ...metrics, previousDate: now, previousCount: metrics.count, points: firstPoints(points, maxDataPoints) }
    }

    this.table.set(keyOf(queue, state), { ...metrics, count: metrics.count + 1 })
  }

  delete(queue: string): void {
    for (const state of ['completed', 'failed']) this.table.delete(keyOf(queue, state))
  }
}

/** Keeps the first `count` minutes of `Metrics.points`. */
function firstPoints(points: string, count: number): string {
  let end = 0
  for (let left = count; left > 0 && end < points.length;) {
    const comma = points.indexOf(',', end)
    const minutes = points[end] === '-' ? Number(points.slice(end + 1, comma)) : 1
    if (minutes > left) return `${points.slice(0, end)}-${left},`

    left -= minutes
    end = comma + 1
  }

  return points.slice(0, end)
}
