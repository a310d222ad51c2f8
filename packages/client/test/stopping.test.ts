import { expect, it } from 'vitest'
import { closeClient, command } from './calls.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

it('a drain fires `stopping` as soon as it finds no work, while it still waits for calls', async () => {
  const cluster = new ScriptedCluster()
  const client = await cluster.client()
  cluster.delay = 200
  const call = command(client)
  const endWork = client.beginWork()

  void client.drain()
  await cluster.context.advance(20)
  expect(client.stopping.aborted).toBe(false)

  endWork()
  await cluster.context.advance(20)
  expect(client.stopping.aborted).toBe(true)
  expect(call.status).toBe('pending')

  await closeClient(cluster, client)
})
