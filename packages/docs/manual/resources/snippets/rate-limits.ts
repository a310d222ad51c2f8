import assert from 'node:assert/strict'
import { DistributedRateLimiter } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'

await using cluster = await TestCluster.open({ resources: [DistributedRateLimiter] })
const copycat = await cluster.client()

// #region take
const limits = await copycat.create('/limits', DistributedRateLimiter)
const api = limits.of('api', { max: 100, duration: 60_000 })

async function answer(user: string): Promise<string> {
  const { allowed, retryAfter } = await api.take(user)
  return allowed ? 'welcome' : `try again in ${Math.ceil(retryAfter / 1000)} s`
}
// #endregion take

for (let call = 0; call < 100; call++) assert.equal(await answer('ada'), 'welcome')
assert.match(await answer('ada'), /^try again in 6\d s$/)

// #region logins
const logins = limits.of('logins', { max: 5, duration: 900_000 })

async function logIn(user: string, isRight: () => boolean): Promise<boolean> {
  const { allowed } = await logins.take(user)
  if (!allowed || !isRight()) return false

  await logins.reset(user)
  return true
}
// #endregion logins

for (let call = 0; call < 6; call++) assert.equal(await logIn('ada', () => true), true)
for (let call = 0; call < 5; call++) await logIn('ada', () => false)
assert.equal(await logIn('ada', () => true), false)
