// @module-tag lengthy
import { permanent, type Retention } from '@copycat/kit'
import type { Command } from '@copycat/protocol'
import { describeReleasedOperations, describeReplay, range, type Recorder } from '@copycat/resource-manager/test/replay'
import { Subscribe, Unsubscribe } from '@copycat/resource-manager/testing'
import { DistributedMap, DistributedMultiMap, DistributedQueue, DistributedSet, DistributedSortedMap } from '../src/index.ts'
import * as maps from '../src/map/map-operations.ts'
import { DeleteAllOf, ReplaceAllOf } from '../src/multi-map/multi-map-operations.ts'
import { Add, AwaitItem, ClearQueue, Poll, PutBack, StopWaiting, Take, TakeNumbered } from '../src/queue/queue-operations.ts'
import { DeleteRange, prefixEnd } from '../src/sorted-map/sorted-map-operations.ts'

const { url } = import.meta
const watchAll = new Subscribe({ id: 1, topic: '' })

function setMany(count: number, retention: Retention = permanent, value: string = 'v'): Command<unknown> {
  return new maps.SetAll({ fields: range(count).flatMap((key) => [String(key), value]), retention })
}

function pickRetention({ random }: Recorder): Retention {
  return {
    ttl: random.pick([0, 0, 1, 100, 1_000]),
    isEphemeral: random.chance(0.3),
    keepsTtl: random.chance(0.5),
    keepsOwner: random.chance(0.5),
  }
}

function mapCommands(log: Recorder, keys: string[], topics: string[]): Command<unknown>[] {
  const { random } = log
  const key = random.chance(0.03) ? '' : random.pick(keys)
  const values = ['1', '2', 'not a number, and longer than what is hashed']
  const value = random.pick(values)
  const retention = pickRetention(log)
  const write = { key, value, retention }
  const version = random.pick([0, log.index, log.index - 1])

  return [
    new Subscribe({ id: random.integer(3), topic: random.pick(topics) }),
    new maps.SetValue(write),
    new maps.SetIfAbsent(write),
    new maps.GetAndSet(write),
    new maps.Replace(write),
    new maps.SetIfVersion({ ...write, version }),
    new maps.CompareAndSet({ ...write, expected: random.pick(values), acceptsNone: random.chance(0.5) }),
    new maps.SetAll({ fields: [random.pick(keys), '1', key, value], retention }),
    new maps.Increment({ key, by: random.pick([0, 1, -200, 2 ** 40, Number.MAX_SAFE_INTEGER]), retention }),
    new maps.DeleteIfVersion({ key, version }),
    new maps.CompareAndDelete({ key, value }),
    random.pick([new maps.Delete(key), new maps.GetAndDelete(key), new maps.DeleteAll([key, random.pick(keys)])]),
    random.pick([new maps.Clear(), new Unsubscribe(0), new Unsubscribe(1)]),
  ]
}

describeReleasedOperations(url, [DistributedMap, DistributedMultiMap, DistributedQueue, DistributedSet, DistributedSortedMap])

describeReplay(url, 'map', [DistributedMap], (log) =>
  log.sendRandomly(DistributedMap, 800, () => mapCommands(log, ['a', 'b', 'c'], ['', 'a', 'b'])),
)

describeReplay(url, 'sorted-map', [DistributedSortedMap], (log) => {
  // The last levels of these keys are just too deep, and just too long, to be topics.
  const deep = 'd/'.repeat(8)
  const long = `${'l'.repeat(255)}/`
  const keys = ['a/1', 'a/2', `${deep}d/1`, `${long}/1`, prefixEnd]

  return log.sendRandomly(DistributedSortedMap, 400, () => [
    ...mapCommands(log, keys, ['a/', deep, `${deep}d/`, long, `${long}/`]),
    new DeleteRange({ from: log.random.pick(keys), to: log.random.pick(keys) }),
  ])
})

describeReplay(url, 'multi-map', [DistributedMultiMap], (log) =>
  log.sendRandomly(DistributedMultiMap, 300, () => {
    const { random } = log
    const key = random.pick(['\x01a', '\x01a', '\x02ab', '\x09cut'])
    const pickPair = (): string => `${key}${random.integer(4)}`
    const retention = pickRetention(log)

    return [
      new maps.SetIfAbsent({ key: pickPair(), value: '', retention }),
      new ReplaceAllOf({ key, pairs: [pickPair(), pickPair(), random.pick([pickPair(), '\x01a0'])], retention }),
      random.pick([new maps.Delete(pickPair()), new DeleteAllOf(key), new Subscribe({ id: 1, topic: key })]),
    ]
  }),
)

describeReplay(url, 'queue', [DistributedQueue], (log) =>
  log.sendRandomly(DistributedQueue, 400, () => {
    const { random } = log
    const request = random.integer(3)

    return [
      new Add(random.pick(['', 'a', 'long '.repeat(20)])),
      new AwaitItem(request),
      new Take(request),
      random.pick([new Add('b'), new Poll(), new StopWaiting(request), new ClearQueue()]),
    ]
  }),
)

describeReplay(url, 'items-put-back', [DistributedQueue], (log) =>
  log.sendRandomly(DistributedQueue, 200, () => {
    const { random } = log
    const request = random.integer(3)

    return [
      new Add('a'),
      new AwaitItem(request),
      new TakeNumbered(random.pick([request, undefined])),
      new PutBack({ position: random.integer(Math.ceil(log.index / 4)), item: 'b' }),
      random.pick([new Add('c'), new Add('d'), new ClearQueue()]),
    ]
  }),
)

describeReplay(
  url,
  'across-the-switch',
  [DistributedMap, DistributedSet, DistributedMultiMap],
  async (log) => {
    const { random } = log
    const copycat = log.connect()
    const map = await copycat.create('/map', DistributedMap<unknown, unknown>)
    const multiMap = await copycat.create('/multi-map', DistributedMultiMap<unknown, unknown>)
    const set = log.create(DistributedSet)
    const spellings = [
      { a: 1, b: 0 },
      { b: 0, a: 1 },
      { b: -0, a: 1 },
      0,
      -0,
      new Set([2, 1]),
      new Set([1, 2]),
      Float32Array.of(-0),
    ]
    const sessions = [log.register(), log.register()]
    await map.onChange(spellings[1], () => undefined)

    for (let step = 1; step <= 300; step++) {
      if (step === 100) log.activate(2)
      if (step > 100 && random.chance(0.05)) log.switchOffFor(random.pick([1_001, 50_000]))
      if (random.chance(0.1)) sessions.push(log.register())
      if (sessions.length > 2) log.endSession(sessions.shift()!)
      log.advance(random.pick([0, 7, 900, 60_000]))

      const key = random.pick(spellings)
      const value = random.pick(spellings)
      const ttl = random.pick([Infinity, 2_003, 100_000])
      await random.pick<() => Promise<unknown>>([
        () => map.set(key, value, { ttl }),
        () => map.compareAndSet(key, value, key),
        () => map.delete(key),
        () => multiMap.add(key, value, { ttl }),
        () => multiMap.replaceValues(key, [key, value]),
      ])()

      const retention = { ttl: random.pick([0, 2_003]), isEphemeral: random.chance(0.7) }
      const member = random.pick(['a', 'b'])
      const command = random.chance(0.2) ? new maps.Delete(member) : new maps.SetIfAbsent({ key: member, value: '', retention })
      log.send(set, command, random.pick(sessions))
      if (step % 25 === 0) log.takeSnapshot()
    }
  },
  1,
)

describeReplay(url, 'many-waiters', [DistributedQueue], (log) => {
  const queue = log.create(DistributedQueue)
  const waiter = log.register()
  for (const request of range(1_100)) log.send(queue, new AwaitItem(request), waiter)
  log.send(queue, new AwaitItem(1))

  log.endSession(waiter)
  log.send(queue, new Add('a'))
  log.takeSnapshot()
  log.advance(1)
})

describeReplay(url, 'full-history', [DistributedMap], (log) => {
  const map = log.create(DistributedMap)
  log.send(map, watchAll)
  log.send(map, new Unsubscribe(1))

  for (let round = 0; round < 150; round++) log.send(map, setMany(16))
  for (let round = 0; round < 40; round++) log.send(map, setMany(1, permanent, 'v'.repeat(9_000)))
})

describeReplay(url, 'mass-expiry', [DistributedMap], (log) => {
  const brief = { ttl: 100, isEphemeral: false }
  const watched = log.create(DistributedMap)
  const plain = log.create(DistributedMap)
  const large = log.create(DistributedMap)
  log.send(watched, watchAll)
  log.send(large, watchAll)
  log.send(large, setMany(20, brief, 'v'.repeat(5_000)))
  for (const map of [watched, plain, log.create(DistributedMap)]) log.send(map, setMany(2_000, brief))

  // Commands help with the timers that one tick leaves over.
  log.tick(100)
  log.send(watched, new maps.Delete('none'))
  log.time += 1
  log.send(plain, setMany(100, brief))

  log.advance(200)
  for (const map of [watched, large]) log.send(map, new maps.Clear())
  log.acknowledge(log.session)
})

describeReplay(url, 'many-ephemeral-keys', [DistributedSortedMap], (log) => {
  const map = log.create(DistributedSortedMap)
  const owner = log.register()
  log.send(map, setMany(2_100, { ttl: 0, isEphemeral: true }), owner)
  log.send(map, watchAll)

  // These commands find keys whose owner has gone, but which are not removed yet.
  log.endSession(owner)
  log.send(map, new maps.SetIfAbsent({ key: '2000', value: 'new', retention: permanent }))
  log.send(map, new maps.Delete('2001'))
  log.send(map, new DeleteRange({ from: '19', to: '20' }))

  log.advance(1)
  log.acknowledge(log.session)
})

describeReplay(url, 'large-deletions', [DistributedSortedMap], (log) => {
  const map = log.create(DistributedSortedMap)
  const deleteEverything = new DeleteRange({ from: '', to: prefixEnd })

  log.send(map, setMany(40, permanent, 'v'.repeat(9_000)))
  log.send(map, deleteEverything)
  log.send(map, setMany(1_100))
  log.send(map, deleteEverything)

  // With one key less, listeners would get an event for each key instead of a gap.
  log.send(map, setMany(10_000))
  log.send(map, new maps.SetValue({ key: 'last', value: 'v', retention: permanent }))
  log.send(map, watchAll)
  log.send(map, new maps.Clear())

  // Revision 2 drops all keys at once only if nobody listens, and the range has all of them.
  log.send(map, setMany(2_100))
  log.send(map, deleteEverything)
  log.send(map, new Unsubscribe(1))
  log.send(map, new DeleteRange({ from: '', to: '999' }))
  log.send(map, setMany(1_001))
  log.send(map, deleteEverything)
})

describeReplay(url, 'transactions', [DistributedMap, DistributedSet, DistributedQueue], async (log) => {
  const copycat = log.connect()
  const stock = await copycat.create('/stock', DistributedMap<string, number>)
  const sold = await copycat.create('/sold', DistributedSet<string>)
  const mails = await copycat.create('/mails', DistributedQueue<string>)
  await stock.onChange(() => {})

  await copycat.transaction(async (t) => {
    const apples = (await t.on(stock).get('apples')) ?? 0
    const isSold = await t.on(sold).has('apples')
    const position = await t.on(mails).size()

    // This write makes the first attempt fail.
    if (apples === 0) await stock.set('apples', 5)

    t.on(stock.withOptions({ ttl: 100 })).set('apples', apples - 1)
    t.on(stock).delete('pears')
    if (!isSold) t.on(sold).add('apples')
    t.on(mails).add(`receipt ${position}`)
    t.on(mails).add('thanks')
  })

  log.takeSnapshot()
  log.advance(100)
})

// These logs meet each limit exactly and then exceed it, so that they also notice a comparison that is off by one.
describeReplay(url, 'count-limits', [DistributedMap, DistributedMultiMap], (log) => {
  const map = log.create(DistributedMap)
  log.send(map, setMany(10_000))
  log.send(map, watchAll)
  log.send(map, new maps.Clear())
  log.acknowledge(log.session)

  const multiMap = log.create(DistributedMultiMap)
  const key = '\x01k'
  log.send(multiMap, new ReplaceAllOf({ key, pairs: range(20_000).map((value) => `${key}${value}`), retention: permanent }))
  log.send(multiMap, new maps.SetIfAbsent({ key: `${key}last`, value: '', retention: permanent }))
  log.trySend(multiMap, new DeleteAllOf(key))
  log.send(multiMap, new maps.Delete(`${key}last`))
  log.send(multiMap, new DeleteAllOf(key))
  log.acknowledge(log.session)
})

describeReplay(url, 'size-limits', [DistributedSortedMap], (log) => {
  const map = log.create(DistributedSortedMap)
  const write = (key: string, bytes: number): void =>
    log.send(map, new maps.SetValue({ key, value: 'v'.repeat(bytes - key.length), retention: permanent }))
  log.send(map, watchAll)

  // The history, and one step of a deletion.
  for (const key of ['a', 'b', 'c']) write(key, 256 * 1024)
  log.send(map, new DeleteRange({ from: '', to: prefixEnd }))

  // An event with the previous value.
  for (const extra of [0, 1, 1]) write('d', 2 * 1024 * 1024 + extra)
  log.send(map, new maps.Clear())
  log.acknowledge(log.session)

  // The subscriptions of one session.
  const listener = log.register()
  log.send(map, new Subscribe({ id: 1, topic: 't'.repeat(7_999_799) }), listener)
  for (const topic of ['tt', 't']) log.trySend(map, new Subscribe({ id: 2, topic }), listener)
  log.endSession(listener)
})

describeReplay(url, 'event-limits', [DistributedMap], (log) => {
  const map = log.create(DistributedMap)
  const listeners = range(200).map(() => log.register())
  for (const listener of listeners) log.send(map, watchAll, listener)

  log.send(map, setMany(1_002))

  for (const listener of listeners) log.endSession(listener)
  log.send(map, new maps.Clear())
})

// The first map uses up the work that all resources share when a session ends.
describeReplay(url, 'spent-work', [DistributedMap, DistributedQueue], (log) => {
  const owner = log.register()
  for (const count of [1_000, 1, 2]) log.send(log.create(DistributedMap), setMany(count, { ttl: 0, isEphemeral: true }), owner)

  for (const count of [1, 2]) {
    const map = log.create(DistributedMap)
    const queue = log.create(DistributedQueue)
    for (const id of range(count)) {
      log.send(map, new Subscribe({ id, topic: '' }), owner)
      log.send(queue, new AwaitItem(id), owner)
    }
  }

  log.endSession(owner)
  log.takeSnapshot()
  log.advance(1)
})

describeReplay(url, 'unmet-conditions', [DistributedMap], async (log) => {
  const copycat = log.connect()
  const map = await copycat.create('/map', DistributedMap<string, number>)

  for (const staleKeys of ['abc', 'bc', 'c']) {
    const pending = staleKeys.split('')

    await copycat.transaction(async (t) => {
      for (const key of ['a', 'b', 'c']) await t.on(map).get(key)

      // These writes make the first attempt fail.
      for (const key of pending.splice(0)) await map.set(key, log.index)

      t.on(map).set('d', 1)
    })
  }
})

describeReplay(url, 'new-collections', [DistributedMap, DistributedQueue], async (log) => {
  await log.sendAllPairs(DistributedMap, [
    watchAll,
    setMany(0),
    setMany(1, { ttl: 3, isEphemeral: true }, ''),
    new maps.Increment({ key: '0', by: 0, retention: permanent }),
    new maps.DeleteIfVersion({ key: '0', version: 0 }),
    new maps.Clear(),
  ])

  await log.sendAllPairs(DistributedQueue, [new Add(''), new AwaitItem(0), new Take(0), new ClearQueue()])
})

describeReplay(url, 'deleted-participants', [DistributedMap], async (log) => {
  const copycat = log.connect()

  for (const deleted of ['/read', '/written']) {
    const read = await copycat.create('/read', DistributedMap<string, number>)
    const written = await copycat.create('/written', DistributedMap<string, number>)

    const committing = copycat.transaction(async (t) => {
      await t.on(read).get('a')
      t.on(written).set('a', 1)
      await log.connect().delete(deleted)
    })
    await Promise.allSettled([committing])
  }
})

// Keys whose owner has gone count towards the limit above which listeners get a gap.
describeReplay(url, 'orphan-limits', [DistributedMap], (log) => {
  for (const lasting of [0, 9_999]) {
    const map = log.create(DistributedMap)
    const owner = log.register()
    const fields = range(1_002).flatMap((key) => [`owned ${key}`, 'v'])
    log.send(map, new maps.SetAll({ fields, retention: { ttl: 0, isEphemeral: true } }), owner)
    log.send(map, setMany(lasting))

    log.endSession(owner)
    log.send(map, watchAll)
    log.send(map, new maps.Clear())
    log.advance(1)
  }
})

// The parts of a transaction share the help that they give with overdue timers.
describeReplay(url, 'late-timer-limits', [DistributedMap], async (log) => {
  const copycat = log.connect()
  const id = log.create(DistributedMap)
  const map = await copycat.create(`/${id}`, DistributedMap<number, number>)
  log.send(id, setMany(6_001, { ttl: 7, isEphemeral: false }))
  log.tick(7)

  for (const parts of [1, 3, 7]) {
    await copycat.transaction((t) => {
      for (const key of range(parts)) t.on(map.withOptions({ ttl: 11 })).set(key, parts)
    })
  }
  for (const count of [21, 22, 23]) log.send(id, setMany(count, { ttl: 11, isEphemeral: false }))

  log.advance(11)
})

describeReplay(
  url,
  'switch-to-revision-3',
  [DistributedMap],
  async (log) => {
    const map = await log.connect().create('/map', DistributedMap<object, unknown>)
    for (const n of range(8))
      for (const key of [
        { a: 0, n },
        { n, a: 0 },
      ])
        await map.set(key, n % 4 === 0 ? new Set([1, 2]) : 1)

    for (const [revision, n] of [
      [2, 0],
      [3, 4],
    ] as const) {
      log.activate(revision)
      await map.compareAndSet({ a: 0, n }, new Set([2, 1]), 2)
      await map.update({ a: 0, n: n + 1 }, () => 2)
      await map.replace({ a: 0, n: n + 2 }, 2)
      await map.increment({ a: 0, n: n + 3 })
      log.takeSnapshot()
    }
  },
  1,
)
