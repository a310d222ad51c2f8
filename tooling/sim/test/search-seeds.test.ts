import { profileNames } from '../src/simulator/index.ts'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Job, Outcome } from '../src/pool/job.ts'
import { type SearchOptions, searchSeeds } from '../src/seeds/search-seeds.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Searches for ten minutes. A run of the profile `long` takes 10 s, and all others take 1 s. Seed 107 fails. */
async function search(options: Partial<SearchOptions> = {}, millisOfLong = 10_000) {
  const seeds: number[] = []
  const lines: string[] = []

  const run = async (job: Job): Promise<Outcome> => {
    const { seed, profile } = job.options
    seeds.push(seed)
    await new Promise((resolve) => setTimeout(resolve, profile === 'long' ? millisOfLong : 1_000))
    return seed === 107 ? { job, failure: { invariant: 'lost-write', text: 'a write is gone' } } : { job }
  }

  const close = vi.fn()
  const all = { minutes: 10, from: 100, shard: { index: 1, count: 1 }, jobs: 2, ...options }

  const searching = searchSeeds(all, { run, close }, (line) => lines.push(line))
  await vi.advanceTimersByTimeAsync(10 * 60_000 - 1)
  expect(close).not.toHaveBeenCalled()

  await vi.advanceTimersByTimeAsync(1)
  expect(close).toHaveBeenCalledOnce()

  return { totals: await searching, seeds, lines }
}

describe('searchSeeds', () => {
  it('gives every profile about the same time', async () => {
    const { totals } = await search()
    const share = (2 * 10 * 60_000) / profileNames.length

    expect(totals.map(({ profile }) => profile)).toEqual(profileNames)
    for (const { millis } of totals) expect(Math.abs(millis - share)).toBeLessThanOrEqual(11_000)
  })

  it('prints the command that repeats a failure, and goes on', async () => {
    const { totals, seeds, lines } = await search()

    expect(lines).toEqual([`pnpm sim --seed 107 --profile ${profileNames[7]}   lost-write: a write is gone`])
    expect(totals.filter(({ failed }) => failed > 0)).toMatchObject([{ profile: profileNames[7], failed: 1 }])
    expect(seeds.length).toBeGreaterThan(1_000)
  })

  it('ends in time though a run goes on, and does not count that run as passed', async () => {
    const { totals } = await search({}, 60 * 60_000)
    expect(totals.find(({ profile }) => profile === 'long')).toMatchObject({ passed: 0, failed: 0, unfinished: 1 })
  })

  it('gives each shard seeds of its own', async () => {
    const first = await search({ shard: { index: 1, count: 2 } })
    const second = await search({ shard: { index: 2, count: 2 } })

    expect(first.seeds).toEqual(first.seeds.map((_, at) => 100 + 2 * at))
    expect(second.seeds).toEqual(second.seeds.map((_, at) => 101 + 2 * at))
  })
})
