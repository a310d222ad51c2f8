import { TestCluster } from '@copycat/testing'
import { expect, it } from 'vitest'
import { defineResource, table } from '../src/index.ts'

const Tickets = defineResource({
  name: 'tickets',
  state: { last: 0, rows: table<string>() },
  commands: {
    print(c) {
      for (let row = 0; row < 50; row++) c.state.rows.set(String(++c.state.last), 'x'.repeat(1_000))
    },
  },
})

it('many calls at once that store much are refused before they pass the quota', { tags: 'heavy' }, async () => {
  await using cluster = await TestCluster.open({ size: 1, resources: [Tickets], maxMemoryBytes: 4 * 2 ** 20 })
  const client = await cluster.client()
  const tickets = await client.create('/tickets', Tickets)
  const calls = await cluster.until(Promise.allSettled(Array.from({ length: 300 }, () => tickets.print())))
  expect(calls.at(-1)).toMatchObject({ reason: { code: 'COPYCAT_QUOTA' } })

  await cluster.advance(2_000)
  const { usedBytes, quotaBytes } = cluster.replica(1).server.status.memory!
  expect(usedBytes / quotaBytes).toBeLessThan(1)
})

it('small commands that store much are refused before they pass the quota', { tags: 'heavy' }, async () => {
  await using cluster = await TestCluster.open({ size: 1, resources: [Tickets], maxMemoryBytes: 4 * 2 ** 20 })
  const client = await cluster.client()
  const tickets = await client.create('/tickets', Tickets)
  const flood = async (): Promise<void> => {
    for (let call = 0; call < 1_000; call++) await tickets.print()
  }

  await expect(flood()).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })

  await cluster.advance(2_000)
  const { usedBytes, quotaBytes } = cluster.replica(1).server.status.memory!
  expect(usedBytes / quotaBytes).toBeLessThan(0.93)
})
