import { settled, twoClients } from '@copycat/resource-manager/test/worlds'
import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import { expect, it } from 'vitest'
import { DistributedGroup, DistributedLeaderElection } from '../src/index.ts'

const warning = "'/it' was deleted, so this client no longer takes part in it"

it('a member without onDelete warns when its group is deleted', async () => {
  const { one, other } = await twoClients(DistributedGroup<string>)
  await one.resource.join('web')

  await other.copycat.delete('/it', { force: true })
  await settled()

  expect(takeWarnings()).toEqual([expect.stringContaining(warning)])
})

it('a candidate without onDelete warns when its election is deleted', async () => {
  const { one, other } = await twoClients(DistributedLeaderElection)
  await one.resource.onElection(() => undefined)
  await settled()

  await other.copycat.delete('/it', { force: true })
  await settled()

  expect(takeWarnings()).toEqual([expect.stringContaining(warning)])
})
