import { promisify } from 'node:util'
import type { CopycatStore } from '@copycat/express-session'
import { Server } from 'socket.io'
import { drain, first, forEach, inBatches, key, range, type Rows, type Suite, suite, value } from '../suite.ts'
import { type Bull, day, fillBull, fillBullOnRedis } from './bullmq.ts'

const tenKeys = (from: number): string[] => range(10, from).map(key)
const session = { cookie: { originalMaxAge: day }, user: value } as Parameters<CopycatStore['set']>[1]
const sessionText = (): string => JSON.stringify(session)

/** The same calls serve both backends. */
function onBoth(calls: Readonly<Record<string, Rows<Bull, Bull>[string][0]>>): Rows<Bull, Bull> {
  return Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, [call, call]]))
}

export const adapterSuites: readonly Suite[] = [
  suite({
    name: 'keyv',
    async fill({ create, product, size }) {
      const store = new product.KeyvCopycat(await create(product.DistributedMap))
      await inBatches(size, (items) => store.setMany(items.map((item) => ({ key: key(item), value }))))
      return store
    },
    fillPeer: ({ redis, size }) =>
      inBatches(size, (items) => redis.mset(items.flatMap((item) => [key(item), value]))).then(() => redis),
    calls: {
      get: [(k, { any }) => k.get(key(any)), (r, { any }) => r.get(key(any))],
      has: [(k, { any }) => k.has(key(any)), (r, { any }) => r.exists(key(any))],
      set: [(k, { any }) => k.set(key(any), value, day), (r, { any }) => r.set(key(any), value, 'PX', day)],
      delete: [(k, { spare }) => k.delete(key(spare)), (r, { spare }) => r.del(key(spare))],
      'getMany of 10': [(k, { any }) => k.getMany(tenKeys(any)), (r, { any }) => r.mget(tenKeys(any))],
      'hasMany of 10': [(k, { any }) => k.hasMany(tenKeys(any)), (r, { any }) => r.mget(tenKeys(any))],
      'setMany of 10': [
        (k, { any }) => k.setMany(tenKeys(any).map((each) => ({ key: each, value }))),
        (r, { any }) => r.mset(tenKeys(any).flatMap((each) => [each, value])),
      ],
      deleteMany: [(k, { spare }) => k.deleteMany([key(spare)]), (r, { spare }) => r.del(key(spare))],
      'first of iterator': [(k) => first(k.iterator()), (r) => r.scan(0, 'COUNT', 1_000).then(([, keys]) => r.mget(keys))],
    },
    scans: { iterator: [(k) => drain(k.iterator())] },
    endings: { clear: [(k) => k.clear(), (r) => r.flushdb('SYNC')] },
  }),
  suite({
    name: 'express-session',
    async fill({ create, product, size }) {
      const store = new product.CopycatStore(await create(product.DistributedMap))
      const calls = {
        get: promisify(store.get.bind(store)),
        set: promisify(store.set.bind(store)),
        touch: promisify(store.touch.bind(store)),
        destroy: promisify(store.destroy.bind(store)),
        length: promisify(store.length.bind(store)),
        all: promisify(store.all.bind(store)),
      }

      await forEach(size, (item) => calls.set(key(item), session))
      return calls
    },
    fillPeer: ({ redis, size }) => forEach(size, (item) => redis.set(key(item), sessionText(), 'PX', day)).then(() => redis),
    calls: {
      get: [(s, { any }) => s.get(key(any)), (r, { any }) => r.get(key(any)).then((text): unknown => JSON.parse(text!))],
      set: [(s, { any }) => s.set(key(any), session), (r, { any }) => r.set(key(any), sessionText(), 'PX', day)],
      touch: [(s, { any }) => s.touch(key(any), session), (r, { any }) => r.pexpire(key(any), day)],
      destroy: [(s, { spare }) => s.destroy(key(spare)), (r, { spare }) => r.del(key(spare))],
    },
    scans: { length: [(s) => s.length(), (r) => drain(r.scanStream({ count: 100 }))], all: [(s) => s.all()] },
  }),
  suite({
    name: 'socket.io with many rooms',
    async fill({ create, product, size, cleanup }) {
      const io = new Server({ adapter: await product.createAdapter(await create(product.DistributedTopic)) })
      const { adapter } = io.of('/')
      cleanup.defer(() => adapter.close())

      for (const item of range(size)) await adapter.addAll(`socket ${item}`, new Set([key(item)]))
      return { io, adapter }
    },
    calls: {
      'broadcast to a room': [
        ({ adapter }, { any }) => adapter.broadcast({ type: 2, data: [value] }, { rooms: new Set([key(any)]) }),
      ],
      'fetchSockets of a room': [({ io }, { any }) => io.in(key(any)).fetchSockets()],
    },
  }),
  suite({
    name: 'BullMQ on Copycat',
    fill: (setting) => fillBull({ ...setting, connection: {}, backend: setting.product.createBackend(setting.copycat) }),
    fillPeer: (setting) => fillBullOnRedis(setting),
    calls: onBoth({
      add: ({ queue }) => queue.add('mail', value),
      'add with a delay': ({ queue }) => queue.add('mail', value, { delay: day }),
      'add with deduplication': ({ queue }, { fresh }) => queue.add('mail', value, { deduplication: { id: key(fresh) } }),
      getJob: ({ queue }, { any }) => queue.getJob(String(any)),
      getJobState: ({ queue }, { any }) => queue.getJobState(String(any)),
      getJobCounts: ({ queue }) => queue.getJobCounts(),
      getCountsPerPriority: ({ queue }) => queue.getCountsPerPriority([0, 1]),
      'getWaiting, 10': ({ queue }) => queue.getWaiting(0, 9),
      'getWaiting, 10 in the middle': ({ queue }, { any }) => queue.getWaiting(any, any + 9),
      'addJobLog, getJobLogs': ({ queue }, { any }) =>
        queue.addJobLog(String(any), value).then(() => queue.getJobLogs(String(any))),
      updateJobProgress: ({ queue }, { any }) => queue.updateJobProgress(String(any), 50),
      remove: ({ queue }, { spare }) => queue.remove(String(spare + 1)),
      'pause, resume': ({ queue }) => queue.pause().then(() => queue.resume()),
      upsertJobScheduler: ({ queue }, { fresh }) => queue.upsertJobScheduler(key(fresh), { pattern: '0 3 * * *' }),
      getMetrics: ({ queue }) => queue.getMetrics('completed'),
      'work 50 jobs, close': ({ work }) => work(50),
      'clean by age, none': ({ queue }) => queue.clean(day, 1_000, 'completed'),
    }),
    endings: onBoth({ obliterate: ({ queue }) => queue.obliterate() }),
  }),
]
