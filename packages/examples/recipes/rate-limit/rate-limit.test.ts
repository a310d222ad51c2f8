import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { DistributedRateLimiter } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import express from 'express'
import { expect, it, onTestFinished } from 'vitest'
import { rateLimit } from './rate-limit.ts'

async function startInstance(cluster: TestCluster): Promise<string> {
  const client = await cluster.client()
  const limits = await client.create('/limits', DistributedRateLimiter)
  const server = express()
    .use(rateLimit(limits.of('api', { max: 3, duration: 10_000 })))
    .get('/', (_, response) => void response.send('welcome'))
    .listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())

  await once(server, 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

it('allows a number of requests per window over all instances, and says when to come back', async () => {
  await using cluster = await TestCluster.open({ size: 1, resources: [DistributedRateLimiter] })
  const one = await startInstance(cluster)
  const other = await startInstance(cluster)

  for (const url of [one, other, one]) expect((await fetch(url)).status).toBe(200)

  const refused = await fetch(other)
  expect(refused.status).toBe(429)

  await cluster.advance(1_000 * Number(refused.headers.get('Retry-After')))
  expect((await fetch(other)).status).toBe(200)
})

it("doesn't blame the visitor if the cluster is unreachable", async () => {
  await using cluster = await TestCluster.open({ size: 1, resources: [DistributedRateLimiter] })
  const url = await startInstance(cluster)
  await cluster.kill(1)
  await cluster.advance(10_000)

  const response = await cluster.until(fetch(url))

  expect(response.status).toBe(503)
})
