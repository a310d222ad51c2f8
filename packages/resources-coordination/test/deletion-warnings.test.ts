import { settled } from '@copycat/resource-manager/test/worlds'
import { createFixture } from '@copycat/resource-manager/testing'
import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import { expect, it } from 'vitest'
import { DistributedGroup, DistributedLeaderElection } from '../src/index.ts'

const warning = "'/it' was deleted, so this client no longer takes part in it"

it('a member without onDelete warns when its group is deleted', async () => {
  const { parties } = await createFixture(DistributedGroup<string>)
  await parties[0]!.resource.join('web')

  await parties[1]!.copycat.delete('/it', { force: true })
  await settled()

  expect(takeWarnings()).toEqual([expect.stringContaining(warning)])
})

it('a candidate without onDelete warns when its election is deleted', async () => {
  const { parties } = await createFixture(DistributedLeaderElection)
  await parties[0]!.resource.onElection(() => undefined)
  await settled()

  await parties[1]!.copycat.delete('/it', { force: true })
  await settled()

  expect(takeWarnings()).toEqual([expect.stringContaining(warning)])
})
