import { ResourceManager } from '@copycat/resource-manager'
import { createFixture } from '@copycat/resource-manager/testing'
import { expect, it } from 'vitest'
import { DistributedRateLimiter } from '../src/index.ts'

const minute = 60_000

it.each([
  { revision: 3, off: 50, allowed: false },
  { revision: 3, off: 62, allowed: true },
  { revision: 2, off: 62, allowed: false },
])('a window of an hour passes while the cluster is off, from revision 3 on: $off minutes at $revision', async (given) => {
  const { cluster, parties } = await createFixture(DistributedRateLimiter)
  cluster.activate(given.revision)
  const limiter = await parties[0]!.copycat.create('/limits', DistributedRateLimiter)
  const logins = limiter.of('logins', { max: 1, duration: 60 * minute })
  await logins.take('ada')

  cluster.switchOffFor(given.off * minute)
  cluster.restart(new ResourceManager([DistributedRateLimiter]))

  expect(await logins.take('ada')).toMatchObject({ allowed: given.allowed })
  cluster.advance(5 * minute)
  expect(await logins.take('ada')).toMatchObject({ allowed: false })
})
