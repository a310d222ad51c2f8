// @module-tag lengthy
import { TestCluster } from '@copycat/testing'
import { expect, it, onTestFinished } from 'vitest'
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

async function openTickets() {
  const cluster = await TestCluster.open({ size: 1, resources: [Tickets], maxMemoryBytes: 4 * 2 ** 20 })
  onTestFinished(() => cluster.close())
  const client = await cluster.client()

  return { cluster, tickets: await client.create('/tickets', Tickets) }
}

/** The used part of the quota, once the member has counted its memory again. */
async function usedPart(cluster: TestCluster): Promise<number> {
  await cluster.advance(2_000)
  const { usedBytes, quotaBytes } = cluster.replica(1).server.status.memory!
  return usedBytes / quotaBytes
}

it('many calls at once that store much are refused before they pass the quota', { tags: 'heavy' }, async () => {
  const { cluster, tickets } = await openTickets()

  const calls = Array.from({ length: 300 }, () => tickets.print())
  const results = await cluster.until(Promise.allSettled(calls))

  expect(results.at(-1)).toMatchObject({ reason: { code: 'COPYCAT_QUOTA' } })
  expect(await usedPart(cluster)).toBeLessThan(1)
})

it('small commands that store much are refused before they pass the quota', { tags: 'heavy' }, async () => {
  const { cluster, tickets } = await openTickets()
  const flood = async (): Promise<void> => {
    for (let call = 0; call < 1_000; call++) await tickets.print()
  }

  await expect(flood()).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })
  expect(await usedPart(cluster)).toBeLessThan(0.93)
})
