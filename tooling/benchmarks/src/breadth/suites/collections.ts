import { closing, drain, first, forEach, ignore, inBatches, key, range, type Suite, suite, value } from '../suite.ts'

const longKey = 'k'.repeat(100_000)

export const collectionSuites: readonly Suite[] = [
  suite({
    name: 'set',
    async fill({ create, product, size }) {
      const set = await create(product.DistributedSet<string>)
      await forEach(size, (item) => set.add(key(item)))
      return set
    },
    fillPeer: ({ redis, size }) => inBatches(size, (items) => redis.sadd('it', items.map(key))).then(() => redis),
    calls: {
      add: [(s, { fresh }) => s.add(key(fresh)), (r, { fresh }) => r.sadd('it', key(fresh))],
      has: [(s, { any }) => s.has(key(any)), (r, { any }) => r.sismember('it', key(any))],
      delete: [(s, { spare }) => s.delete(key(spare)), (r, { spare }) => r.srem('it', key(spare))],
      size: [(s) => s.size(), (r) => r.scard('it')],
      isEmpty: [(s) => s.isEmpty(), (r) => r.exists('it')],
      'first page of values': [(s) => first(s.values()), (r) => r.sscan('it', 0, 'COUNT', 1_000)],
      'onAdd, close': [(s) => closing(s.onAdd(ignore))],
      'onRemove, close': [(s) => closing(s.onRemove(ignore))],
    },
    scans: {
      values: [(s) => drain(s.values()), (r) => drain(r.sscanStream('it', { count: 1_000 }))],
      'local, close': [(s) => closing(s.local()), (r) => r.smembers('it').then((members) => new Set(members))],
    },
    endings: { clear: [(s) => s.clear(), (r) => r.del('it')] },
  }),
  suite({
    name: 'multimap',
    // One key has half of the pairs, and each other pair has a key of its own.
    async fill({ create, product, size }) {
      const map = await create(product.DistributedMultiMap<string, number>)
      await forEach(size / 2, (item) => map.add('large', item))
      await forEach(size / 2, (item) => map.add(key(size / 2 + item), 0))
      return map
    },
    async fillPeer({ redis, size }) {
      await inBatches(size / 2, (items) => redis.sadd('large', items))
      await forEach(size / 2, (item) => redis.sadd(key(size / 2 + item), 0))
      return redis
    },
    calls: {
      add: [(m, { fresh }) => m.add('large', fresh), (r, { fresh }) => r.sadd('large', fresh)],
      get: [(m, { any }) => m.get(key(any)), (r, { any }) => r.smembers(key(any))],
      has: [(m) => m.has('large'), (r) => r.exists('large')],
      hasEntry: [(m) => m.hasEntry('large', 0), (r) => r.sismember('large', 0)],
      count: [(m) => m.count('large'), (r) => r.scard('large')],
      size: [(m) => m.size(), (r) => r.dbsize()],
      isEmpty: [(m) => m.isEmpty(), (r) => r.dbsize()],
      delete: [(m, { spare }) => m.delete('large', spare), (r, { spare }) => r.srem('large', spare)],
      replaceValues: [
        (m, { any }) => m.replaceValues(key(any), [1]),
        (r, { any }) => r.multi().del(key(any)).sadd(key(any), 1).exec(),
      ],
      deleteAll: [(m, { any }) => m.deleteAll(key(any)), (r, { any }) => r.multi().smembers(key(any)).del(key(any)).exec()],
      'first page of keys': [(m) => first(m.keys()), (r) => r.scan(0, 'COUNT', 1_000)],
      'first page of values': [(m) => first(m.values()), (r) => r.sscan('large', 0, 'COUNT', 1_000)],
      'onChange of a key, close': [(m, { any }) => closing(m.onChange(key(any), ignore))],
    },
    scans: {
      keys: [(m) => drain(m.keys()), (r) => drain(r.scanStream({ count: 1_000 }))],
      entries: [(m) => drain(m.entries())],
    },
    endings: { clear: [(m) => m.clear(), (r) => r.flushdb('SYNC')] },
  }),
  suite({
    name: 'multimap with a key of 100 kB',
    scale: 0.04,
    async fill({ create, product, size }) {
      const map = await create(product.DistributedMultiMap<string, number>)
      for (const item of range(size)) await map.add(longKey, item)
      return map
    },
    calls: {
      add: [(m, { fresh }) => m.add(longKey, fresh)],
      hasEntry: [(m, { any }) => m.hasEntry(longKey, any)],
      count: [(m) => m.count(longKey)],
      delete: [(m, { spare }) => m.delete(longKey, spare)],
      'get, refused as too large': [(m) => m.get(longKey).catch(ignore)],
      'deleteAll, refused as too large': [(m) => m.deleteAll(longKey).catch(ignore)],
    },
  }),
  suite({
    name: 'queue',
    async fill({ create, product, size }) {
      const queue = await create(product.DistributedQueue<string>)
      await forEach(size, () => queue.add(value))
      return queue
    },
    fillPeer: ({ redis, size }) => inBatches(size, (items) => redis.rpush('it', ...items.map(() => value))).then(() => redis),
    calls: {
      add: [(q) => q.add(value), (r) => r.rpush('it', value)],
      peek: [(q) => q.peek(), (r) => r.lindex('it', 0)],
      poll: [(q) => q.poll(), (r) => r.lpop('it')],
      take: [(q) => q.take(), (r) => r.blpop('it', 0)],
      size: [(q) => q.size(), (r) => r.llen('it')],
      isEmpty: [(q) => q.isEmpty(), (r) => r.exists('it')],
    },
    endings: { clear: [(q) => q.clear(), (r) => r.del('it')] },
  }),
]
