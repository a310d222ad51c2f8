import type { DistributedMap, DistributedSortedMap } from '@copycat/all'
import type { Redis } from 'ioredis'
import {
  closing,
  drain,
  first,
  ignore,
  inBatches,
  key,
  type PeerSetting,
  range,
  type Rows,
  type Suite,
  suite,
  value,
} from '../suite.ts'

type AnyMap = DistributedMap<string, unknown> | DistributedSortedMap<unknown>

const tenKeys = (from: number): string[] => range(10, from).map(key)
const pairs = (keys: readonly string[]): [string, string][] => keys.map((each) => [each, value])

export async function fillMap<M extends AnyMap>(creating: Promise<M>, size: number): Promise<M> {
  const map = await creating
  await inBatches(size, (items) => map.setAll(pairs(items.map(key))))
  return map
}

export async function fillHash({ redis, size }: PeerSetting): Promise<Redis> {
  await inBatches(size, (items) => redis.hset('it', pairs(items.map(key)).flat()))
  return redis
}

/** A sorted set for the order, beside a hash for the values. */
async function fillSorted(setting: PeerSetting): Promise<Redis> {
  await inBatches(setting.size, (items) => setting.redis.zadd('order', ...items.flatMap((item) => [0, key(item)])))
  return fillHash(setting)
}

/** Redis compares in a script. */
function ifEqual(redis: Redis, command: 'hset' | 'hdel', field: string): Promise<unknown> {
  const rest = command === 'hset' ? ', ARGV[2]' : ''
  const script = `if redis.call('hget', 'it', ARGV[1]) == ARGV[2] then return redis.call('${command}', 'it', ARGV[1]${rest}) end`
  return redis.eval(script, 0, field, value)
}

const readAndSet = (redis: Redis, field: string): Promise<unknown> =>
  redis.hget('it', field).then(() => ifEqual(redis, 'hset', field))

async function withVersion(map: AnyMap, field: string, use: (version: number) => Promise<boolean>): Promise<void> {
  const entry = await map.getVersioned(field)
  await use(entry?.version ?? 0)
}

const calls: Rows<AnyMap, Redis> = {
  get: [(m, { any }) => m.get(key(any)), (r, { any }) => r.hget('it', key(any))],
  'getAll of 10': [(m, { any }) => m.getAll(tenKeys(any)), (r, { any }) => r.hmget('it', ...tenKeys(any))],
  getVersioned: [(m, { any }) => m.getVersioned(key(any)), (r, { any }) => r.hget('it', key(any))],
  has: [(m, { any }) => m.has(key(any)), (r, { any }) => r.hexists('it', key(any))],
  size: [(m) => m.size(), (r) => r.hlen('it')],
  isEmpty: [(m) => m.isEmpty(), (r) => r.exists('it')],
  set: [(m, { any }) => m.set(key(any), value), (r, { any }) => r.hset('it', key(any), value)],
  'set with a ttl': [(m, { any }) => m.set(key(any), value, { ttl: 1e7 }), (r, { any }) => r.set(key(any), value, 'PX', 1e7)],
  'set, ephemeral': [(m, { any }) => m.set(key(any), value, { persistence: 'EPHEMERAL' })],
  'setAll of 10': [(m, { any }) => m.setAll(pairs(tenKeys(any))), (r, { any }) => r.hset('it', pairs(tenKeys(any)).flat())],
  setIfAbsent: [(m, { fresh }) => m.setIfAbsent(key(fresh), value), (r, { fresh }) => r.hsetnx('it', key(fresh), value)],
  getAndSet: [(m, { any }) => m.getAndSet(key(any), value), (r, { any }) => r.set(key(any), value, 'GET')],
  replace: [(m, { any }) => m.replace(key(any), value), (r, { any }) => r.set(key(any), value, 'XX')],
  compareAndSet: [(m, { any }) => m.compareAndSet(key(any), value, value), (r, { any }) => ifEqual(r, 'hset', key(any))],
  increment: [(m) => m.increment('counter'), (r) => r.hincrby('it', 'counter', 1)],
  update: [(m, { any }) => m.update(key(any), () => value), (r, { any }) => readAndSet(r, key(any))],
  updateIfPresent: [(m, { any }) => m.updateIfPresent(key(any), () => value), (r, { any }) => readAndSet(r, key(any))],
  computeIfAbsent: [(m, { fresh }) => m.computeIfAbsent(key(fresh), () => value), (r, { fresh }) => readAndSet(r, key(fresh))],
  'getVersioned, setIfVersion': [(m, { any }) => withVersion(m, key(any), (version) => m.setIfVersion(key(any), version, value))],
  'getVersioned, deleteIfVersion': [(m, { spare }) => withVersion(m, key(spare), (at) => m.deleteIfVersion(key(spare), at))],
  delete: [(m, { spare }) => m.delete(key(spare)), (r, { spare }) => r.hdel('it', key(spare))],
  deleteAll: [(m, { spare }) => m.deleteAll([key(spare)]), (r, { spare }) => r.hdel('it', key(spare))],
  getAndDelete: [(m, { spare }) => m.getAndDelete(key(spare)), (r, { spare }) => r.hdel('it', key(spare))],
  compareAndDelete: [(m, { spare }) => m.compareAndDelete(key(spare), value), (r, { spare }) => ifEqual(r, 'hdel', key(spare))],
  'first page of keys': [(m) => first(m.keys()), (r) => r.hscan('it', 0, 'COUNT', 1_000)],
  'first page of values': [(m) => first(m.values()), (r) => r.hscan('it', 0, 'COUNT', 1_000)],
  'onChange, close': [(m) => closing(m.onChange(ignore))],
  'onChange of a key, close': [(m, { any }) => closing(m.onChange(key(any), ignore))],
  'watch a key to its first change': [(m, { any }) => first(m.watch({ key: key(any), initial: true }))],
}

const scans: Rows<AnyMap, Redis> = {
  entries: [(m) => drain(m.entries()), (r) => drain(r.hscanStream('it', { count: 1_000 }))],
  'local, close': [(m) => closing(m.local()), (r) => r.hgetall('it')],
}

export const mapSuites: readonly Suite[] = [
  suite({
    name: 'map',
    fill: ({ create, product, size }) => fillMap(create(product.DistributedMap<string, unknown>), size),
    fillPeer: fillHash,
    calls,
    scans,
    endings: { clear: [(m) => m.clear(), (r) => r.del('it')] },
  }),
  suite({
    name: 'sorted map',
    fill: ({ create, product, size }) => fillMap(create(product.DistributedSortedMap<unknown>), size),
    fillPeer: fillSorted,
    calls: {
      ...calls,
      'keys, 10 from a key': [
        (m, { any }) => drain(m.keys({ from: key(any), limit: 10 })),
        (r, { any }) => r.zrangebylex('order', `[${key(any)}`, '+', 'LIMIT', 0, 10),
      ],
      'last entry': [(m) => drain(m.entries({ reverse: true, limit: 1 })), (r) => r.zrevrange('order', 0, 0)],
      'local of a prefix, close': [(m, { any }) => closing(m.local({ prefix: key(any) }))],
      'clear a prefix': [(m, { fresh }) => m.clear({ prefix: key(fresh) }), (r, { fresh }) => r.zrem('order', key(fresh))],
    },
    scans,
    endings: {
      clear: [(m) => m.clear(), (r) => r.del('it', 'order')],
      'clear most keys': [
        (m) => m.clear({ from: key(1) }),
        (r) => r.zremrangebylex('order', `[${key(1)}`, '+').then(() => r.del('it')),
      ],
    },
  }),
  ...(['DistributedMap', 'DistributedSortedMap'] as const).map((type) =>
    suite({
      name: type === 'DistributedMap' ? 'local map' : 'local sorted map',
      async fill({ create, product, size }) {
        const map = await fillMap(create<AnyMap>(product[type]), size)
        return { map, copy: await map.local() }
      },
      calls: {
        get: [({ copy }, { any }) => copy.get(key(any))],
        has: [({ copy }, { any }) => copy.has(key(any))],
        size: [({ copy }) => copy.size],
        'first key': [({ copy }) => copy.keys().next()],
        'first value': [({ copy }) => copy.values().next()],
        'set, first entry': [({ map, copy }, { fresh }) => map.set(key(fresh), value).then(() => copy.entries().next())],
        refresh: [({ copy }) => copy.refresh()],
      },
      scans: { entries: [({ copy }) => [...copy]] },
    }),
  ),
  suite({
    name: 'map with many listeners',
    scale: 0.02,
    async fill({ create, product, size }) {
      const map = await create(product.DistributedSortedMap<string>)
      const listen = (item: number) => [map.onChange(key(item), ignore), map.local({ prefix: `tenant ${item}/` })]
      await inBatches(size, (items) => Promise.all(items.flatMap(listen)))
      return map
    },
    calls: {
      'set a key with a listener': [(m, { any }) => m.set(key(any), value)],
      'set a key with a local copy': [(m, { any }) => m.set(`tenant ${any}/a`, value)],
      'onChange, close': [(m, { fresh }) => closing(m.onChange(key(fresh), ignore))],
    },
  }),
]
