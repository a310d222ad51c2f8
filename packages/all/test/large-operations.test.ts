// @module-tag heavy
import { DistributedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it } from 'vitest'

const mebibyte = 1024 * 1024
const keys = [1, 2, 3]

async function mapOf(cluster: TestCluster): Promise<DistributedMap<number, string>> {
  return (await cluster.client()).create('/map', DistributedMap<number, string>)
}

describe('operations of one turn', () => {
  it('settle when their results together are larger than a message', async () => {
    await using cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
    const map = await mapOf(cluster)
    const value = 'x'.repeat(6 * mebibyte)

    for (const key of keys) await cluster.until(map.set(key, value))
    const found = await cluster.until(Promise.all(keys.map((key) => map.get(key))))
    const removed = await cluster.until(Promise.all(keys.map((key) => map.getAndDelete(key))))

    for (const values of [found, removed]) expect(values.map((one) => one?.length)).toEqual(keys.map(() => value.length))
    expect(await cluster.until(map.size())).toBe(0)
  }, 30_000)

  it('fail without harm to others when their own result is larger than a message', async () => {
    await using cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
    const map = await mapOf(cluster)

    for (const key of keys) await cluster.until(map.set(key, 'x'.repeat(6 * mebibyte)))
    const [all, size] = await cluster.until(Promise.allSettled([map.getAll(keys), map.size()]))

    expect(all).toMatchObject({ status: 'rejected', reason: { code: 'COPYCAT_RESULT_TOO_LARGE' } })
    expect(size).toEqual({ status: 'fulfilled', value: 3 })
  }, 30_000)

  it('are accepted when one of them has the largest size of a command', async () => {
    await using cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })

    const map = await mapOf(cluster)
    await cluster.until(Promise.all([map.set(1, 'x'.repeat(1_000)), map.set(2, 'x'.repeat(8 * mebibyte - 100)), map.set(3, 'x')]))

    expect(await cluster.until(map.size())).toBe(3)
    expect((await cluster.until(map.get(2)))?.length).toBe(8 * mebibyte - 100)
  }, 30_000)
})
