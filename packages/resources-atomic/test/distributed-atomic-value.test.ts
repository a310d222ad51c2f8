import { describe, expect, it } from 'vitest'
import { DistributedAtomicValue } from '../src/index.ts'
import { behavesAsAVariable } from './value-model.ts'
import { createFixture } from '@copycat/resource-manager/testing'
import { oneClient, twoClients } from '@copycat/resource-manager/test/worlds'

describe('DistributedAtomicValue', () => {
  it('behaves like a variable, with several clients, expiring values and ending sessions', () => behavesAsAVariable())

  it('loses no update when many run at once', async () => {
    const { parties } = await createFixture(DistributedAtomicValue<number>, 3)

    await Promise.all(
      parties.flatMap(({ resource }) => Array.from({ length: 10 }, () => resource.update((value) => (value ?? 0) + 1))),
    )

    expect(await parties[0]!.resource.get()).toBe(30)
  })

  it.each([
    [1, false],
    [2, true],
  ])('at revision %i, matches an expected value in another spelling: %s', async (revision, matches) => {
    const { cluster, parties } = await createFixture(DistributedAtomicValue<object>)
    cluster.activate(revision)
    const value = await parties[0]!.copycat.create('/value', DistributedAtomicValue<object>)
    await value.set({ a: 0, b: 1 })

    expect(await value.compareAndSet({ a: 1, b: 0 }, {})).toBe(false)
    expect(await value.compareAndSet({ b: 1, a: -0 }, {})).toBe(matches)
  })

  it('expires while the cluster is off', async () => {
    const { cluster, one } = await twoClients(DistributedAtomicValue<string>)
    await one.resource.set('token', { ttl: 1_000 })

    cluster.switchOffFor(1_000)
    expect(await one.resource.get()).toBeUndefined()
  })

  it('rejects an update with the error of its function', async () => {
    const one = await oneClient(DistributedAtomicValue<number>)

    await expect(one.resource.update(() => Promise.reject(new Error('no')))).rejects.toThrow('no')
    expect(await one.resource.getVersioned()).toBeUndefined()
  })

  it('uses the ttl of withOptions, unless a call has its own', async () => {
    const { cluster, one, other } = await twoClients(DistributedAtomicValue<string>)

    await one.resource.withOptions({ ttl: 10 }).set('short')
    cluster.advance(10)
    expect(await one.resource.get()).toBeUndefined()

    await one.resource.withOptions({ ttl: 10 }).set('for good', { ttl: Infinity, persistence: 'PERSISTENT' })
    cluster.advance(1000)
    one.client.end('expired')

    expect(await other.resource.withOptions({ consistency: 'SERIALIZABLE' }).get()).toBe('for good')
  })

  it('rejects an invalid ttl, persistence or version', async () => {
    const { resource: value } = await oneClient(DistributedAtomicValue<string>)
    const invalid = (option: string) => ({ code: 'COPYCAT_CONFIGURATION', option })

    await expect(value.set('x', { ttl: 0 })).rejects.toMatchObject(invalid('ttl'))
    await expect(value.set('x', { persistence: 'SOMETIMES' as never })).rejects.toMatchObject(invalid('persistence'))
    await expect(value.setIfVersion(-1, 'x')).rejects.toMatchObject(invalid('version'))
  })
})

describe('an update of a value', () => {
  it('keeps its time to live', async () => {
    const { cluster, resource: value } = await oneClient(DistributedAtomicValue<number>)

    await value.set(1, { ttl: 100 })
    cluster.advance(99)
    expect(await value.update((count) => count! + 1)).toBe(2)
    expect(await value.get()).toBe(2)

    cluster.advance(1)
    expect(await value.get()).toBeUndefined()
  })
})

it('updates of one client that conflict take turns', async () => {
  const { cluster, resource } = await oneClient(DistributedAtomicValue<number>)
  const { index } = cluster

  await Promise.all(Array.from({ length: 200 }, () => resource.update((value = 0) => value + 1)))

  expect(cluster.index - index).toBeLessThan(400)
  expect(await resource.get()).toBe(200)
})
