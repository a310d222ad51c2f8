import { type DecodeFailure, ResourceClient, type ResourceType } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { settled } from '@copycat/resource-manager/test/worlds'
import { Serializer } from '@copycat/serializer'
import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import { describe, expect, it } from 'vitest'
import { DistributedMap, DistributedMultiMap, DistributedQueue, DistributedSet, DistributedSortedMap } from '../src/index.ts'

class Order {
  readonly id: number

  constructor(id: number) {
    this.id = id
  }
}

const refusal = { code: 'COPYCAT_SERIALIZATION', outcome: 'not-applied' }

/** One resource as two releases of an application see it. Only the newer one knows {@link Order}. */
async function deploy<R>(type: ResourceType & (new (...parameters: never[]) => R), revision: number = 2) {
  const cluster = new StateMachineCluster(new ResourceManager([type]))
  cluster.activate(revision)

  const open = async (serializer: Serializer): Promise<R> =>
    (await new ResourceClient(new StateMachineClient(cluster), serializer).create('/it', type)) as R
  return { newer: await open(new Serializer().register(Order)), older: await open(new Serializer()) }
}

describe("a queue's item that its taker cannot decode", () => {
  it.each(['poll', 'take'] as const)('goes back to its place when %s rejects', async (method) => {
    const { newer, older } = await deploy(DistributedQueue<unknown>)
    for (const item of [new Order(1), new Order(2), 'last']) await newer.add(item)

    const outcomes = await Promise.allSettled([older[method](), older[method]()])
    expect(outcomes).toMatchObject([{ reason: refusal }, { reason: refusal }])
    expect([await newer.poll(), await newer.poll(), await newer.poll()]).toEqual([new Order(1), new Order(2), 'last'])
  })

  it('reaches the next waiter', async () => {
    const { newer, older } = await deploy(DistributedQueue<unknown>)
    const outcomes = Promise.allSettled([older.take(), newer.take()])
    await settled()

    await newer.add(new Order(1))
    expect(await outcomes).toMatchObject([{ reason: refusal }, { value: new Order(1) }])
  })

  it.each(['poll', 'take'] as const)('is taken by onDecodeError, and %s goes on', async (method) => {
    const { newer, older } = await deploy(DistributedQueue<unknown>)
    for (const item of [new Order(1), 'next']) await newer.add(item)

    const failures: DecodeFailure[] = []
    expect(await older[method]({ onDecodeError: (failure) => void failures.push(failure) })).toBe('next')
    expect(failures.map(({ bytes }) => new Serializer().register(Order).readObject(bytes))).toEqual([new Order(1)])
    expect(await newer.size()).toBe(0)
  })

  it('goes back if onDecodeError fails', async () => {
    const { newer, older } = await deploy(DistributedQueue<unknown>)
    await newer.add(new Order(1))

    const onDecodeError = (): void => {
      throw new Error('disk full')
    }
    await expect(older.poll({ onDecodeError })).rejects.toThrow('disk full')
    expect(await newer.poll()).toEqual(new Order(1))
  })

  it('stays away if the queue is cleared meanwhile', async () => {
    const { newer, older } = await deploy(DistributedQueue<unknown>)
    await newer.add(new Order(1))

    await Promise.allSettled([older.poll(), newer.clear()])
    expect(await newer.size()).toBe(0)
  })

  it('goes to the end at revision 1', async () => {
    const { newer, older } = await deploy(DistributedQueue<unknown>, 1)
    for (const item of [new Order(1), 'next']) await newer.add(item)

    await expect(older.poll()).rejects.toMatchObject(refusal)
    expect([await newer.poll(), await newer.poll()]).toEqual(['next', new Order(1)])
  })
})

describe('an entry that cannot be decoded', () => {
  it('makes each loop throw, unless it has onDecodeError', async () => {
    const maps = await deploy(DistributedMap<unknown, unknown>)
    const sorted = await deploy(DistributedSortedMap<unknown>)
    const sets = await deploy(DistributedSet<unknown>)
    const multiMaps = await deploy(DistributedMultiMap<unknown, unknown>)
    const order = new Order(1)
    await maps.newer.set(order, order)
    await sorted.newer.set('k', order)
    await sets.newer.add(order)
    await multiMaps.newer.add(order, order)

    type Loop = (options: { onDecodeError?: () => void }) => AsyncIterable<unknown>
    const loops: Loop[] = [
      (options) => maps.older.entries(options),
      (options) => maps.older.keys(options),
      (options) => maps.older.values(options),
      (options) => sorted.older.entries(options),
      (options) => sorted.older.values(options),
      (options) => sets.older.values(options),
      (options) => multiMaps.older.entries(options),
      (options) => multiMaps.older.keys(options),
    ]
    for (const loop of loops) {
      await expect(Array.fromAsync(loop({}))).rejects.toMatchObject(refusal)
      expect(await Array.fromAsync(loop({ onDecodeError: () => undefined }))).toEqual([])
    }
    await expect(maps.older.watch({ initial: true }).next()).rejects.toMatchObject(refusal)
  })

  it("makes a local copy's reads of it throw, until it is replaced", async () => {
    const { newer, older } = await deploy(DistributedMap<string, unknown>)
    await newer.set('a', 1)
    await newer.set('b', 1)
    using copy = await older.local()
    const changes: unknown[] = []
    copy.onChange((change) => void changes.push(change))

    await newer.set('a', new Order(1))
    await copy.refresh()
    expect(() => copy.get('a')).toThrow(expect.objectContaining(refusal))
    expect(() => [...copy]).toThrow(expect.objectContaining(refusal))
    expect({ has: copy.has('a'), size: copy.size, other: copy.get('b') }).toEqual({ has: true, size: 2, other: 1 })
    expect(takeWarnings()).toEqual([expect.stringContaining('miss changes')])

    await newer.delete('a')
    await copy.refresh()
    expect([...copy]).toEqual([['b', 1]])
    expect(changes).toEqual([{ type: 'delete', key: 'a', value: undefined, previous: 1 }])
  })
})
