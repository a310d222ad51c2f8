import { type ProfileName, drawOptions, type RunOptions } from '../simulator/index.ts'
import type { Outcome } from '../pool/job.ts'
import { WorkerPool } from '../pool/worker-pool.ts'
import { failureLine } from './failure-line.ts'
import { Progress } from './progress.ts'
import { Tally, type Totals } from './tally.ts'

/** Which seeds to run, and in how many processes. */
export interface SeedsOptions {
  readonly seeds: number
  readonly from: number
  readonly profile: ProfileName
  readonly jobs: number
}

/**
 * The faults of these profiles leave no quiet minute, so every fourth seed also runs in the profile `quiet`. Quiet periods within
 * their own runs would change what each seed does, also those that have found a bug before.
 */
const withQuietRuns: readonly ProfileName[] = ['default', 'resources', 'jobs']

/** Runs seeds in other processes and prints each failure at once. */
export async function runSeeds({ seeds, from, profile, jobs }: SeedsOptions, print: (line: string) => void): Promise<Totals> {
  const pool = new WorkerPool({ workers: Math.min(jobs, seeds) })
  const tally = new Tally()
  const progress = new Progress(seeds)

  const one = async (seed: number): Promise<void> => {
    const outcome: Outcome = await pool.run({ options: drawOptions(seed, profile) })
    tally.add(outcome)
    if (outcome.failure !== undefined) print(failureLine(outcome.job, outcome.failure))

    for (const options of drawExtraRuns(seed, profile)) {
      const extra = await pool.run({ options })
      tally.addExtra(extra)
      if (extra.failure !== undefined) print(failureLine(extra.job, extra.failure))
    }

    progress.update(tally.seeds, `${tally.failed} failed`)
  }

  let next = from
  const turn = async (): Promise<void> => {
    while (next < from + seeds) await one(next++)
  }

  try {
    await Promise.all(Array.from({ length: Math.min(jobs, seeds) }, turn))
  } finally {
    progress.end()
    pool.close()
  }

  return tally.totals()
}

/** The runs of other profiles that go with a seed. */
function drawExtraRuns(seed: number, profile: ProfileName): RunOptions[] {
  const runs: RunOptions[] = []

  // Each profile adds other quiet runs.
  if (withQuietRuns.includes(profile) && seed % 4 === 0)
    runs.push(drawOptions(seed / 4 + 1_000_000 * withQuietRuns.indexOf(profile), 'quiet'))

  // Among random faults, an expiry hardly ever races with a command or a renewal.
  if (profile === 'default' && seed % 20 === 0) runs.push(drawOptions(seed / 20, 'expiry'))

  // Only a cluster without other load shows how long a publisher waits for listeners.
  if (profile === 'resources' && seed % 10 === 0) runs.push(drawOptions(seed / 10, 'listeners'))

  return runs
}
