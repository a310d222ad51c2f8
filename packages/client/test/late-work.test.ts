import { expect, it } from 'vitest'
import { closeClient, command } from './calls.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

it('a drain that has run out of work accepts calls again, but only while a late handler runs', async () => {
  const cluster = new ScriptedCluster()
  const client = await cluster.client()
  cluster.delay = 200
  command(client)
  void client.drain()

  const before = command(client)
  const endWork = client.beginWork()
  await cluster.context.advance(1_000)
  expect(client.stopping.aborted).toBe(false)

  const during = command(client)
  endWork()
  const after = command(client)
  await cluster.context.advance(1_000)

  expect(before.status).toBe('CLOSED not-applied')
  expect(during.status).toBe('ok')
  expect(after.status).toBe('CLOSED not-applied')
  await closeClient(cluster, client)
})
