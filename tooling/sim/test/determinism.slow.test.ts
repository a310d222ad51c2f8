import { drawOptions, runOnce, type Workload } from '../src/simulator/index.ts'
import { describe, expect, it } from 'vitest'
import type { Job } from '../src/pool/job.ts'
import { runJob } from '../src/pool/run-job.ts'
import { WorkerPool } from '../src/pool/worker-pool.ts'
import { StoreWorkload } from '../src/store/store-workload.ts'

/** Runs that are shorter than those of the seeds and have fewer clients, but the same kinds of faults. */
const jobs: Job[] = Array.from({ length: 8 }, (_, at) => {
  const options = drawOptions(at + 1, 'default')
  return {
    options: {
      ...options,
      clients: Math.min(2, options.clients),
      loops: 1,
      thinkMillis: 200,
      faultMillis: 10_000,
      healedMillis: 17_000,
      healing: 'all',
    },
  }
})

const hashesOf = async (
  made: readonly Job[],
  run: (job: Job) => Promise<{ summary?: { hashes: readonly string[] } }>,
): Promise<(readonly string[] | undefined)[]> => {
  const hashes = []
  for (const job of made) hashes.push((await run(job)).summary?.hashes)
  return hashes
}

describe('a seed', () => {
  it('is repeated exactly in the same process and in another process', { timeout: 300_000 }, async () => {
    const here = await hashesOf(
      jobs.map((job) => ({ ...job, repeat: 2 })),
      runJob,
    )

    expect(here.map((hashes) => hashes?.length)).toEqual(jobs.map(() => 2))
    expect(here.map((hashes) => hashes?.[1])).toEqual(here.map((hashes) => hashes?.[0]))

    const pool = new WorkerPool({ workers: 1 })
    try {
      expect(await hashesOf(jobs, (job) => pool.run(job))).toEqual(here.map((hashes) => [hashes?.[0]]))
    } finally {
      pool.close()
    }
  })

  // The processes of a search make errors without stack frames. Failed jobs store their stacks, so a workload must replace them.
  it.each(['jobs', 'bullmq', 'quotas'] as const)(
    'of the profile %s does not depend on stacks',
    { timeout: 300_000 },
    async (profile) => {
      const failingJobs = [{ options: drawOptions(92, profile) }]
      const pool = new WorkerPool({ workers: 1 })
      try {
        const here = await hashesOf(failingJobs, runJob)
        expect(here[0]).toHaveLength(1)
        expect(await hashesOf(failingJobs, (job) => pool.run(job))).toEqual(here)
      } finally {
        pool.close()
      }
    },
  )

  it('is not repeated when its clients use Math.random()', { timeout: 60_000 }, async () => {
    const planted = { ...jobs[0]!, hasPlantedRandomness: true }
    const hashes = await hashesOf([jobs[0]!, planted, planted], runJob)

    expect(new Set(hashes.map((of) => of?.[0])).size).toBe(3)
  })

  it('fails when its clients use Math.random() and the traps are set', async () => {
    const { options } = jobs[0]!

    const { violation } = await runOnce(options, {
      workload: (ports) => {
        const workload: Workload = new StoreWorkload(options, ports)
        return {
          counts: workload.counts,
          machine: (member) => workload.machine(member),
          end: () => workload.end(),
          program: async (world) => world.sleep(Math.random()),
        }
      },
    })

    expect(violation).toMatchObject({ invariant: 'determinism', message: expect.stringContaining('random was used') })
    expect(Math.random()).toBeLessThan(1)
  })
})
