import { expect, it } from 'vitest'
import { withFasterPipelining } from '../src/comparison/probe.ts'

it.each([
  { plain: 10, pipelined: 20, isPipelined: true },
  { plain: 20, pipelined: 10, isPipelined: false },
])('Redis is measured with its faster setting: $plain plain, $pipelined pipelined', async ({ plain, pipelined, isPipelined }) => {
  let open = 0
  const probe = await withFasterPipelining(async (enableAutoPipelining) => {
    open += 1
    return { take: async () => (enableAutoPipelining ? pipelined : plain), close: async () => void (open -= 1) }
  })

  expect(await probe.take()).toBe(20)
  expect(probe.isPipelined).toEqual(isPipelined)
  expect(open).toBe(1)
})
