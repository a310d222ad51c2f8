// Tests with a whole cluster in memory. Time passes only when the test says so, so nothing waits and nothing is left to chance.
import { DistributedMap } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { reserve } from './reserve.ts'

let cluster: TestCluster

beforeEach(async () => {
  cluster = await TestCluster.open({ size: 3, resources: [DistributedMap] })
})
afterEach(() => cluster.close())

test('only one of two customers gets a seat', async () => {
  const one = await cluster.client()
  const other = await cluster.client()

  const results = await Promise.all([reserve(one, '12A', 'Ada'), reserve(other, '12A', 'Bob')])

  expect(results.filter(Boolean)).toHaveLength(1)
})

test('a seat stays reserved when a server dies', async () => {
  const client = await cluster.client()
  expect(await reserve(client, '12A', 'Ada')).toBe(true)

  await cluster.kill(await cluster.leader())

  // An election takes time, so `until` lets it pass.
  expect(await cluster.until(reserve(client, '12A', 'Bob'))).toBe(false)
})
