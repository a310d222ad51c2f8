import type { Redis } from 'ioredis'
import { closing, forEach, ignore, key, type PeerSetting, releasing, type Suite, suite, value } from '../suite.ts'

const hour = 3_600_000

const fillKeys = ({ redis, size }: PeerSetting): Promise<Redis> =>
  forEach(size, (item) => redis.set(key(item), 1, 'PX', hour)).then(() => redis)

async function lockAndUnlock(redis: Redis, name: string = 'lock'): Promise<void> {
  await redis.set(name, 'owner', 'PX', hour, 'NX')
  await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end", 1, name, 'owner')
}

const countInWindow = (redis: Redis, name: string): Promise<unknown> => redis.multi().incr(name).pexpire(name, hour, 'NX').exec()

/** Starts calls that wait until the client closes. */
function startWaiting(size: number, wait: () => Promise<unknown>, confirm: () => Promise<unknown>): Promise<void> {
  return forEach(size, () => {
    wait().catch(ignore)
    return confirm()
  })
}

export const coordinationSuites: readonly Suite[] = [
  suite({
    name: 'lock with many held keys',
    async fill({ create, copycat, product, size }) {
      const locks = await create(product.DistributedLock)
      await forEach(size, (item) => locks.forKey(key(item)).lock())
      return { copycat, of: (item: number) => locks.forKey(key(item)) }
    },
    fillPeer: fillKeys,
    calls: {
      'lock, release': [({ of }, { fresh }) => releasing(of(fresh).lock()), (r) => lockAndUnlock(r)],
      'tryLock, release': [({ of }, { fresh }) => releasing(of(fresh).tryLock()), (r) => lockAndUnlock(r)],
      'tryLock in vain': [({ of }, { any }) => of(any).tryLock(), (r, { any }) => r.set(key(any), 1, 'PX', hour, 'NX')],
      withLock: [({ of }, { fresh }) => of(fresh).withLock(ignore), (r) => lockAndUnlock(r)],
      isLocked: [({ of }, { any }) => of(any).isLocked(), (r, { any }) => r.exists(key(any))],
      holders: [({ of }, { any }) => of(any).holders(), (r, { any }) => r.get(key(any))],
      waiting: [({ of }, { any }) => of(any).waiting()],
    },
    endings: {
      'close the client': [({ copycat }) => copycat.close()],
      'delete it': [({ copycat }) => copycat.delete('/it', { force: true })],
    },
  }),
  suite({
    name: 'lock with many waiters',
    scale: 0.1,
    async fill({ create, product, size }) {
      const lock = await create(product.DistributedLock)
      await startWaiting(
        size,
        () => lock.lock(),
        () => lock.waiting(),
      )
      return lock
    },
    calls: { 'tryLock in vain': [(l) => l.tryLock()], holders: [(l) => l.holders()], waiting: [(l) => l.waiting()] },
  }),
  suite({
    name: 'read-write lock',
    scale: 0.1,
    async fill({ create, copycat, product, size }) {
      const read = await create(product.DistributedReadWriteLock)
      await forEach(size, () => read.readLock())
      return { read, free: await copycat.create('/free', product.DistributedReadWriteLock) }
    },
    fillPeer: fillKeys,
    calls: {
      'readLock, release': [({ read }) => releasing(read.readLock()), (r) => lockAndUnlock(r)],
      'tryReadLock, release': [({ read }) => releasing(read.tryReadLock()), (r) => lockAndUnlock(r)],
      'tryWriteLock in vain': [({ read }) => read.tryWriteLock()],
      'writeLock, release': [({ free }) => releasing(free.writeLock()), (r) => lockAndUnlock(r)],
    },
    scans: { holders: [({ read }) => read.holders()] },
  }),
  suite({
    name: 'semaphore',
    scale: 0.1,
    async fill({ create, product, size }) {
      const semaphore = await create(product.DistributedSemaphore)
      await semaphore.initialize(1e6)
      await forEach(size, () => semaphore.acquire())
      return semaphore
    },
    fillPeer: fillKeys,
    calls: {
      'acquire, release': [(s) => releasing(s.acquire()), (r) => lockAndUnlock(r)],
      'tryAcquire, release': [(s) => releasing(s.tryAcquire()), (r) => lockAndUnlock(r)],
      initialize: [(s) => s.initialize(1e6), (r) => r.setnx('permits', 1e6)],
      availablePermits: [(s) => s.availablePermits(), (r) => r.get('permits')],
      addPermits: [(s) => s.addPermits(1), (r) => r.incr('permits')],
      setPermits: [(s) => s.setPermits(1e6), (r) => r.set('permits', 1e6)],
    },
  }),
  suite({
    name: 'election with many candidates',
    scale: 0.1,
    async fill({ copycat, product, size, path }) {
      const open = (at: string) => copycat.create(at, product.DistributedLeaderElection)
      const election = await open(path)
      const { epoch } = await election.campaign()
      await startWaiting(
        size,
        () => election.withOptions({}).campaign(),
        () => election.waiting(),
      )
      return { election, epoch, free: await open('/free'), other: await open('/other') }
    },
    calls: {
      leader: [({ election }) => election.leader()],
      isLeader: [({ election, epoch }) => election.isLeader(epoch)],
      'onChange, close': [({ election }) => closing(election.onChange(ignore))],
      'onElection, close': [({ other }) => closing(other.onElection(ignore))],
      'campaign, resign': [({ free }) => free.campaign().then((leadership) => leadership.resign())],
    },
  }),
  suite({
    name: 'latch with many waiters',
    scale: 0.1,
    async fill({ create, product, size }) {
      const latch = await create(product.DistributedCountDownLatch)
      await latch.trySetCount(1e6)
      await startWaiting(
        size,
        () => latch.await(),
        () => latch.getCount(),
      )
      return latch
    },
    fillPeer: fillKeys,
    calls: {
      countDown: [(l) => l.countDown(), (r) => r.decr('count')],
      getCount: [(l) => l.getCount(), (r) => r.get('count')],
      trySetCount: [(l) => l.trySetCount(1), (r) => r.setnx('count', 1)],
    },
  }),
  suite({
    name: 'barrier with many waiters',
    scale: 0.1,
    async fill({ create, copycat, product, size }) {
      const barrier = await create(product.DistributedBarrier)
      const single = await copycat.create('/single', product.DistributedBarrier)
      await Promise.all([barrier.initialize(size + 1), single.initialize(1)])
      await startWaiting(
        size,
        () => barrier.await(),
        () => barrier.waiting(),
      )
      return { barrier, single, size }
    },
    calls: {
      initialize: [({ barrier, size }) => barrier.initialize(size + 1)],
      parties: [({ barrier }) => barrier.parties()],
      waiting: [({ barrier }) => barrier.waiting()],
      setParties: [({ single }) => single.setParties(1)],
      'await alone': [({ single }) => single.await()],
    },
    endings: { 'await as the last': [({ barrier }) => barrier.await()] },
  }),
  suite({
    name: 'group',
    scale: 0.1,
    async fill({ create, product, size }) {
      const group = await create(product.DistributedGroup<string>)
      await forEach(size, () => group.join(value))
      await group.onJoin(ignore)
      return group
    },
    fillPeer: ({ redis, size }) => forEach(size, (item) => redis.zadd('it', item, item + value)).then(() => redis),
    calls: {
      oldest: [(g) => g.oldest(), (r) => r.zrange('it', 0, '0')],
      'join, leave': [
        (g) => g.join(value).then((member) => member.leave()),
        (r) => r.zadd('it', 1, value).then(() => r.zrem('it', value)),
      ],
      'onJoin, close': [(g) => closing(g.onJoin(ignore))],
      'onLeave, close': [(g) => closing(g.onLeave(ignore))],
    },
    scans: {
      members: [(g) => g.members(), (r) => r.zrange('it', 0, '-1', 'WITHSCORES')],
      'local, close': [(g) => closing(g.local())],
    },
  }),
  suite({
    name: 'topic with many listeners',
    scale: 0.05,
    async fill({ create, copycat, product, size }) {
      const topic = await create(product.DistributedTopic<string>)
      await forEach(size, () => topic.onMessage(ignore))
      return { topic, unheard: await copycat.create('/unheard', product.DistributedTopic<string>) }
    },
    fillPeer: fillKeys,
    calls: {
      'onMessage, close': [({ topic }) => closing(topic.onMessage(ignore))],
      'publish to nobody': [({ unheard }) => unheard.publish(value), (r) => r.publish('unheard', value)],
    },
    scans: { publish: [({ topic }) => topic.publish(value)] },
  }),
  suite({
    name: 'rate limiter',
    async fill({ create, product, size }) {
      const limit = (await create(product.DistributedRateLimiter)).of('logins', { max: 1, duration: hour })
      await forEach(size, (item) => limit.take(key(item)))
      return limit
    },
    fillPeer: fillKeys,
    calls: {
      take: [(l, { fresh }) => l.take(key(fresh)), (r, { fresh }) => countInWindow(r, key(fresh))],
      'take in vain': [(l, { any }) => l.take(key(any)), (r, { any }) => countInWindow(r, key(any))],
      reset: [(l, { spare }) => l.reset(key(spare)), (r, { spare }) => r.del(key(spare))],
    },
  }),
]
