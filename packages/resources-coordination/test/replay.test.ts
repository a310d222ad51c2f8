// @module-tag lengthy
import type { Command } from '@copycat/protocol'
import { describeReleasedOperations, describeReplay, range, type Recorder } from '@copycat/resource-manager/test/replay'
import { Subscribe, Unsubscribe } from '@copycat/resource-manager/testing'
import { Arrive, LeaveBarrier, SetParties } from '../src/distributed-barrier.ts'
import { AwaitOpen, CountDown, LeaveLatch, TrySetCount } from '../src/distributed-count-down-latch.ts'
import { Join, Leave } from '../src/distributed-group.ts'
import { Publish } from '../src/distributed-topic.ts'
import {
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLeaderElection,
  DistributedLock,
  DistributedRateLimiter,
  DistributedReadWriteLock,
  DistributedSemaphore,
  DistributedTopic,
} from '../src/index.ts'
import { Acquire, AddPermits, Release, SetPermits } from '../src/permits/permit-operations.ts'
import { ResetKey, ReturnTokens, TakeTokens, type TokenRequest } from '../src/rate/token-operations.ts'

const { url } = import.meta

function pickSubscription({ random }: Recorder): Command<unknown> {
  const id = random.integer(2)
  return random.pick([new Subscribe({ id, topic: '' }), new Unsubscribe(id)])
}

function permitCommands({ random }: Recorder, permits: number[], data: string[]): Command<unknown>[] {
  const request = random.integer(3)
  const wait = random.pick([-1, -1, 0, 1, 100, 300])
  return [new Acquire({ request, wait, permits: random.pick(permits), data: random.pick(data) }), new Release(request)]
}

function takeTokens(changes: Partial<TokenRequest>): InstanceType<typeof TakeTokens> {
  return new TakeTokens({ name: 'n', key: 'k', max: 5, duration: 1_000, life: 0, least: 1, needed: 1, wanted: 1, ...changes })
}

describeReleasedOperations(url, [
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLeaderElection,
  DistributedLock,
  DistributedRateLimiter,
  DistributedReadWriteLock,
  DistributedSemaphore,
  DistributedTopic,
])

describeReplay(url, 'lock', [DistributedLock], (log) =>
  log.sendRandomly(DistributedLock, 300, () => permitCommands(log, [1, 1, 1, 1, 1, 1, 0, 2], ['', 'a', 'b'])),
)

describeReplay(url, 'read-write-lock', [DistributedReadWriteLock], (log) =>
  log.sendRandomly(DistributedReadWriteLock, 200, () => permitCommands(log, [1, 1, 2 ** 32], [''])),
)

describeReplay(url, 'election', [DistributedLeaderElection], (log) =>
  log.sendRandomly(DistributedLeaderElection, 300, () => [...permitCommands(log, [1], ['', 'a']), pickSubscription(log)]),
)

describeReplay(url, 'semaphore', [DistributedSemaphore], (log) =>
  log.sendRandomly(DistributedSemaphore, 500, () => {
    const { random } = log
    const add = new AddPermits(random.pick([-5, -1, 0, 1, 2]))
    const set = new SetPermits({ permits: random.pick([0, 1, 2, 3, 4, 2 ** 31, 2 ** 31 + 1]), ifUnset: random.chance(0.3) })
    return [...permitCommands(log, [1, 1, 2, 3], ['']), random.pick([add, set])]
  }),
)

describeReplay(url, 'topic', [DistributedTopic], (log) =>
  log.sendRandomly(DistributedTopic, 100, () => [new Publish(log.random.pick(['', 'a'])), pickSubscription(log)]),
)

describeReplay(url, 'latch', [DistributedCountDownLatch], (log) =>
  log.sendRandomly(DistributedCountDownLatch, 300, () => {
    const request = log.random.integer(2)
    return [new TrySetCount(log.random.integer(4)), new CountDown(), new AwaitOpen(request), new LeaveLatch(request)]
  }),
)

describeReplay(url, 'barrier', [DistributedBarrier], (log) =>
  log.sendRandomly(DistributedBarrier, 300, () => {
    const set = new SetParties({ parties: log.random.integer(5), ifUnset: log.random.chance(0.5) })
    return [set, new Arrive(0), new Arrive(1), new Arrive(2), new LeaveBarrier(log.random.integer(3))]
  }),
)

describeReplay(url, 'group', [DistributedGroup], (log) =>
  log.sendRandomly(DistributedGroup, 300, () => {
    const request = log.random.integer(3)
    return [new Join({ request, metadata: Uint8Array.of(log.random.integer(3)) }), new Leave(request), pickSubscription(log)]
  }),
)

const waitedFor = [DistributedSemaphore, DistributedCountDownLatch, DistributedBarrier, DistributedGroup]

describeReplay(url, 'many-requests', waitedFor, (log) => {
  const semaphore = log.create(DistributedSemaphore)
  const latch = log.create(DistributedCountDownLatch)
  const barrier = log.create(DistributedBarrier)
  const group = log.create(DistributedGroup)
  log.send(semaphore, new SetPermits({ permits: 1, ifUnset: true }))
  log.send(latch, new TrySetCount(1))
  log.send(barrier, new SetParties({ parties: 900, ifUnset: true }))

  // Answering this many requests takes more than one slice of work, and so does removing them.
  const client = log.register()
  for (const request of range(900)) {
    log.send(semaphore, new Acquire({ request, permits: 1, wait: -1, data: '' }), client)
    log.send(latch, new AwaitOpen(request), client)
    log.send(barrier, new Arrive(request), client)
  }
  log.send(semaphore, new AddPermits(1_000))
  log.send(latch, new CountDown())
  log.advance(1)

  for (const request of range(150)) {
    log.send(group, new Join({ request, metadata: Uint8Array.of(1) }), client)
    log.send(group, new Subscribe({ id: request, topic: '' }), client)
  }
  log.endSession(client)
  log.takeSnapshot()
  log.advance(1)
})

describeReplay(url, 'rate-limiter', [DistributedRateLimiter], (log) =>
  log.sendRandomly(DistributedRateLimiter, 500, (limiter) => {
    const { random } = log
    const key = random.pick(['k', 'k', '€'])
    const take = takeTokens({
      key,
      max: random.pick([5, 100, 101, 1_000]),
      duration: random.pick([50, 1_000, 3_333]),
      life: random.pick([0, 77]),
      least: random.pick([1, 1, 1, 3]),
      needed: random.pick([1, 3, 8]),
      wanted: random.pick([1, 500]),
    })
    if (random.chance(0.8)) return [take]

    const grant = log.send(limiter, takeTokens({ key, max: 1_000, needed: 3 }))
    const reset = new ResetKey({ name: 'n', key })
    return 'backAt' in grant ? [reset, new ReturnTokens({ ...grant, name: 'n', key, tokens: random.integer(5) })] : [reset]
  }),
)

describeReplay(url, 'flooded-rate-limiter', [DistributedRateLimiter], (log) => {
  const limiter = log.create(DistributedRateLimiter)
  for (const length of [1_024, 1_025]) log.trySend(limiter, takeTokens({ key: 'k'.repeat(length) }))
  for (const duration of [0, 1]) log.trySend(limiter, takeTokens({ duration }))

  for (const key of range(1_050)) {
    if (key === 950) log.setOverQuota(true)
    log.send(limiter, takeTokens({ key: String(key) }))
  }

  log.setOverQuota(false)
  for (const key of range(50)) log.send(limiter, takeTokens({ key: `late ${key}` }))
  log.advance(1_000)
})

describeReplay(url, 'returned-tokens', [DistributedRateLimiter], (log) => {
  const limiter = log.create(DistributedRateLimiter)
  const account = { name: 'n', key: 'k' }
  log.send(limiter, takeTokens({}))
  const giveBack = new ReturnTokens({ ...account, tokens: 1, index: log.index, backAt: log.time + 1_000 })

  // Tokens that were granted before a reset no longer count.
  for (const command of [new ResetKey(account), new ResetKey(account), giveBack, takeTokens({}), giveBack])
    log.send<Command<unknown>>(limiter, command)

  // Each of these takes a slot of its own, until the key has too many.
  for (const life of range(405)) log.send(limiter, takeTokens({ max: 1_000, duration: 100, life }))
})

describeReplay(url, 'held-resources', [DistributedLock, DistributedLeaderElection], async (log) => {
  const copycat = log.connect()

  for (const type of [DistributedLock, DistributedLeaderElection]) {
    const id = log.create(type)
    for (const wait of [2 ** 50 + 1, 2 ** 50]) log.trySend(id, new Acquire({ request: 1, permits: 1, wait, data: '' }))
    log.trySend(id, new AddPermits(1))

    await Promise.allSettled([copycat.delete(`/${id}`)])
    log.trySend(id, new Release(1))
    await copycat.delete(`/${id}`)
  }
})

describeReplay(url, 'refusal-limits', [DistributedRateLimiter], (log) => {
  const limiter = log.create(DistributedRateLimiter)
  const leapYear = 366 * 86_400_000
  for (const duration of [leapYear, leapYear + 1]) log.trySend(limiter, takeTokens({ duration }))
  for (const life of [leapYear, leapYear + 1]) log.trySend(limiter, takeTokens({ life }))

  // The last of these sessions is not told about the reset.
  for (let round = 0; round < 1_001; round++) log.send(limiter, takeTokens({ max: 1 }), log.register())
  log.send(limiter, new ResetKey({ name: 'n', key: 'k' }))
})

describeReplay(url, 'uneven-windows', [DistributedRateLimiter], (log) => {
  const limiter = log.create(DistributedRateLimiter)

  for (const duration of [1, 99, 149, 150, 199, 200, 1_001, 1_050, 1_099, 59_999]) {
    for (const max of [19, 100, 101, 157]) {
      const request = { key: String(max), max, duration, wanted: max }
      log.tick(7)
      log.send(limiter, takeTokens(request))
      log.send(limiter, takeTokens({ ...request, least: max, needed: max }))
    }
  }

  // A token is back at the very millisecond at which its window ends.
  for (const pause of [0, 1_049, 1, 1_051]) {
    log.tick(pause)
    log.send(limiter, takeTokens({ max: 1, duration: 1_050 }))
  }
})

describeReplay(url, 'new-semaphores', [DistributedSemaphore], (log) =>
  log.sendAllPairs(DistributedSemaphore, [
    ...[-1, 0, 1].map((count) => new AddPermits(count)),
    new SetPermits({ permits: 0, ifUnset: false }),
    new SetPermits({ permits: 3, ifUnset: true }),
    new Acquire({ request: 1, permits: 1, wait: 7, data: '' }),
    new Release(1),
  ]),
)

describeReplay(url, 'new-latches-and-barriers', [DistributedCountDownLatch, DistributedBarrier], async (log) => {
  await log.sendAllPairs(DistributedCountDownLatch, [new TrySetCount(0), new TrySetCount(1), new CountDown(), new AwaitOpen(0)])

  await log.sendAllPairs(DistributedBarrier, [
    new SetParties({ parties: 1, ifUnset: true }),
    new SetParties({ parties: 2, ifUnset: false }),
    new Arrive(0),
    new LeaveBarrier(0),
  ])
})

// The semaphore uses up the work of the entry that ends the session, so the other resources have to continue later.
describeReplay(url, 'departure-limits', [...waitedFor, DistributedLock, DistributedLeaderElection], (log) => {
  const semaphore = log.create(DistributedSemaphore)
  const latch = log.create(DistributedCountDownLatch)
  const barrier = log.create(DistributedBarrier)
  const group = log.create(DistributedGroup)
  const lock = log.create(DistributedLock)
  const election = log.create(DistributedLeaderElection)
  log.send(semaphore, new SetPermits({ permits: 1, ifUnset: true }))
  log.send(latch, new TrySetCount(1))
  log.send(barrier, new SetParties({ parties: 3, ifUnset: true }))

  const client = log.register()
  const acquire = (request: number): Command<unknown> => new Acquire({ request, permits: 1, wait: -1, data: '' })
  for (const request of range(1_003)) log.send(semaphore, acquire(request), client)
  for (const session of [client, log.session]) {
    for (const resource of [semaphore, lock, election]) log.send(resource, acquire(0), session)
    for (const resource of [group, election]) log.send(resource, new Subscribe({ id: 0, topic: '' }), session)
    log.send(latch, new AwaitOpen(0), session)
    log.send(barrier, new Arrive(0), session)
    log.send(group, new Join({ request: 0, metadata: Uint8Array.of(1) }), session)
  }

  log.endSession(client)
  log.takeSnapshot()
  log.send(barrier, new Arrive(1))
  log.send(semaphore, new AddPermits(1))
  log.advance(1)
})

// Long keys count several times, and two limits of the same size take turns at losing keys.
describeReplay(url, 'eviction-limits', [DistributedRateLimiter], (log) => {
  const limiter = log.create(DistributedRateLimiter)

  for (const number of range(270)) {
    if (number === 260) log.setOverQuota(true)
    const key = String(number).padEnd(755 + number, number % 7 === 0 ? '€' : 'k')

    log.time += 1
    for (const name of ['a', 'b']) log.send(limiter, takeTokens({ name, key }))
  }

  log.takeSnapshot()
  log.advance(3_000)
})

describeReplay(
  url,
  'shared-counters-limits',
  [DistributedRateLimiter],
  (log) => {
    const limiter = log.create(DistributedRateLimiter)
    const keyOf = (number: number): string => String(number).padEnd(1_000, 'k')
    const take = (number: number) => takeTokens({ key: keyOf(number), max: 1_000, duration: 999, needed: 1 + (number % 7) * 53 })

    for (const number of range(340)) {
      if (number === 260) log.setOverQuota(true)
      if (number === 270) log.activate(2)
      log.time += 1
      log.send(limiter, take(number))
    }
    log.takeSnapshot()

    for (const number of range(60)) {
      if (number % 5 === 0) log.send(limiter, new ResetKey({ name: 'n', key: keyOf(number) }))
      log.send(limiter, number % 2 === 0 ? take(number) : takeTokens({ key: keyOf(number), max: 1 }))
    }
    for (let step = 0; step < 4; step++) log.advance(700)
  },
  1,
)

describeReplay(
  url,
  'downtime',
  [DistributedRateLimiter],
  (log) => {
    const limiter = log.create(DistributedRateLimiter)
    for (const revision of [2, 3]) {
      log.activate(revision)
      for (const millis of [1_001, 2_003, 3_001]) {
        log.send(limiter, takeTokens({ max: 1, duration: 4_001 }))
        log.switchOffFor(millis)
        log.takeSnapshot()
      }
    }
    log.advance(10_000)
  },
  2,
)
