import { tuned } from '@copycat/utils/flow'
import { expect, it } from 'vitest'
import { closeClient, command } from './calls.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

it('a full queue accepts a release, but no other command that is allowed during a drain', async () => {
  const cluster = new ScriptedCluster()
  const client = await cluster.client(tuned({ maxQueueSize: 1 }))
  const releaseOptions = { whileDraining: true, isRelease: true }
  command(client)

  const release = command(client, releaseOptions)
  const other = command(client, { whileDraining: true })
  await cluster.context.settle()

  expect(release.status).toBe('ok')
  expect(other.status).toBe('OVERLOADED not-applied')
  await closeClient(cluster, client)
})
