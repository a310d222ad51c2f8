// @module-tag lengthy
import type { Retention } from '@copycat/kit'
import { EndSubscriptions, Expire, Resume, Subscribe, Unsubscribe } from '@copycat/resource-manager/testing'
import type { Operation } from '@copycat/protocol'
import { describeFormats } from '@copycat/resource-manager/test/format'
import type { FilledMachine } from '@copycat/resource-manager/conformance'
import { ExpireChanges } from '../src/map/change-history.ts'
import * as map from '../src/map/map-operations.ts'
import { MapStateMachine } from '../src/map/map-state-machine.ts'
import { CountOf, PairsOf, DeleteAllOf, ReadKeys, ReplaceAllOf } from '../src/multi-map/multi-map-operations.ts'
import { MultiMapStateMachine } from '../src/multi-map/multi-map-state-machine.ts'
import {
  AwaitItem,
  ClearQueue,
  IsWaiting,
  Add,
  Peek,
  Poll,
  PutBack,
  QueueSize,
  StopWaiting,
  Take,
  TakeNumbered,
} from '../src/queue/queue-operations.ts'
import { QueueStateMachine } from '../src/queue/queue-state-machine.ts'
import { ReadRange, DeleteRange } from '../src/sorted-map/sorted-map-operations.ts'
import { SortedMapStateMachine } from '../src/sorted-map/sorted-map-state-machine.ts'

const none: Retention = { ttl: 0, isEphemeral: false }
const brief: Retention = { ttl: 300, isEphemeral: true }

const operations: Readonly<Record<string, Operation<unknown>>> = {
  getAndSet: new map.GetAndSet({ key: 'k', value: 'v', retention: none }),
  set: new map.SetValue({ key: 'k', value: 'v\xff', retention: none }),
  'set for a while': new map.SetValue({ key: '', value: '', retention: brief }),
  setIfAbsent: new map.SetIfAbsent({ key: 'k', value: 'v', retention: none }),
  replace: new map.Replace({ key: 'k', value: 'v', retention: none }),
  compareAndSet: new map.CompareAndSet({ acceptsNone: false, key: 'k', expected: 'e', value: 'v', retention: brief }),
  setIfVersion: new map.SetIfVersion({ key: 'k', version: 300, value: 'v', retention: none }),
  increment: new map.Increment({ key: 'k', by: -300, retention: brief }),
  deleteIfVersion: new map.DeleteIfVersion({ key: 'k', version: 300 }),
  getAndDelete: new map.GetAndDelete('k'),
  delete: new map.Delete('k'),
  compareAndDelete: new map.CompareAndDelete({ key: 'k', value: 'v' }),
  setAll: new map.SetAll({ fields: ['k', 'v', 'l', ''], retention: brief }),
  clear: new map.Clear(),
  get: new map.Get('k'),
  getVersioned: new map.GetVersioned('k'),
  has: new map.Has('k'),
  spellings: new map.CountSpellings('k'),
  size: new map.Size(),
  getAll: new map.GetAll(['k', '']),
  page: new map.ReadPage({ content: 'versions', after: 1, through: 300, maxCount: 1000 }),
  changes: new map.ReadChanges({ topic: 'k', from: 300 }),
  expire: new Expire('k'),
  subscribe: new Subscribe({ id: 3, topic: 'k' }),
  resume: new Resume(300),
  endSubscriptions: new EndSubscriptions(300),
  unsubscribe: new Unsubscribe(3),
  range: new ReadRange({ content: 'keys', from: 'k', to: 'k\xff', reverse: true, maxCount: 1000 }),
  deleteRange: new DeleteRange({ from: '', to: 'k' }),
  deleteAll: new map.DeleteAll(['k', 'l']),
  pairsOf: new PairsOf('\x01k'),
  keyPage: new ReadKeys({ content: 'keys', after: 1, through: 300, maxCount: 1000 }),
  countOf: new CountOf('\x01k'),
  deleteAllOf: new DeleteAllOf('\x01k'),
  replaceAllOf: new ReplaceAllOf({ key: '\x01k', pairs: ['\x01kv', '\x01kw'], retention: none }),
  add: new Add('i\xff'),
  poll: new Poll(),
  awaitItem: new AwaitItem(300),
  take: new Take(300),
  takeNumbered: new TakeNumbered(300),
  'takeNumbered, as a poll': new TakeNumbered(undefined),
  putBack: new PutBack({ position: 300, item: 'i\xff' }),
  expireChanges: new ExpireChanges(),
  stopWaiting: new StopWaiting(300),
  isWaiting: new IsWaiting(300),
  peek: new Peek(),
  'size of a queue': new QueueSize(),
  'clear a queue': new ClearQueue(),
}

const change = ['update', 300, Uint8Array.of(107), Uint8Array.of(118), undefined]
const largeChange = ['update', 301, Uint8Array.of(107), Uint8Array.of(118), null]

const results: Readonly<Record<string, readonly [operation: Operation<unknown>, result: unknown]>> = {
  set: [operations['set']!, undefined],
  setIfAbsent: [operations['setIfAbsent']!, true],
  getAndSet: [operations['getAndSet']!, 'v\xff'],
  'getAndSet, of none': [operations['getAndSet']!, undefined],
  compareAndSet: [operations['compareAndSet']!, true],
  increment: [operations['increment']!, -300],
  delete: [operations['delete']!, false],
  setAll: [operations['setAll']!, undefined],
  size: [operations['size']!, 300],
  getVersioned: [operations['getVersioned']!, { version: 300, value: 'v' }],
  pairsOf: [operations['pairsOf']!, ['\x01kv', '']],
  countOf: [operations['countOf']!, 2],
  page: [operations['page']!, { through: 300, next: 2, fields: ['k', '', 'v\xff'] }],
  changes: [operations['changes']!, { through: 301, isComplete: true, changes: [change, largeChange] }],
  awaitItem: [operations['awaitItem']!, true],
  take: [operations['take']!, 'i\xff'],
  'take, of none': [operations['take']!, undefined],
  takeNumbered: [operations['takeNumbered']!, { version: 300, value: 'i' }],
  poll: [operations['poll']!, 'i'],
  'size of a queue': [operations['size of a queue']!, 0],
}

const aMap: FilledMachine = {
  create: () => new MapStateMachine(),
  fill: (_, [one, other]) => {
    one.submit(new map.SetValue({ key: 'a', value: 'v\xff', retention: none }))
    other.submit(new Subscribe({ id: 3, topic: 'k' }))
    one.submit(new map.SetValue({ key: 'k', value: 'w', retention: brief }))
    one.submit(new map.SetValue({ key: 'k', value: 'x', retention: brief }))
    one.submit(new map.GetAndDelete('a'))
  },
}

const machines: Readonly<Record<string, FilledMachine>> = {
  'a map': aMap,
  'a sorted map': { ...aMap, create: () => new SortedMapStateMachine() },
  'a multimap': {
    create: () => new MultiMapStateMachine(),
    fill: (_, [one]) => one.submit(new ReplaceAllOf({ key: '\x01k', pairs: ['\x01kw', '\x01kv'], retention: none })),
  },
  'a queue': {
    create: () => new QueueStateMachine(),
    fill: (_, [one, other]) => {
      for (const item of ['a', 'b']) one.submit(new Add(item))
      one.submit(new Poll())
      other.submit(new AwaitItem(2))
      one.submit(new AwaitItem(1))
    },
  },
}

describeFormats(import.meta.url, { operations, results, machines })
