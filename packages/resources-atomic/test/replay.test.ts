import { describeReleasedOperations, describeReplay, range } from '@copycat/resource-manager/test/replay'
import { Subscribe, Unsubscribe } from '@copycat/resource-manager/testing'
import { TakeBlock } from '../src/distributed-id-generator.ts'
import { DistributedAtomicLong, DistributedAtomicValue, DistributedIdGenerator } from '../src/index.ts'
import { CompareAndSetLong, Increment, SetLong } from '../src/long-operations.ts'
import { CompareAndSet, GetAndSet, Set as SetValue, SetIfVersion } from '../src/value-operations.ts'

const { url } = import.meta

describeReleasedOperations(url, [DistributedAtomicLong, DistributedAtomicValue, DistributedIdGenerator])

describeReplay(url, 'value', [DistributedAtomicValue], (log) =>
  log.sendRandomly(DistributedAtomicValue, 400, () => {
    const { random } = log
    const values = ['', 'a', 'long '.repeat(20)]
    const retention = {
      ttl: random.pick([0, 0, 1, 50, 300]),
      isEphemeral: random.chance(0.3),
      keepsTtl: random.chance(0.5),
      keepsOwner: random.chance(0.5),
    }
    const write = { value: random.pick(values), retention }

    return [
      new SetValue(write),
      new GetAndSet(write),
      new CompareAndSet({ ...write, expected: random.pick(values), acceptsNone: random.chance(0.5) }),
      new SetIfVersion({ ...write, version: random.pick([0, log.index]) }),
      random.pick([new Subscribe({ id: 1, topic: '' }), new Unsubscribe(1)]),
    ]
  }),
)

describeReplay(
  url,
  'across-the-switch',
  [DistributedAtomicValue],
  async (log) => {
    const value = await log.connect().create('/value', DistributedAtomicValue<object>)
    await value.set({ a: 0, b: 1 }, { ttl: 5_003 })
    await value.compareAndSet({ b: 1, a: -0 }, {})

    log.activate(2)
    log.switchOffFor(5_002)
    log.takeSnapshot()
    await value.compareAndSet({ b: 1, a: -0 }, {}, { ttl: 7 })
    log.advance(7)
  },
  1,
)

describeReplay(url, 'long', [DistributedAtomicLong], (log) =>
  log.sendRandomly(DistributedAtomicLong, 150, () => {
    const pickLong = (): bigint => log.random.pick([0n, 1n, -1n, 2n ** 63n - 1n, -(2n ** 63n)])
    return [
      new Increment(pickLong()),
      new SetLong(pickLong()),
      new CompareAndSetLong({ expected: pickLong(), value: pickLong() }),
    ]
  }),
)

describeReplay(url, 'ids', [DistributedIdGenerator], (log) => {
  const ids = log.create(DistributedIdGenerator)

  log.trySend(ids, new TakeBlock(0))
  for (const exponent of range(53)) log.trySend(ids, new TakeBlock(2 ** exponent))
})

describeReplay(url, 'transactions', [DistributedAtomicLong, DistributedAtomicValue], async (log) => {
  const copycat = log.connect()
  const long = await copycat.create('/long', DistributedAtomicLong)
  const value = await copycat.create('/value', DistributedAtomicValue<bigint>)

  await copycat.transaction((t) => t.on(long).increment(3))
  await copycat.transaction(async (t) => t.on(value).set(await t.on(long).get()))
  await copycat.transaction(async (t) => t.on(long).set((await t.on(value).get()) ?? 0n))
})

describeReplay(url, 'new-values', [DistributedAtomicValue], (log) => {
  const lasting = { value: '', retention: { ttl: 0, isEphemeral: false } }
  const brief = { value: 'a', retention: { ttl: 3, isEphemeral: true, keepsTtl: true, keepsOwner: true } }

  return log.sendAllPairs(DistributedAtomicValue, [
    new SetValue(lasting),
    new GetAndSet(brief),
    new CompareAndSet({ ...lasting, expected: '', acceptsNone: false }),
    new CompareAndSet({ ...brief, expected: 'a', acceptsNone: true }),
    new SetIfVersion({ ...lasting, version: 0 }),
    new Subscribe({ id: 1, topic: '' }),
  ])
})

describeReplay(
  url,
  'ordered-values',
  [DistributedAtomicValue],
  async (log) => {
    const value = await log.connect().create('/value', DistributedAtomicValue<object>)
    for (const revision of [2, 3]) {
      log.activate(revision)
      await value.set({ a: new Set([1, 2]), b: 0 })
      await value.compareAndSet({ a: new Set([2, 1]), b: 0 }, { a: new Set([1, 2]), b: -0 })
      await value.compareAndSet({ b: 0, a: new Set([1, 2]) }, {})
    }
  },
  2,
)
