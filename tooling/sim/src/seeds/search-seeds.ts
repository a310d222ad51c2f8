import { drawOptions, type ProfileName, profileNames } from '../simulator/index.ts'
import type { WorkerPool } from '../pool/worker-pool.ts'
import { failureLine } from './failure-line.ts'

/** One of several machines that share a search: number `index` of `count`, from 1. */
export interface Shard {
  readonly index: number
  readonly count: number
}

/** How long to search, from which seed on, and in how many processes. */
export interface SearchOptions {
  readonly minutes: number
  readonly from: number
  readonly shard: Shard
  readonly jobs: number
}

/** What a search did with one profile. */
export interface ProfileTotals {
  readonly profile: ProfileName
  passed: number
  failed: number
  /** Runs that had not ended when the time was up. They count neither as passed nor as failed. */
  unfinished: number
  /** Real milliseconds that its finished runs took. */
  millis: number
}

/**
 * Runs seeds of all profiles until the time is up, and prints each failure at once. It closes the pool then.
 *
 * A run of one profile can take a hundred times as long as that of another one. So the profiles share the time, not the seeds:
 * the next run is of the profile that has had the least time. With the same `from`, no two shards run the same seed.
 */
export async function searchSeeds(
  { minutes, from, shard, jobs }: SearchOptions,
  pool: Pick<WorkerPool, 'run' | 'close'>,
  print: (line: string) => void,
): Promise<ProfileTotals[]> {
  const totals = profileNames.map((profile) => ({ profile, passed: 0, failed: 0, unfinished: 0, millis: 0 }))

  // Shards begin with different profiles, so that even a short search covers all of them.
  const first = Math.floor(((shard.index - 1) * totals.length) / shard.count)
  const order = [...totals.slice(first), ...totals.slice(0, first)]
  let seed = from + shard.index - 1
  let isOver = false

  const work = async (): Promise<void> => {
    while (!isOver) {
      // The time of a run is known only at its end, so profiles that are running come last.
      const next = order.toSorted((a, b) =>
        a.unfinished === b.unfinished ? a.millis - b.millis : a.unfinished - b.unfinished,
      )[0]!
      const job = { options: drawOptions(seed, next.profile) }
      const start = performance.now()

      seed += shard.count
      next.unfinished += 1
      const { failure } = await pool.run(job)
      if (isOver) return

      next.unfinished -= 1
      next.millis += performance.now() - start
      next[failure === undefined ? 'passed' : 'failed'] += 1
      if (failure !== undefined) print(failureLine(job, failure))
    }
  }

  let timer: NodeJS.Timeout | undefined
  const timeUp = new Promise((resolve) => (timer = setTimeout(resolve, minutes * 60_000)))
  try {
    await Promise.race([timeUp, ...Array.from({ length: jobs }, work)])
  } finally {
    isOver = true
    clearTimeout(timer)
    pool.close()
  }

  return totals
}
