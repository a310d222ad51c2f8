import { setImmediate as settled } from 'node:timers/promises'
import { dropEvents, reportGap } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it, vi } from 'vitest'
import {
  DistributedAtomicValue,
  DistributedGroup,
  DistributedMap,
  DistributedSet,
  ResourceDeletedError,
  StaleCopyError,
} from '../src/index.ts'
import { openShops } from './shop.ts'

describe('A local copy', () => {
  it('has the state of its map, and follows its changes', async () => {
    const [{ cluster, stock }, other] = await openShops()
    await other.stock.setAll(Object.entries({ a: 1, b: 2 }))
    await using copy = await stock.local()
    const reported: unknown[] = []
    copy.onChange(({ type, key, value, previous }) => void reported.push({ type, key, value, previous }))

    expect(copy.get('a')).toBe(1)
    expect(copy.has('c')).toBe(false)
    expect(copy.size).toBe(2)
    expect([...copy.values()]).toEqual([1, 2])

    await Promise.all([other.stock.set('a', 3, { ttl: 5 }), other.stock.delete('b'), other.stock.set('c', 4)])
    cluster.advance(5)
    await copy.refresh()
    expect([...copy]).toEqual([['c', 4]])
    expect(reported).toEqual([
      { type: 'update', key: 'a', value: 3, previous: 1 },
      { type: 'delete', key: 'b', previous: 2 },
      { type: 'set', key: 'c', value: 4 },
      { type: 'expire', key: 'a', previous: 3 },
    ])
  })

  it('decodes a large map page by page, so that it does not block the process', { tags: 'heavy' }, async () => {
    const [{ cluster, stock }] = await openShops()
    await stock.setAll(Array.from({ length: 5_000 }, (_, at) => [`key ${at}`, at]))
    const decodes = vi.spyOn(stock['~context'].serializer, 'readObject')
    const query = cluster.query.bind(cluster)
    const decodedAtQuery: number[] = []
    vi.spyOn(cluster, 'query').mockImplementation((...values) => {
      decodedAtQuery.push(decodes.mock.calls.length)
      return query(...values)
    })

    using copy = await stock.local()
    const steps = decodedAtQuery.map((decoded, at) => decoded - (decodedAtQuery[at - 1] ?? 0))

    expect(copy.size).toBe(5_000)
    expect(Math.max(...steps)).toBeLessThan(decodes.mock.calls.length / 2)
  })

  it('compares keys as its map does', async () => {
    const [{ copycat }] = await openShops()
    const map = await copycat.create('/map', DistributedMap<unknown, number>)
    const keys = [1, '1', 1n, 0, -0, Number.NaN, { a: 1 }, [1], null, undefined]
    await map.setAll(keys.map((key, at) => [key, at]))

    using copy = await map.local()

    for (const key of keys) expect(copy.get(structuredClone(key))).toBe(await map.get(key))
  })

  it('exists for sets, values and groups, and has the writes of its own client when they resolve', async () => {
    const [{ copycat }] = await openShops()
    const set = await copycat.create('/set', DistributedSet<string>)
    const value = await copycat.create('/value', DistributedAtomicValue<string>)
    const group = await copycat.create('/group', DistributedGroup<string>)
    const [first] = await Promise.all([group.join('old'), set.add('old'), value.set('old')])

    const [ofSet, ofValue, ofGroup] = await Promise.all([set.local(), value.local(), group.local()])
    const state = (): unknown => ({
      set: [...ofSet],
      value: ofValue.get(),
      group: ofGroup.members().map(({ metadata }) => metadata),
    })
    expect(state()).toEqual({ set: ['old'], value: 'old', group: ['old'] })

    await Promise.all([set.add('new'), set.delete('old'), value.set('new'), group.join('new'), first.leave()])
    expect(state()).toEqual({ set: ['new'], value: 'new', group: ['new'] })
  })

  it('never shows a part of a transaction', async () => {
    const [{ client, stock }, other] = await openShops()
    const copy = await stock.local()
    const sizes: number[] = []
    client.onEvent(() => void sizes.push(copy.size))
    copy.onChange(() => void sizes.push(copy.size))

    await other.copycat.transaction((t) => ['a', 'b'].map((key) => t.on(other.stock).set(key, 1)))
    await settled()

    expect(sizes).toEqual([2, 2, 2, 2])
  })

  it('gives each reader objects of its own', async () => {
    const [{ copycat }] = await openShops()
    const map = await copycat.create('/map', DistributedMap<unknown, Date[]>)
    const set = await copycat.create('/set', DistributedSet<number[]>)
    const value = await copycat.create('/value', DistributedAtomicValue<number[]>)
    const group = await copycat.create('/group', DistributedGroup<number[]>)
    const [ofMap, ofSet, ofValue, ofGroup] = await Promise.all([map.local(), set.local(), value.local(), group.local()])
    ofMap.onChange((change) => change.value!.pop())

    await Promise.all([map.set([1], [new Date(1)]), set.add([1]), value.set([1]), group.join([1])])

    // Readers damage everything that they get.
    ofMap.get([1])![0]!.setTime(2)
    const lists = [
      ...ofMap.keys(),
      ...ofMap.values(),
      ...[...ofMap].flat(),
      ...ofSet,
      ofValue.get(),
      ofGroup.members()[0]!.metadata,
    ]
    for (const list of lists) (list as unknown[]).length = 0

    expect([...ofMap]).toEqual([[[1], [new Date(1)]]])
    expect([...ofSet]).toEqual([[1]])
    expect(ofValue.get()).toEqual([1])
    expect(ofGroup.members()[0]!.metadata).toEqual([1])
  })

  it('has the changes that happen between the pages of its state', async () => {
    const [{ cluster, stock }, other] = await openShops()
    const moreThanAPage = 1_001
    await stock.setAll(Array.from({ length: moreThanAPage }, (_, at) => [String(at), 0]))
    const query = cluster.query.bind(cluster)
    vi.spyOn(cluster, 'query').mockImplementationOnce((bytes, session) => {
      const page = query(bytes, session)
      void Promise.all([other.stock.delete('0'), other.stock.setAll(Object.entries({ 1: 1, 1000: 1, new: 1 }))])
      return page
    })

    const copy = await stock.local()

    expect(copy.size).toBe(moreThanAPage)
    expect(copy.get('0')).toBeUndefined()
    for (const key of ['1', '1000', 'new']) expect(copy.get(key), key).toBe(1)
  })

  it('keeps serving while its session is lost, and reports the differences afterwards', async () => {
    const [{ cluster, client, stock }, other] = await openShops()
    await stock.setAll(Object.entries({ same: 1, changed: 1, removed: 1 }))
    const copy = await stock.local()
    const strict = await stock.local({ maxAge: 100 })
    const reported: string[] = []
    copy.onChange(({ type, key }) => void reported.push(`${type} ${key}`))

    client.end('expired')
    await Promise.all([other.stock.setAll(Object.entries({ changed: 2, added: 2 })), other.stock.delete('removed')])
    cluster.advance(5_000)
    await settled()
    expect(copy.get('changed')).toBe(1)
    expect(copy.age).toBe(5_000)
    expect(() => strict.get('same')).toThrow(StaleCopyError)

    client.recover()
    await settled()
    expect(copy.age).toBe(0)
    expect(strict.get('changed')).toBe(2)
    expect(reported).toEqual(['update changed', 'set added', 'delete removed'])
  })

  it('stays younger than maxAge while nothing changes, without log entries', async () => {
    const [{ cluster, stock }] = await openShops()
    const copy = await stock.local({ maxAge: 100 })
    const commands = vi.spyOn(cluster, 'command')

    for (let step = 0; step < 30; step++) {
      cluster.advance(10)
      expect(copy.age).toBeLessThanOrEqual(30)
      await settled()
    }

    expect(commands).not.toHaveBeenCalled()
  })

  it('stops its timer, which would keep the process alive, if its client closes before it has reloaded', async () => {
    const [{ cluster, client, stock }] = await openShops()
    await stock.local()
    const timers = vi.spyOn(cluster, 'after')

    client.end('closed')
    reportGap(client)
    for (let step = 0; step < 3; step++) {
      timers.mockClear()
      cluster.advance(60_000)
      await settled()
    }

    expect(timers).not.toHaveBeenCalled()
  })

  it.each(['set', 'transaction'])('holds back a %s of its client whose event was lost, until it has the value', async (how) => {
    const [{ client, copycat, stock }] = await openShops()
    const copy = await stock.local()

    dropEvents(client)
    const writing = how === 'set' ? stock.set('a', 1) : copycat.transaction((t) => t.on(stock).set('a', 1))
    reportGap(client)
    await writing

    expect(copy.get('a')).toBe(1)
  })

  it('does not count an answer whose events have ended with the session', async () => {
    const [{ cluster, client, stock }, other] = await openShops()
    const copy = await stock.local()

    dropEvents(client)
    await other.stock.set('a', 1)
    cluster.advance(500)
    const refreshing = copy.refresh()
    client.end('expired')

    await expect(refreshing).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })
    expect(copy.age).toBe(500)
  })

  it.each([false, true])('ends when its resource is deleted (the event is lost: %s)', async (isLost) => {
    const [{ client, stock }, other] = await openShops()
    const onDelete = vi.fn()
    const copy = await stock.local({ onDelete })

    if (isLost) dropEvents(client)
    await other.copycat.delete('/stock')
    if (isLost) reportGap(client)

    await expect(copy.refresh()).rejects.toThrow(ResourceDeletedError)
    expect(onDelete).toHaveBeenCalledOnce()
  })

  it('causes no events and no queries after it is closed', async () => {
    const [{ cluster, client, stock }] = await openShops()
    const copy = await stock.local()
    await copy.close()
    const events = vi.fn()
    const queries = vi.spyOn(cluster, 'query')
    client.onEvent(events)

    cluster.advance(5_000)
    await stock.set('a', 1)
    await settled()

    expect(events.mock.calls).toEqual([])
    expect(queries.mock.calls).toEqual([])
  })
})
