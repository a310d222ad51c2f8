import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { AttemptMap } from '../../src/client/attempt-map.ts'
import { openShop } from '../shop.ts'

setFlagsFromString('--expose-gc')
const gc = runInNewContext('gc') as (options?: { readonly type: 'minor' }) => void

/** The bytes in V8's old space once all that the young generation can't free has moved there. */
function oldBytes(): number {
  gc({ type: 'minor' })
  gc({ type: 'minor' })
  return getHeapSpaceStatistics().find((space) => space.space_name === 'old_space')!.space_used_size
}

it("a finished attempt doesn't need a full collection to be freed", async () => {
  const jobs = 20
  const bytes = 100_000
  const { queue } = await openShop()
  await queue.work(
    (job) => {
      Object.assign(job, { scratch: Array.from({ length: bytes / 8 }, () => 0.5) })
      return 'done'
    },
    { concurrency: 4 },
  )

  const run = async (): Promise<void> => {
    const added = await queue.addBulk(Array.from({ length: jobs }, () => ({ data: 'a' })))
    await Promise.all(added.map(({ id }) => queue.result(id)))
  }

  // Compiled code goes to the old space too, so we take the round that adds the least.
  const growths: number[] = []
  gc()
  for (let round = 0; round < 4; round++) {
    const before = oldBytes()
    await run()
    growths.push(oldBytes() - before)
  }

  expect(Math.min(...growths.filter((growth) => growth >= 0))).toBeLessThan((jobs * bytes) / 4)
})

it('an attempt that was removed is not mistaken for a later one with its token', () => {
  const earlier = { token: 1 }
  const later = { token: 1 }
  const map = new AttemptMap<{ readonly token: number }>()
  map.set(earlier)
  map.delete(earlier)
  map.set(later)

  expect({ has: map.has(earlier), deletes: map.delete(earlier), size: map.size }).toEqual({ has: false, deletes: false, size: 1 })
})
