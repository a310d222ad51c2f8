import type { ResourceType } from '@copycat/core'
import type { Product } from '../product.ts'
import { closing, forEach, ignore, key, type Suite, suite, value } from '../suite.ts'
import { fillHash, fillMap } from './maps.ts'

function ledgerType({ defineResource, table }: Product) {
  return defineResource({
    name: 'ledger',
    state: { balances: table<number>() },
    commands: { credit: (c, account: string) => void c.state.balances.set(account, (c.state.balances.get(account) ?? 0) + 1) },
    queries: {
      balance: (c, account: string) => c.state.balances.get(account),
      size: (c) => c.state.balances.size,
      page: (c, from: string) => [...c.state.balances.entries({ from, limit: 10 })],
    },
  })
}

function ordersType({ defineResource, DistributedJobQueue, table }: Product) {
  return defineResource({
    name: 'orders',
    state: { placed: table<boolean>() },
    uses: { mails: { path: '/order-mails', type: DistributedJobQueue<string> } },
    commands: {
      place: (c, id: string) => c.state.placed.set(id, true),
      placeAndMail(c, id: string) {
        c.state.placed.set(id, true)
        c.uses.mails.add(value)
      },
    },
  })
}

/** An earlier checkout refuses `uses`. */
function newerTypes(product: Product): ResourceType[] {
  try {
    return [ordersType(product)]
  } catch {
    return []
  }
}

/** The types that a member needs for all suites. */
export function resourceTypes(product: Product): ResourceType[] {
  return [...product.allResources, product.BullMQQueues, ledgerType(product), ...newerTypes(product)]
}

export const frameworkSuites: readonly Suite[] = [
  suite({
    name: 'many resources',
    scale: 0.1,
    async fill({ copycat, product, size }) {
      const type = product.DistributedMap<string, string>
      const createMap = (item: number) => copycat.create(`/${key(item)}`, type).then((map) => map.set('a', value))
      await forEach(size, createMap)

      const long = await copycat.create('/long', product.DistributedAtomicLong)
      const atomic = await copycat.create('/value', product.DistributedAtomicValue<string>)
      const ids = await copycat.create('/ids', product.DistributedIdGenerator)
      return { copycat, type, createMap, long, atomic, ids }
    },
    fillPeer: ({ redis, size }) => forEach(size, (item) => redis.hset(key(item), 'a', value)).then(() => redis),
    calls: {
      'create a map with one key': [(s, { fresh }) => s.createMap(fresh), (r, { fresh }) => r.hset(key(fresh), 'a', value)],
      'create an existing one': [(s, { any }) => s.copycat.create(`/${key(any)}`, s.type), (r, { any }) => r.type(key(any))],
      get: [(s, { any }) => s.copycat.get(`/${key(any)}`, s.type), (r, { any }) => r.type(key(any))],
      exists: [(s, { any }) => s.copycat.exists(`/${key(any)}`), (r, { any }) => r.exists(key(any))],
      typeOf: [(s, { any }) => s.copycat.typeOf(`/${key(any)}`), (r, { any }) => r.type(key(any))],
      'keys of a prefix': [(s) => s.copycat.keys('/long')],
      delete: [(s, { spare }) => s.copycat.delete(`/${key(spare)}`), (r, { spare }) => r.del(key(spare))],
      health: [(s) => s.copycat.health(), (r) => r.info('replication')],
      'long.set': [(s) => s.long.set(1), (r) => r.set('long', 1)],
      'long.get': [(s) => s.long.get(), (r) => r.get('long')],
      'long.getAndSet': [(s) => s.long.getAndSet(1), (r) => r.getset('long', 1)],
      'long.compareAndSet': [(s) => s.long.compareAndSet(1, 1)],
      'long.increment': [(s) => s.long.increment(), (r) => r.incr('long')],
      'value.set': [(s) => s.atomic.set(value), (r) => r.set('value', value)],
      'value.get': [(s) => s.atomic.get(), (r) => r.get('value')],
      'value.getVersioned': [(s) => s.atomic.getVersioned(), (r) => r.get('value')],
      'value.getAndSet': [(s) => s.atomic.getAndSet(value), (r) => r.getset('value', value)],
      'value.compareAndSet': [(s) => s.atomic.compareAndSet(value, value)],
      'value.setIfVersion': [(s) => s.atomic.setIfVersion(1, value)],
      'value.update': [(s) => s.atomic.update(() => value)],
      'value.onChange, close': [(s) => closing(s.atomic.onChange(ignore))],
      'value.local, close': [(s) => closing(s.atomic.local())],
      'ids.nextId': [(s) => s.ids.nextId(), (r) => r.incr('ids')],
    },
    scans: { keys: [(s) => s.copycat.keys(), (r) => r.keys('*')] },
  }),
  suite({
    name: 'transaction',
    async fill({ create, copycat, product, size }) {
      const map = await fillMap(create(product.DistributedMap<string, unknown>), size)
      const jobs = await copycat.create('/jobs', product.DistributedJobQueue<string>)
      return { transact: copycat.transaction.bind(copycat), map, jobs }
    },
    fillPeer: fillHash,
    calls: {
      set: [
        ({ transact, map }, { any }) => transact((t) => t.on(map).set(key(any), value)),
        (r, { any }) => r.multi().hset('it', key(any), value).exec(),
      ],
      'get, set': [
        ({ transact, map }, { any }) => transact(async (t) => t.on(map).set(key(any), await t.on(map).get(key(any)))),
        (r, { any }) =>
          Promise.all([r.watch('it'), r.hget('it', key(any))]).then(() => r.multi().hset('it', key(any), value).exec()),
      ],
      size: [({ transact, map }) => transact((t) => t.on(map).size()), (r) => r.multi().hlen('it').exec()],
      'add a job': [({ transact, jobs }) => transact((t) => t.on(jobs).add(value))],
    },
  }),
  suite({
    name: 'defined resource',
    async fill({ create, product, size }) {
      const ledger = await create(ledgerType(product))
      await forEach(size, (item) => ledger.credit(key(item)))
      return ledger
    },
    fillPeer: fillHash,
    calls: {
      command: [(l, { any }) => l.credit(key(any)), (r) => r.eval("return redis.call('hincrby', 'it', 'n', 1)", 0)],
      query: [(l, { any }) => l.balance(key(any)), (r) => r.eval("return redis.call('hget', 'it', 'n')", 0)],
      'size of a table': [(l) => l.size(), (r) => r.eval("return redis.call('hlen', 'it')", 0)],
      'range of ten rows': [(l, { any }) => l.page(key(any))],
    },
  }),
  suite({
    name: 'definition with jobs',
    async fill({ copycat, create, product, size, cleanup }) {
      const mails = await copycat.create('/order-mails', product.DistributedJobQueue<string>)
      cleanup.defer(async () => void (await copycat.delete(mails.path)))

      const orders = await create(ordersType(product))
      await forEach(size, (item) => orders.placeAndMail(key(item)))
      return { copycat, orders, mails }
    },
    calls: {
      'command that adds a job': [(s, { any }) => s.orders.placeAndMail(key(any))],
      'transaction of a command and a job': [
        (s, { any }) =>
          s.copycat.transaction((t) => {
            t.on(s.orders).place(key(any))
            t.on(s.mails).add(value)
          }),
      ],
    },
  }),
]
