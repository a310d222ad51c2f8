import type { CopycatClient } from '@copycat/core'
import { DistributedRateLimiter } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'
import { SeededRandom } from '@copycat/utils/testing'
import { expect, it } from 'vitest'

const rule = { max: 300, duration: 2_000, onUnreachable: 'deny' } as const
const seeds = Array.from({ length: Number(process.env['COPYCAT_MODEL_RUNS'] ?? 3) }, (_, at) => at + 1)

it.each(seeds)(
  'no window sees more than max while leaders die, sessions end and processes stall (seed %d)',
  { timeout: 120_000 },
  async (seed) => {
    await using cluster = await TestCluster.open({ resources: [DistributedRateLimiter], seed, sessionTimeout: 2_000 })
    const random = SeededRandom.of(seed)

    const clients = [await cluster.client(), await cluster.client(), await cluster.client(), await cluster.client()]
    const limiters = await cluster.until(Promise.all(clients.map((client) => client.create('/limits', DistributedRateLimiter))))
    const limits = limiters.map((limiter) => limiter.of('api', rule))
    const allowedAt: number[] = []
    const seen = { unreachable: 0, recoveries: 0 }

    for (const client of clients) client.onRecover(() => void (seen.recoveries += 1))
    let paused: CopycatClient | undefined
    const calls: Promise<void>[] = []

    const call = async (at: number): Promise<void> => {
      const { allowed, isUnreachable } = await limits[at]!.take('ada')
      if (allowed) allowedAt.push(cluster.now())
      if (isUnreachable) seen.unreachable += 1
    }

    /** Quiet times leave blocks unused, and the bursts after them find the edges of windows. */
    const load = async (milliseconds: number): Promise<void> => {
      for (const end = cluster.now() + milliseconds; cluster.now() < end;) {
        const at = random.integer(clients.length)
        if (clients[at] !== paused) {
          const isBurst = random.integer(8) === 0
          const count = random.integer(isBurst ? 200 : 8)
          for (let made = 0; made < count; made++) calls.push(call(at))
        }
        await cluster.advance(random.integer(40))
      }
    }

    for (let round = 0; round < 3; round++) {
      // The leader dies.
      const leader = await cluster.leader()
      await cluster.kill(leader)
      await load(2_000)
      await cluster.restart(leader)

      // A client stalls.
      paused = clients[random.integer(clients.length)]!
      cluster.pause(paused)
      await load(500 + random.integer(3_000))
      cluster.resume(paused)
      // At once, before any timer of the process has fired.
      for (let left = 50; left > 0; left--) calls.push(call(clients.indexOf(paused)))
      paused = undefined

      // A client is cut off for longer than its session lasts.
      cluster.partition([clients[random.integer(clients.length)]!], cluster.members)
      await load(3_500)
      cluster.heal()

      // The leader stalls.
      const stalled = await cluster.leader()
      cluster.pause(stalled)
      await load(random.integer(3_000))
      cluster.resume(stalled)
      await load(2_000)
    }
    await cluster.until(Promise.all(calls))

    // Any max + 1 calls in a row must be spread over at least a window.
    const spans = allowedAt.slice(rule.max).map((time, at) => time - allowedAt[at]!)

    expect(Math.min(...spans)).toBeGreaterThanOrEqual(rule.duration)
    expect(Math.min(...spans), 'the calls come close to the limit').toBeLessThan(1.15 * rule.duration)
    expect(seen.unreachable).toBeGreaterThan(0)
    expect(seen.recoveries).toBeGreaterThan(0)
  },
)

it('an instance gives its unused tokens back when it drains', async () => {
  await using cluster = await TestCluster.open({ size: 1, resources: [DistributedRateLimiter] })
  const leaving = await cluster.client()
  const staying = await cluster.client()
  const limitOf = async (client: CopycatClient) => (await client.create('/limits', DistributedRateLimiter)).of('api', rule)
  const limit = await limitOf(leaving)
  const spent = 16
  for (let call = 0; call < spent; call++) await limit.take('ada')

  await cluster.until(leaving.drain())
  const stayingLimit = await limitOf(staying)

  expect(await stayingLimit.take('ada')).toMatchObject({ remaining: rule.max - spent - 1 })
  await expect(limit.take('ada')).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
})
