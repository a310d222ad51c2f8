import { setImmediate as settled } from 'node:timers/promises'
import { beforeEach, describe, expect, it } from 'vitest'
import {
  DistributedAtomicValue,
  DistributedGroup,
  DistributedLeaderElection,
  DistributedMap,
  DistributedMultiMap,
  DistributedSet,
  DistributedSortedMap,
  DistributedTopic,
  type Resource,
  type ResourceType,
  type DecodeFailure,
} from '../src/index.ts'
import { openShops, type Shop } from './shop.ts'

/** Only the newer program knows this class. */
class Invoice {
  total = 1
}

async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list: T[] = []
  for await (const item of items) list.push(item)
  return list
}

describe('An unreadable value', () => {
  const values = [new Invoice(), 'fine']
  let older: Shop
  let newer: Shop
  let reports: DecodeFailure[]
  let received: unknown[]
  const options = { onDecodeError: (value: DecodeFailure): void => void reports.push(value) }
  const hear = (value: unknown): void => void received.push(value)

  beforeEach(async () => {
    ;[older, newer] = await openShops()
    newer.serializer.register(Invoice, 1000)
    reports = []
    received = []
  })

  async function open<R extends Resource>(type: ResourceType<R>): Promise<{ reader: R; writer: R }> {
    const [reader, writer] = await Promise.all([older.copycat.create('/it', type), newer.copycat.create('/it', type)])
    return { reader, writer }
  }

  function expectReports(...keys: unknown[]): void {
    const bytes = new Uint8Array(newer.serializer.encode(new Invoice()))
    const error = { code: 'COPYCAT_SERIALIZATION' }

    expect(reports).toMatchObject(keys.map((key) => ({ key, bytes, error })))
    expect(older.logged).toEqual([])
  }

  it.each([DistributedMap, DistributedSortedMap])('does not stop an iteration, watch or listener of a $type', async (type) => {
    const { reader: map, writer } = await open(type as ResourceType<DistributedMap<string, unknown>>)
    await map.onChange(({ value }) => hear(value), options)

    await writer.setAll(Object.entries({ a: new Invoice(), b: 'fine' }))
    expect(await collect(map.entries(options))).toEqual([['b', 'fine']])
    expect(received).toEqual(['fine'])

    const watch = map.watch({ ...options, initial: true })
    expect((await watch.next()).value).toMatchObject({ key: 'b' })

    for (const value of values) await writer.set('c', value)
    expect((await watch.next()).value).toMatchObject({ key: 'c', value: 'fine', previous: undefined, isPreviousMissing: true })

    // The listener and the watch have met both keys, and the iteration only the first.
    expectReports('a', 'a', 'a', 'c', 'c')
  })

  it('does not stop readers if it is a key', async () => {
    const { reader: map, writer } = await open(DistributedMap)
    for (const key of values) await writer.set(key, 1)

    expect(await collect(map.keys(options))).toEqual(['fine'])
    expect(await collect(map.entries(options))).toEqual([['fine', 1]])
    expectReports(undefined, undefined)
  })

  it('is left out of a local copy, and reported once', async () => {
    await newer.orders.set(1, 'outdated')
    const copy = await older.orders.local(options)

    for (const [at, value] of values.entries()) await newer.orders.set(at + 1, value)
    await copy.refresh()
    older.client.miss(false)
    await copy.refresh()

    expect([...copy]).toEqual([[2, 'fine']])
    expectReports(1)
  })

  it('does not stop the readers of a set', async () => {
    const { reader: set, writer } = await open(DistributedSet)
    await set.onAdd(hear, options)

    for (const value of values) await writer.add(value)

    expect(await collect(set.values(options))).toEqual(['fine'])
    expect([...(await set.local(options))]).toEqual(['fine'])
    expect(received).toEqual(['fine'])
    expectReports(undefined, undefined, undefined)
  })

  it('does not stop the readers of a multimap', async () => {
    const { reader: map, writer } = await open(DistributedMultiMap)
    await map.onChange('a', ({ value }) => hear(value), options)

    await writer.replaceValues('a', values)

    expect(await collect(map.values(options))).toEqual(['fine'])
    expect(received).toEqual(['fine'])
    expectReports('a', 'a')
  })

  it('does not stop the readers of a group, or change which member is the oldest', async () => {
    const { reader: group, writer } = await open(DistributedGroup)
    await group.onJoin(hear, options)

    const [first] = await Promise.all(values.map((value) => writer.join(value)))

    const listed = await group.members(options)
    const copy = await group.local(options)
    for (const members of [listed, copy.members(), received]) expect(members).toMatchObject([{ metadata: 'fine' }])
    await expect(group.oldest()).rejects.toMatchObject({ code: 'COPYCAT_SERIALIZATION' })
    expectReports(first!.id, first!.id, first!.id)
  })

  it('does not hide the next change of an atomic value', async () => {
    const { reader: atomic, writer } = await open(DistributedAtomicValue)
    await atomic.onChange(hear, options)

    for (const value of values) await writer.set(value)
    await settled()

    expect(received).toMatchObject([{ value: 'fine', isPreviousMissing: true }])
    expectReports(undefined)
  })

  it('does not hide a leader', async () => {
    const { reader: election, writer } = await open(DistributedLeaderElection)
    await election.onChange(hear, options)

    const { epoch } = await writer.campaign({ data: new Invoice() })
    await settled()

    expect(received).toMatchObject([{ epoch, data: undefined }])
    expectReports(epoch)
  })

  it('fails the call that takes it from a queue, and stays there until onDecodeError takes it', async () => {
    for (const value of values) await newer.mails.add(value)

    await expect(older.mails.take()).rejects.toMatchObject({ code: 'COPYCAT_SERIALIZATION', outcome: 'not-applied' })
    expect(await older.mails.take({ onDecodeError: () => undefined })).toBe('fine')
  })

  it('is logged by default, but only eight times at first', async () => {
    const { reader: topic, writer } = await open(DistributedTopic)
    await topic.onMessage(hear)

    for (let round = 0; round < 40; round++) for (const value of values) await writer.publish(value)
    await settled()

    expect(received).toHaveLength(40)
    expect(older.logged).toHaveLength(8)
    expect(older.logged.at(-1)).toMatch(/^'\/it' has an undecodable \d+-byte value.*8 so far/)
  })
})
