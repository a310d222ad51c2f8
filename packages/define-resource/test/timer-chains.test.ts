// @module-tag lengthy
import { expect, it } from 'vitest'
import { defineResource } from '../src/index.ts'
import { openCluster } from './clusters.ts'

const Chain = defineResource({
  name: 'chain',
  state: { links: 0 },
  timers: {
    next(c) {
      c.state.links += 1
      c.timers.next.set('', { after: 0 })
    },
  },
  commands: { start: (c) => c.timers.next.set('', { after: 0 }) },
  queries: { links: (c) => c.state.links },
})

it(
  'a chain of timers runs without pauses at first, and slows down to fifty links a second if it goes on',
  { tags: 'heavy' },
  async () => {
    const { cluster } = await openCluster(Chain)
    const client = await cluster.client()
    const chain = await client.create('/chain', Chain)

    await chain.start()
    await cluster.advance(3_000)
    const early = await chain.links()
    expect(early).toBeGreaterThan(1_000)

    await cluster.advance(2_000)

    // Each second has fifty ticks. Hash entries follow them at once, so they do not advance the time.
    expect((await chain.links()) - early).toBeCloseTo(100, -1)
  },
)
