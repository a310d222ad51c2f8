import { expect, it } from 'vitest'
import { added, corruptDirectories, type Outcome } from './corrupt-directory.ts'

it('each of 100,000 corrupt directories is repaired, refused or cut at the tail', async () => {
  let tally: Record<Outcome, number> = { repaired: 0, cut: 0, refused: 0 }

  for (let seed = 1_001; seed <= 3_500; seed++) tally = added(tally, await corruptDirectories(seed, 40))

  expect(tally.repaired + tally.cut + tally.refused).toBe(100_000)
  expect(tally.repaired).toBeGreaterThan(10_000)
  expect(tally.cut).toBeGreaterThan(500)
}, 1_800_000)
